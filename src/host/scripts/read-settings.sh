# shellcheck shell=sh
# Prints every source of etcd's settings: the systemd unit $1 as it is loaded, its files and drop-ins on disk, the
# environment and configuration files that they refer to, and every etcd process on the host. `parseSettings` decides
# which settings apply. Starting programs takes most of the script's time, so it starts none for sources that the host
# lacks. It follows own-pids.sh.

LC_ALL=C; export LC_ALL
unit=$(basename -- "$1" .service)
section() { printf '== %s %s\n' "$1" "$2"; awk 'toupper($0) !~ /^[A-Z_]*(PASSWORD|SECRET)[A-Z_]*=/ { print "|" $0 }'; }
# The file is only read, and only the error of ls is searched.
# shellcheck disable=SC2010,SC2094
file() {
  if [ -r "$2" ]; then head -c 65536 <"$2" | section "$1" "$2"
  elif ls -dL -- "$2" >/dev/null 2>&1 || ls -dL -- "$2" 2>&1 | grep -q 'Permission denied'; then section unreadable "$2" </dev/null; fi
}
loaded=$(systemctl show --property=LoadState,ActiveState,MainPID,FragmentPath,WorkingDirectory,ExecStart,Environment,EnvironmentFiles \
  --property=ExecStop,ExecStopPost,"$PROPERTIES" \
  --property=Names,UnsetEnvironment,StateDirectory,RuntimeDirectory,CacheDirectory,LogsDirectory,ConfigurationDirectory -- "$unit.service" 2>/dev/null)
main='' aliases='' program='' configuration=''
set -f; IFS='
'
for line in $loaded; do
  value=${line#*=}
  case $line in
    MainPID=*) main=$value ;;
    Names=*' '*) aliases=$(printf '%s\n' "$value" | tr ' ' '\n' | grep -vxF "$unit.service") ;;
    ConfigurationDirectory=*) configuration=/etc/$value ;;
    'ExecStart={ path='*) value=${value#*=}; program=${value%% *} ;;
  esac
done
set +f; unset IFS
process() {
  read -r name <"/proc/$1/comm" && [ "$name" = etcd ] || return
  [ "$1" = "$main" ] || ! grep -qsaP "$PROXY_COMMAND" "/proc/$1/cmdline" || return
  tr '\0' '\n' <"/proc/$1/cmdline" | section arguments "$1"
  if grep -qs "/$unit\.service\$" "/proc/$1/cgroup"; then echo '== in-unit'; fi
  readlink "/proc/$1/cwd" | section directory
  if [ -r "/proc/$1/environ" ]; then tr '\0' '\n' <"/proc/$1/environ" | grep '^ETCD_' | section environment
  else section unreadable-environment "/proc/$1/environ" </dev/null; fi
  return 0
}

units=$(
  printf '%s\n' "$loaded" | section loaded
  printf '== hostname\n|'; uname -n
  if [ -r /etc/machine-id ] && read -r id </etc/machine-id; then printf '== machine-id\n|%s\n' "$id"; fi
  # The unit may start a container, or a script that does.
  case $program in
    */docker | */podman | */nerdctl) printf '== container\n|%s\n' "$program" ;;
    /*) [ "$(head -c 2 -- "$program" 2>/dev/null | tr -d '\0')" = '#!' ] && printf '== script\n|%s\n' "$program" &&
      grep -qE '^[^#]*(docker|podman|nerdctl|ctr)( +[^ ]+)* +run( |$)' -- "$program" && printf '== container\n|%s\n' "$program" ;;
  esac
  for folder in $(systemctl show --property=UnitPath 2>/dev/null | sed 's/^UnitPath=//'); do
    [ -s "$folder/$unit.service" ] && file unit "$folder/$unit.service"
    # The drop-ins of an alias count too.
    for name in "$unit.service" $aliases service; do
      for path in "$folder/$name.d"/*.conf; do [ -e "$path" ] && file drop-in "$path"; done
    done
  done

  # The unit's own process, and every other etcd of this host. Hosts that are folders share theirs.
  {
    process "$main"
    [ -n "$QUORATE_FOLDER" ] ||
      for pid in $(own_pids etcd); do [ "$pid" = "$main" ] || process "$pid"; done
  } 2>/dev/null
)
variables=
case $units in *EnvironmentFile*)
  variables=$(printf '%s\n' "$units" | sed -n 's/^| *EnvironmentFiles\{0,1\} *= *-\{0,1\}//p' |
    sed -e 's/ (ignore_errors=.*//' -e 's/ *$//' -e "s/%[pN]/$unit/g" -e 's|%E|/etc|g' | sort -u |
    while IFS= read -r pattern; do IFS=; for path in $pattern; do file environment-file "$path"; done; done)
esac
printf '%s\n' "$units" "$variables"
case $units$variables in *-config-file* | *ETCD_CONFIG_FILE*)
  printf '%s\n' "$units" "$variables" | sed -e "s|[$]{*CONFIGURATION_DIRECTORY}*|$configuration|g" -e 's|%E|/etc|g' |
    tr '\n|\\"'"'" '     ' | grep -oE '(-config-file|ETCD_CONFIG_FILE)[= ]+/[^ ;]+' |
    sed 's/^[^/]*//' | sort -u | while IFS= read -r path; do file config-file "$path"; done
esac
echo '== end'
