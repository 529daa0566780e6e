argument_specs:
  main:
    options:
      attempts: { type: int }
      filter: { type: str }
