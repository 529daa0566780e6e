# shellcheck shell=sh
# Prints NAME=VALUE lines about the storage of the directory `$1`, which need not exist yet. It is to hold a copy of
# the directories from `$4` on, after a snapshot of `$3` bytes has been saved in the directory `$2`.
# Without such directories, the room is not checked. It needs `check_room`, `list_unmounted` and `SHARED_STORAGE`.
nearest_existing() {
  until [ -e "$1" ]; do set -- "$(dirname -- "$1")"; done
  printf %s "$1"
}
device_of() { stat -L -c %d -- "$(nearest_existing "$1")"; }
is_below_shared() { case $1/ in "$SHARED_STORAGE"/*) ;; *) return 1 ;; esac; }

directory=$(readlink -m -- "$1") snapshots=$2 database_bytes=$3 snapshot_bytes=$3
shift 3
# This access comes first, because it makes an automounter mount the storage.
place=$(nearest_existing "$directory")
type=$(stat --file-system --format=%T -- "$place") || exit
echo "type=$type"
list_unmounted "$directory/" | awk 'NF { print "unmounted=" $0 }'
device=$(device_of "$place")
# A directory elsewhere may have been chosen because the shared storage hangs, so that is not accessed then.
if is_below_shared "$directory"; then
  if mountpoint -q "$SHARED_STORAGE" && [ "$device" = "$(device_of "$SHARED_STORAGE")" ]; then echo shared=yes; fi
elif is_below_shared "$snapshots"; then
  snapshots=$place snapshot_bytes=0
fi

[ $# -gt 0 ] || exit 0
bytes=$(du -s -c -D --block-size=1 -- "$@" 2> /dev/null | awk 'END { print $1 }')
# Beside an etcd, the snapshot may use the reserve that `check_room` adds, which has room for a database.
if [ "$device" = "$(device_of "$snapshots")" ] && ! shares_disk_with_etcd "$place"; then
  bytes=$((bytes + snapshot_bytes))
fi
lack=$(check_room "$place" "$bytes" "$database_bytes" 2>&1) || echo "lack=$lack"
