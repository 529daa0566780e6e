# Include this job, and install quorate in its `before_script` or its image, as docs/reference/lint-settings.md shows.
quorate-lint:
  stage: test
  script:
    # The default is not a variable of this job, because that would override the project's own.
    - quorate lint --format gitlab --output quorate-code-quality.json ${QUORATE_PATHS:-.}
  artifacts:
    when: always
    reports:
      codequality: quorate-code-quality.json
