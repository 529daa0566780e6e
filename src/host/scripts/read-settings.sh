# shellcheck shell=sh
# Prints every source of etcd's settings: the systemd unit $1 as it is loaded, its files and drop-ins on disk, the
# environment and configuration files that they refer to, and every etcd process on the host. `parseSettings` decides
# which settings apply. Starting programs takes most of the script's time, so the shell does the work wherever it can.
# It follows own-pids.sh.

LC_ALL=C; export LC_ALL
unit=${1##*/}; unit=${unit%.service}
newline='
'
# Prints the section $1 with the text $2, or with those of its lines that begin with $3. Secrets are left out.
section() {
  printf '== %s\n' "$1"
  rest=${2:+$2$newline}
  while [ -n "$rest" ]; do
    line=${rest%%"$newline"*} rest=${rest#*"$newline"}
    case ${line%%=*} in
      "$line" | *[!A-Za-z_]*) ;;
      *[Pp][Aa][Ss][Ss][Ww][Oo][Rr][Dd]* | *[Ss][Ee][Cc][Rr][Ee][Tt]*) continue ;;
    esac
    case $line in "$3"*) printf '|%s\n' "$line"; esac
  done
}
file() {
  if [ -r "$2" ]; then section "$1 $2" "$(head -c 65536 -- "$2")"
  else case $(ls -dL -- "$2" 2>&1) in "$2" | *'Permission denied'*) section "unreadable $2"; esac; fi
}
loaded=$(systemctl show --property=LoadState,ActiveState,MainPID,FragmentPath,WorkingDirectory,ExecStart,Environment,EnvironmentFiles \
  --property=ExecStop,ExecStopPost,"$PROPERTIES" \
  --property=Names,UnsetEnvironment,StateDirectory,RuntimeDirectory,CacheDirectory,LogsDirectory,ConfigurationDirectory -- "$unit.service")
# A systemd that does not answer root must not pass for one without that unit.
# shellcheck disable=SC3067
if [ -z "$loaded$QUORATE_FOLDER" ] && [ -d /run/systemd/system ] && [ -O / ]; then exit 1; fi
main='' names='' program='' configuration=''
set -f; IFS=$newline
for line in $loaded; do
  value=${line#*=}
  case $line in
    MainPID=*) main=$value ;;
    Names=*) names=$value ;;
    ConfigurationDirectory=*) configuration=/etc/$value ;;
    'ExecStart={ path='*) value=${value#*=}; program=${value%% *} ;;
  esac
done
set +f; unset IFS
aliases=
for name in $names; do [ "$name" = "$unit.service" ] || aliases="$aliases $name"; done
process() {
  read -r name <"/proc/$1/comm" && [ "$name" = etcd ] || return
  [ "$1" = "$main" ] || ! grep -qsaP "$PROXY_COMMAND" "/proc/$1/cmdline" || return
  # The arguments are read last. If a failing etcd ends meanwhile, they are empty, and the process is passed over.
  its_directory=$(readlink "/proc/$1/cwd")
  its_environment=$(tr '\0' '\n' <"/proc/$1/environ"); denied=$?
  section "arguments $1" "$(tr '\0' '\n' <"/proc/$1/cmdline")"
  while read -r line; do case $line in */"$unit.service") section in-unit; break; esac; done <"/proc/$1/cgroup"
  section directory "$its_directory"
  if [ "$denied" = 0 ]; then section environment "$its_environment" ETCD_
  else section "unreadable-environment /proc/$1/environ"; fi
}

# Inside a substitution, bash before 4.4 needs the opening parenthesis of each pattern.
units=$(
  section loaded "$loaded"
  read -r name </proc/sys/kernel/hostname; section hostname "$name"
  if [ -r /etc/machine-id ] && read -r id </etc/machine-id; then section machine-id "$id"; fi
  # The unit may start a container, or a script that does.
  case $program in
    (*/docker | */podman | */nerdctl) section container "$program" ;;
    (/*) read -r first 2>/dev/null <"$program"
      [ "${first#'#!'}" != "$first" ] && section script "$program" &&
        grep -qE '^[^#]*(docker|podman|nerdctl|ctr)( +[^ ]+)* +run( |$)' -- "$program" && section container "$program" ;;
  esac
  folders=$(systemctl show --property=UnitPath 2>/dev/null)
  for folder in ${folders#UnitPath=}; do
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
variables=$(
  patterns=$newline
  set -f; IFS=$newline
  for line in $units; do
    case ${line%%=*} in ('|'*[!A-Za-z\ ]*) continue ;; ('|'*EnvironmentFile*) ;; (*) continue ;; esac
    pattern=${line#*=}; pattern=${pattern%% (ignore_errors=*}
    pattern=${pattern#"${pattern%%[! ]*}"}; pattern=${pattern%"${pattern##*[! ]}"}; pattern=${pattern#-}
    case $pattern in (*%*) pattern=$(printf '%s\n' "$pattern" | sed -e "s/%[pN]/$unit/g" -e 's|%E|/etc|g'); esac
    case $patterns in (*"$newline$pattern$newline"*) ;; (*) patterns=$patterns$pattern$newline ;; esac
  done
  set +f
  for path in $patterns; do file environment-file "$path"; done
)
printf '%s\n' "$units" "$variables"
case $units$variables in *-config-file* | *ETCD_CONFIG_FILE*)
  printf '%s\n' "$units" "$variables" | sed -e "s|[$]{*CONFIGURATION_DIRECTORY}*|$configuration|g" -e 's|%E|/etc|g' |
    tr '\n|\\"'"'" '     ' | grep -oE '(-config-file|ETCD_CONFIG_FILE)[= ]+/[^ ;]+' |
    sed 's/^[^/]*//' | sort -u | while IFS= read -r path; do file config-file "$path"; done
esac
echo '== end'
