# The default values of the variables of helper. meta/argument_specs.yml describes each variable.
helper_path: /tmp/helper
