/**
 * Prints everything from which the settings of etcd follow: the systemd unit `$1` as it is loaded, its files and drop-ins on disk, the
 * environment and configuration files that any of these name, and the running process. It only collects; `etcd-client/read-settings.ts`
 * decides what counts. A section begins with `== KIND NAME`, and its lines with `|`, so that no file can pose as another section.
 */
export const READ_SETTINGS = String.raw`
LC_ALL=C; export LC_ALL
unit=$(basename -- "$1" .service)
section() { printf '== %s %s\n' "$1" "$2"; head -c 65536 | awk 'toupper($0) !~ /^[A-Z_]*(PASSWORD|SECRET)[A-Z_]*=/ { print "|" $0 }'; }
file() {
  if [ -r "$2" ]; then section "$1" "$2" <"$2"
  elif ls -dL -- "$2" >/dev/null 2>&1 || ls -dL -- "$2" 2>&1 | grep -q 'Permission denied'; then section unreadable "$2" </dev/null; fi
}
loaded=$(systemctl show --property=LoadState,ActiveState,MainPID,FragmentPath,WorkingDirectory,ExecStart,Environment,EnvironmentFiles -- "$unit.service" 2>/dev/null)
property() { printf '%s\n' "$loaded" | sed -n "s/^$1=//p"; }

units=$(
  printf '%s\n' "$loaded" | section loaded
  uname -n | section hostname
  for folder in $(systemctl show --property=UnitPath 2>/dev/null | sed 's/^UnitPath=//'); do
    [ -s "$folder/$unit.service" ] && file unit "$folder/$unit.service"
    for path in "$folder/$unit.service.d"/*.conf "$folder"/service.d/*.conf; do [ -e "$path" ] && file drop-in "$path"; done
  done

  # The unit's own process, else any etcd that uses the network of this host. Hosts that are folders share theirs.
  for pid in $(property MainPID) $([ -n "$QUORATE_FOLDER" ] || grep -lsx etcd /proc/[0-9]*/comm | cut -d/ -f3); do
    grep -qsx etcd "/proc/$pid/comm" || continue
    [ "$pid" = "$(property MainPID)" ] || [ "$(readlink "/proc/$pid/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
    tr '\0' '\n' <"/proc/$pid/cmdline" | section arguments "$pid"
    readlink "/proc/$pid/cwd" | section directory
    if [ -r "/proc/$pid/environ" ]; then tr '\0' '\n' <"/proc/$pid/environ" | grep '^ETCD_' | section environment
    else section unreadable "/proc/$pid/environ" </dev/null; fi
    break
  done 2>/dev/null
)
variables=$(printf '%s\n' "$units" | sed -n 's/^| *EnvironmentFiles\{0,1\} *= *-\{0,1\}//p' |
  sed -e 's/ (ignore_errors=.*//' -e 's/ *$//' -e "s/%[pN]/$unit/g" | sort -u |
  while IFS= read -r pattern; do IFS=; for path in $pattern; do file environment-file "$path"; done; done)
printf '%s\n' "$units" "$variables"
printf '%s\n' "$units" "$variables" | tr '\n|\\"'"'" '     ' | grep -oE '(-config-file|ETCD_CONFIG_FILE)[= ]+/[^ ;]+' |
  sed 's/^[^/]*//' | sort -u | while IFS= read -r path; do file config-file "$path"; done
echo '== end'
`;
