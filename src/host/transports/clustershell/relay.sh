# shellcheck shell=sh
# Stands between ClusterShell, which gives all hosts the same input, and the driver of one host. It passes on what is meant for its
# own host. The input begins with the driver's program, and goes on with frames, one a line:
#
#   @ TOKEN…        selects the hosts that the following frames are for
#   = TEXT          a line for the driver
#   : SIZE          bytes for the driver, which follow the line
#   .               ends the input of the driver
#   ?               asks for a sign of life
#
# It says its token on stdout before anything else, and on stderr: "quorate-relay alive", "quorate-relay ended STATUS".
#
# `size` is that of the driver's program, and `command` starts the driver; both are set by relay.ts, in a line before this text.
# shellcheck disable=SC2154
read -r token < /proc/sys/kernel/random/uuid
token=${token%%-*}
echo "quorate-relay $token"
selected=false
# The `head -c` of BusyBox would also consume the next frames.
copy() { dd bs="$1" count=1 iflag=fullblock status=none; }
{
  LC_ALL=C
  copy "$size"
  while IFS= read -r frame; do
    case $frame in
      '= '*) if $selected; then printf '%s\n' "${frame#= }"; fi ;;
      ': '*) if $selected; then copy "${frame#: }"; else copy "${frame#: }" > /dev/null; fi || break ;;
      '@'*" $token"*) selected=true ;;
      '@'*) selected=false ;;
      '.') if $selected; then break; fi ;;
      '?') echo 'quorate-relay alive' >&2 ;;
    esac
  done
} | {
  sh -c "$command"
  echo "quorate-relay ended $?" >&2
}
