# shellcheck shell=sh
# Prints the manifest of etcd, the state of the kubelet, and every etcd process. A section begins with `== KIND NAME`,
# and its lines with `|`, as in `READ_SETTINGS`.
#
# POD_LOGS is a pattern, files are only read, and only the error of ls is searched.
# shellcheck disable=SC2010,SC2012,SC2086,SC2094

LC_ALL=C; export LC_ALL
section() { printf '== %s %s\n' "$1" "$2"; awk '{ print "|" $0 }'; }
for file in "$ETCD_MANIFEST" "$STOPPED_ETCD_MANIFEST"; do
  if [ -r "$file" ]; then head -c 65536 <"$file" | section manifest "$file"; break
  elif [ -e "$file" ] || ls -d -- "$file" 2>&1 | grep -q 'Permission denied'; then echo "== unreadable $file"; break; fi
done
grep -lsE '^ *component: *"?etcd"?$' "$MANIFESTS"/* | grep -vx "$ETCD_MANIFEST" | section copies
[ ! -e "$KUBELET_CONF" ] || echo '== node'
[ ! -e "$API_SERVER" ] && [ ! -e "$STOPPED_API_SERVER" ] || echo '== api-server'
[ -z "$(own_pids kubelet)" ] || echo '== kubelet'
ls $POD_LOGS 2>/dev/null | section logs
section uptime </proc/uptime
for pid in $(etcd_pids); do
  tr '\0' '\n' <"/proc/$pid/cmdline" | section arguments "$pid"
  tr '\0' '\n' <"/proc/$pid/environ" | grep '^ETCD_' | section environment "$pid"
  section stat "$pid" <"/proc/$pid/stat"
done 2>/dev/null
echo '== end'
