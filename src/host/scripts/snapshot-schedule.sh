# shellcheck shell=sh
# Prints the state of the scheduled snapshots of the etcd cluster $1 as NAME=VALUE lines, or nothing if the host has no
# schedule. It reads the files that playbooks/schedule-snapshots.yml writes, and facts/snapshots/schedule.ts parses its
# output.
#
# The command of the unit is split into words on purpose, and the names of snapshots have a fixed form.
# shellcheck disable=SC2010,SC2046

LC_ALL=C; export LC_ALL
unit=etcd-snapshot-$1 units=/etc/systemd/system
# The playbook ends a schedule together with this file, so a head node without the timer has lost it.
[ -e "$units/$unit.timer" ] || { [ -d /cm ] && timeout 2 ls -- "/cm/shared/backup/etcd/etcd-$1.nodes" > /dev/null 2>&1 && echo lost=yes; exit 0; }
date +clock=%s
read -r uptime < /proc/uptime; echo "uptime=$uptime"
sed -n 's|^OnCalendar=|calendar=|p' "$units/$unit.timer"
stat --format=installedAt=%Y -- "$units/$unit.timer"
echo "scriptFormat=$(sed -n 's/^# format: //p' "/usr/local/sbin/$unit")"
systemctl show "$unit.timer" --property=ActiveState
next=$(systemctl show "$unit.timer" --property=NextElapseUSecRealtime) next=${next#*=}
[ -z "$next" ] || date --date="$next" +next=%s 2> /dev/null
systemctl show "$unit.service" --property=Result,ExecMainExitTimestampMonotonic
set -f; set -- "$1" $(sed -n 's/^ExecStart=//p' "$units/$unit.service")
printf 'directory=%s\nkeep=%s\n' "$4" "$5"
timeout 2 ls -- "$4" 2> /dev/null | grep -E "^etcd-$1-[0-9]{14}$" | sed -n '$s/^/last=/p'
timeout 2 stat --format=commandFailedAt=%Y -- "$4/etcd-$1.failed" 2> /dev/null &&
  timeout 2 head -n 1 -- "$4/etcd-$1.failed" | cut -c 1-300 | sed 's/^/commandFailed=/'
printf 'said=%.300s\n' "$(journalctl --unit="$unit" --identifier="$unit" --lines=1 --output=cat 2> /dev/null)"
# A head node asks the nodes in this file, and then those in its unit. If the storage hangs, they are not known.
listed=$(timeout 2 head -n 50 -- "$4/etcd-$1.nodes" 2> /dev/null)
if [ $? != 124 ] && [ $# -gt 5 ]; then
  shift 5
  echo "addresses=$(echo "$listed" | tr '\n' ' ')$*"
fi
