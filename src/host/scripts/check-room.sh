# shellcheck shell=sh
# Defines `check_room DIRECTORY BYTES [DATABASE_BYTES]`, which fails with a reason unless that many bytes fit into the
# directory. By default they are a snapshot, so the database has the same size.
#
# If an etcd has its data on the same disk, it keeps room for a second database and for two files of its log. That is
# assumed for a network file system, because its server may run an etcd that cannot be seen from here.
shares_disk_with_etcd() {
  df -P -- "$1" | awk 'NR == 2 { exit $1 !~ /:|^\/\// }' && return
  grep -lsx etcd /proc/[0-9]*/comm | while read -r comm; do stat -L -c %d -- "${comm%comm}"fd/* 2> /dev/null; done |
    grep -qx "$(stat -L -c %d -- "$1")"
}
check_room() {
  needed_mb=$(($2 / 1048576 + 1))
  if shares_disk_with_etcd "$1"; then needed_mb=$((needed_mb + ${3:-$2} / 1048576 + 1 + 128)); fi
  free_mb=$(df -m --output=avail -- "$1" | awk 'NR == 2 { print $1 }')
  [ -n "$free_mb" ] || { echo "df could not read the free space of $1" >&2; return 1; }
  [ "$free_mb" -lt "$needed_mb" ] || return 0
  echo "there is no room: $1 has $free_mb MiB free, and needs $needed_mb with what etcd on that disk needs" >&2
  return 1
}
