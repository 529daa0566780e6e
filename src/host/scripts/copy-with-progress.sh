# shellcheck shell=sh
# Runs rsync with the arguments after `$1`, and keeps its output in the file `$1` for as long as it runs.
said=$1; shift; rsync "$@" >"$said"; code=$?; rm -f -- "$said"; exit "$code"
