# yaml-language-server: $schema=../../../.schemas/argument-specs.schema.json
argument_specs:
  main:
    short_description: What helper does, in one sentence
    options:
      helper_path:
        type: path
        description: The folder to create
