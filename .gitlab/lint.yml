# Include this job, and install quorate in its `before_script` or its image, as docs/reference/lint-settings.md shows.
quorate-lint:
  stage: test
  script:
    # Everybody may write to GitLab's checkout, so quorate would ignore its settings. The job lints a private copy.
    # The default of QUORATE_PATHS is not a variable of this job, because that would override the project's own.
    - |
      (
        report=$PWD/quorate-code-quality.json copy=$(mktemp -d)
        trap 'rm -rf "$copy"' EXIT
        umask 022
        cp -R . "$copy"
        cd "$copy"
        quorate lint --format gitlab --output "$report" ${QUORATE_PATHS:-.}
      )
  artifacts:
    when: always
    reports:
      codequality: quorate-code-quality.json
