# shellcheck shell=sh
# Prints the data directory and its disk. It continues the section of member-data.sh.
#
# This is a part of the examination, whose other parts set and read the variables.
# shellcheck disable=SC2016,SC2154,SC3067

echo "directory=$data"
[ ! -d "$data" ] || echo there=yes
# Another user's lack of permission says nothing about the disk.
if [ -d "$data" ] && [ ! -w "$data" ] && { [ -O "$data" ] || [ "$(id -u)" = 0 ]; }; then echo writable=no; fi
for segment in "$wal"/*.wal; do :; done
[ ! -e "$segment" ] || echo "segment=$segment"
for snapshot in "$data"/member/snap/*.snap; do :; done
[ ! -e "$snapshot" ] || stat -c raft-snapshot-bytes=%s -- "$snapshot"
on=$data
while [ ! -e "$on" ]; do on=$(dirname -- "$on"); done
# The log may be on a file system of its own. The one with less room counts.
log_on=$on
[ ! -e "$wal" ] || log_on=$wal
# A mount may cover the log. This looks underneath it, in a private namespace that leaves the host's mounts as they are.
if { [ ! -e "$segment" ] || [ "$state" != active ]; } && cover=$(findmnt -n -o TARGET -T "$log_on" | tail -n 1) && [ "${cover:-/}" != / ]; then
  timeout 2 unshare --mount sh -c '
    parent=$(dirname -- "$1")
    mount -n --make-rprivate / && mount -n --bind -- "$parent" /mnt || exit
    for segment in "/mnt/${2#"$parent"}"/*.wal; do :; done
    stat -c covered-written=%Y -- "$segment" && echo "covered-by=$1" &&
      echo "covered-wal=$(od -An -v -tx1 -N 512 -- "$segment" | tr -dc 0-9a-f)"' sh "$cover" "$wal"
fi 2>/dev/null
disk=$(df -k --output=avail,size,itotal,iavail,fstype,target -- "$on" "$log_on" | awk '
  NR == 2 || (NR > 2 && $1 < free) { free = $1; found = "free-kib=" $1 "\nsize-kib=" $2 "\ntype=" $5 ($3 > 0 ? "\nfree-inodes=" $4 : "") "\nfile-system=" $6 }
  END { print found }')
printf '%s\n' "$disk"
# A bind mount shows only a folder of its file system, so this finds the mount that shows the most around that folder.
awk -v target="${disk##*file-system=}" '
  NR == FNR { if ($5 == target) { device = $3; root = $4 } next }
  $3 == device && $4 != root && ($4 == "/" || index(root, $4 "/") == 1) { root = $4; outer = $5 }
  END { if (outer != "") print "outer-mount=" outer }' /proc/self/mountinfo /proc/self/mountinfo 2>/dev/null
delivered data
