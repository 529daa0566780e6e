# shellcheck shell=sh
# Prints NAME=VALUE lines about the member whose data directory is $data and whose write-ahead log is in $wal.
# etcd/client/survey/member-data.ts parses them. The platform defines the function `first_start`, which prints what
# etcd logged around the time $created.
#
# This is a part of larger scripts, which set the variables. `now` is the time in seconds. Lists are split into words.
# shellcheck disable=SC2046,SC2154

# Prints the first bytes of the newest log file in a directory, which contain the IDs of the member and its cluster.
beginning() {
  for last in "$1"/*.wal; do :; done
  [ -e "$last" ] && printf %s $(od -An -v -tx1 -N 512 -- "$last")
}
# A directory that the user may not enter must not pass for an empty one.
[ -r "$wal" ] || case $(ls -- "$wal" 2>&1) in *'Permission denied'*) echo denied=yes; esac
begun=$(beginning "$wal")
echo "wal=$begun"
# When the log was created; 0 or - if the file system does not say. A copy of it is new too, but etcd did not start without data there.
created=$(stat -c %W -- "$wal" 2>/dev/null)
echo "created=$created"
case $created in
  '' | - | 0) ;;
  # After a month, this is settled, or the journal no longer says.
  *) [ "${now%.*}" -lt "$((created + 30 * 86400))" ] &&
    case $(first_start) in *[!e]'starting member'* | *[!e]'starting local member'*) echo empty-start=yes; esac ;;
esac
[ -f "$data/member/snap/db" ] && date -r "$data/member/snap/db" +written=%s.%N
mounts=$(findmnt --fstab --noheadings --raw --output TARGET,OPTIONS 2>/dev/null)
set -f; IFS='
'
for entry in $mounts; do
  place=${entry%% *}
  case "$data/,${entry#* }," in "$place"/*,noauto,*) ;; "$place"/*) mountpoint -q -- "$place" || echo "unmounted=$place" ;; esac
done
set +f; unset IFS
