# What helper takes where it is given nothing else; meta/argument_specs.yml says what these are.
helper_path: /tmp/helper
