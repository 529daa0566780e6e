# uses: YOUR-ORG/quorate/.github/actions/lint@REF; docs/reference/lint-settings.md shows it at work.
name: quorate lint
description: Checks playbooks without touching a host, and shows what it finds at the lines of a pull request.
inputs:
  paths:
    description: Files, folders and globs, one a line.
    default: .
  max-warnings:
    description: The most warnings there may be; nothing for any number.
    default: ''
  sarif:
    description: A file to write the findings to for code scanning; nothing for none.
    default: ''
  test:
    description: If true, `quorate test --strict` runs too. Tests run the code of the repository, which lint never does.
    default: 'false'
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 26
        package-manager-cache: false
    - name: Build quorate
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH/../../.."
        if [ ! -f dist/quorate.js ]; then
          npm ci --no-audit --no-fund --loglevel=error
          npm run --silent generate
          npm run --silent build
        fi
    - name: Lint
      shell: bash
      env:
        PATHS: ${{ inputs.paths }}
        MAX_WARNINGS: ${{ inputs.max-warnings }}
        SARIF: ${{ inputs.sarif }}
      run: |
        quorate=$GITHUB_ACTION_PATH/../../../bin/quorate
        mapfile -t paths < <(printf '%s\n' "$PATHS" | sed '/^[[:space:]]*$/d')
        if [ -n "$SARIF" ]; then
          # Code scanning would show suppressed results as open alerts. Exit code 3 means findings, which the next command shows.
          said=$("$quorate" lint --format sarif --no-suppressed --output "$SARIF" -- "${paths[@]}" 2>&1) || [ $? = 3 ] || { echo "$said"; exit 2; }
        fi
        "$quorate" lint --format github ${MAX_WARNINGS:+--max-warnings "$MAX_WARNINGS"} -- "${paths[@]}"
    - name: Test
      shell: bash
      env:
        TEST: ${{ inputs.test }}
      run: |
        case $TEST in
          true) "$GITHUB_ACTION_PATH/../../../bin/quorate" test --strict ;;
          false | '') ;;
          *) echo 'quorate: the input test must be true or false' >&2; exit 2 ;;
        esac
