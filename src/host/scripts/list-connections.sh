# shellcheck shell=sh
# Usage: PORT...
#
# Prints the established TCP connections from or to these ports, one per line: the local and the remote address, and if
# they are known, the ID and the name of the process, and the file that its option --cacert names.
filter=
for port; do filter="${filter:+$filter or }sport = :$port or dport = :$port"; done
found=$(ss -tnp state established "( $filter )") || exit 1
printf '%s\n' "$found" | tail -n +2 | while read -r _ _ near far users; do
  pid=$(printf %s "$users" | sed -n 's/.*pid=\([0-9]*\).*/\1/p')
  name=$(printf %s "$users" | sed -n 's/^users:(("\([^" ]*\).*/\1/p')
  authority=
  case $name in etcdctl | curl)
    authority=$(tr '\0' ' ' < "/proc/$pid/cmdline" | sed -n 's/.* --cacert[= ]\([^ ]*\).*/\1/p')
    ;;
  esac
  echo "$near $far $pid $name $authority"
done
