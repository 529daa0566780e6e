# include: it, with quorate on the PATH of the runner or of its image; docs/lint/ci.md shows it at work.
quorate-lint:
  stage: test
  script:
    # The default is not a variable of this job, because that would override the project's own.
    - quorate lint --format gitlab --output quorate-code-quality.json ${QUORATE_PATHS:-.}
  artifacts:
    when: always
    reports:
      codequality: quorate-code-quality.json
