# shellcheck shell=sh
# Prints how the Kubernetes API server runs on a host: `pid=` and `age-ms=` for its process, then `file=` with its
# manifest's path and `copy=` for each copy of it, or else its unit's properties, and then its options. Nothing but the
# options is printed from a manifest.

pid=$(own_pids kube-apiserver); pid=${pid%%[!0-9]*}
echo "pid=$pid"
[ -z "$pid" ] || awk 'NR == 1 { up = $1 } NR == 2 { printf "age-ms=%.0f\n", up * 1000 - $22 * 10 }' /proc/uptime "/proc/$pid/stat" 2>/dev/null
for file in "$MANIFEST" "$STOPPED_MANIFEST"; do
  [ -f "$file" ] || continue
  echo "file=$file"
  grep -lsE '^ *component: *"?kube-apiserver"?$' "$(dirname "$MANIFEST")"/* | grep -vx "$MANIFEST" | sed 's/^/copy=/'
  # The value of an option without `=` may be the next item of the list.
  awk 'match($0, /--[a-z].*/) { print substr($0, RSTART); bare = $0 !~ /[=]/; next } bare && sub(/^ *- /, "") { print } { bare = 0 }' "$file"
  exit 0
done
systemctl show --property=LoadState,ExecStart -- "$UNIT"
[ -z "$pid" ] || tr '\0' '\n' < "/proc/$pid/cmdline"
exit 0
