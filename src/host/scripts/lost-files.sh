# shellcheck shell=sh
# Finds the data files that the etcd with the process ID $pid has open, but that were deleted, or are not at $db and in
# $wal any more: `open_files | lost_files` prints NAME=VALUE lines about them.
# shellcheck disable=SC2154,SC3013

# It runs only in a subshell, which find replaces.
open_files() { exec find "/proc/$pid/fd" -mindepth 1 \( -lname '*/snap/db' -o -lname '*/snap/db (deleted)' -o -lname '*.wal' -o -lname '*.wal (deleted)' \) -printf '%p %l\n' 2>/dev/null; }
lost_files() {
  while read -r open path; do
    case $path in
      '') ;;
      *' (deleted)') echo "deleted=${path% *}"; case $path in */db' (deleted)') echo "open-database=$open"; esac ;;
      *.wal) [ "$open" -ef "$wal/${path##*/}" ] || echo "displaced=$path" ;;
      *) [ "$open" -ef "$db" ] || echo "displaced=$path" ;;
    esac
  done
}
