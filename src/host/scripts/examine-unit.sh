# shellcheck shell=sh
# Prints the section `unit` for an etcd that systemd runs. Like the part of every platform, it sets `load`, `state`,
# `pid`, `changed` and `variables`, and defines the function `journal`.
#
# This is a part of the examination, whose other parts set and read the variables. Lists are split into words.
# shellcheck disable=SC2013,SC2034,SC2086,SC2154

unit=$(systemctl show etcd --property=LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,MainPID,DropInPaths,EnvironmentFiles,Requires,BindsTo,Requisite \
  --property=ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic,InactiveEnterTimestampMonotonic,InactiveExitTimestampMonotonic \
  --property=UnitFileState,NeedDaemonReload,Conflicts,ConflictedBy,Job,Type)
job='' load='' state='' changed='' pid='' needed='' rivals='' variables='' at_boot='' left_inactive=''
section unit
# Not from a here-document, for which bash needs room on the disk.
set -f; IFS='
'
for line in $unit; do
  value=${line#*=}
  case $line in
    DropInPaths=*) changed=$value; continue ;;
    Requires=* | BindsTo=* | Requisite=*) needed="$needed $value"; continue ;;
    Conflicts=* | ConflictedBy=*) rivals="$rivals $value"; continue ;;
    EnvironmentFile*) variables="$variables${value:+ ${value%% *}}"; continue ;;
    LoadState=*) load=$value ;;
    ActiveState=*) state=$value ;;
    Job=[1-9]*) job=$value ;;
    MainPID=*) pid=$value ;;
    UnitFileState=*) at_boot=$value ;;
    InactiveExitTimestampMonotonic=*) left_inactive=$value ;;
  esac
  printf '%s\n' "$line"
done
set +f; unset IFS
echo "file=$file"
[ -z "$changed" ] || for path in $(grep -lE 'data-dir|DATA_DIR|config-file' -- $changed); do echo "drop-in=$path"; done
# Prints those of the units that are in the given state.
units_that_are() {
  wanted=$1; shift
  [ $# = 0 ] || { systemctl show --property=Id,ActiveState -- "$@"; echo; } | awk -F= -v wanted="$wanted" '
    $1 == "Id" { id = $2 } $1 == "ActiveState" { state = $2 } $0 == "" { if (state == wanted) print id; state = "" }'
}
if [ "$state" != active ]; then
  units_that_are failed $needed | while read -r need; do printf 'failed-need=%s\n' "$need"; last_error "$need"; done
  units_that_are active $rivals | sed 's/^/rival=/'
  # systemd skips the lines of a unit that it does not understand.
  [ -z "$file" ] || timeout 1.5 systemd-analyze verify etcd.service 2>&1 | grep -E 'etcd[^ ]*:[0-9]+]?:? ' | head -n 2 | cut -c 1-250 | sed 's/^/defect=/'
  [ -z "$job" ] || systemctl list-jobs --no-legend | awk '
    $2 == "etcd.service" && $4 == "waiting" { waits = 1 } $4 == "running" && n++ < 5 { running = running "awaited=" $2 "\n" }
    END { if (waits) printf "%s", running }'
fi
# systemd breaks an ordering cycle by dropping a start, which leaves no trace in the state or the log of that unit.
if [ "$at_boot" = enabled ] && [ "$left_inactive" = 0 ] && [ -z "$job" ]; then
  timeout 3 systemd-analyze verify multi-user.target 2>&1 | sed -nE 's,.*Found (ordering cycle|dependency) on ([^/ ]+)/.*,in-cycle=\2,p' | head -n 20
fi
journal() { timeout 4 journalctl --unit=etcd --no-pager --output=short-precise "$@" 2>/dev/null; }
