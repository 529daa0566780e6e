# shellcheck shell=sh
# Performs the step `$1` of copying a snapshot between two hosts, one part at a time.
set -e
# The snapshot contains Kubernetes secrets.
umask 077
case $1 in
  # Creates the empty file `$2`.
  begin) mkdir -p -- "${2%/*}"; : > "$2" ;;
  # Writes part number `$5` of the file `$2` to `$3`. A part has `$4` bytes.
  cut) dd if="$2" of="$3" bs="$4" skip="$5" count=1 iflag=fullblock ;;
  append) cat -- "$2" >> "$3"; rm -- "$2" ;;
  discard) rm -f -- "$2" ;;
  finish) mv -T -- "$2" "$3" ;;
  *) exit 2 ;;
esac
