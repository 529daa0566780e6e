# shellcheck shell=sh
# Runs the examination in EXAMINATION for at most LIMIT_S seconds. What it has printed until then is kept, so a slow host
# costs only the last facts. Each line gets a bar, so that nothing in a log or a file can pose as a section.

{ timeout "$LIMIT_S" sh -c "$EXAMINATION" examine "$@" || [ $? = 124 ] || printf '\n\001failed\n'; } |
  awk '{ if (sub(/^\001/, "== ")) { print; failed = $2 == "failed" } else print "|" $0 } END { exit failed }'
