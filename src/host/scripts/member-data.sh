# shellcheck shell=sh
# Prints NAME=VALUE lines about the member whose data directory is $data and whose write-ahead log is in $wal.
# etcd/client/survey/member-data.ts parses them.
#
# This is a part of larger scripts, which set the variables and define `is_mounted_from`.
# Lists are split into words.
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
# Prints the first 48 bytes of the first records of a segment, up to its 30th entry. A record follows its length, is padded to
# eight bytes, and has its type in the second. A member that waits for its peers can write any number of states (type 3).
first_records() {
  od -An -v -tx1 -w8 -N 2000000 -- "$1" | awk '
    BEGIN { for (i = 0; i < 256; i++) byte[sprintf("%02x", i)] = i }
    left <= 0 { left = byte[$1] + 256 * byte[$2] + 65536 * byte[$3]; rows = 0; if (!left) printf " end"; if (!left || entries == 30) exit; next }
    rows == 0 { type = byte[$2]; entries += type == 2; if (type != 3) printf " " }
    { left -= 8; if (rows++ < 6 && type != 3) printf "%s", $1 $2 $3 $4 $5 $6 $7 $8 }'
}
first=$wal/0000000000000000-0000000000000000.wal
[ ! -f "$first" ] || echo "first-records=$(first_records "$first" 2>/dev/null)"
# Where the system has no times of creation, stat prints 0, - or ? for them.
[ -z "$begun" ] || stat -c '%W %Y' -- "$wal" "$wal"/* "$data"/member/snap/*.snap 2>/dev/null | awk '
  { for (i = 1; i <= NF; i++) if ($i + 0 > 0 && (oldest == "" || $i + 0 < oldest + 0)) oldest = $i }
  END { print "created=" oldest }'
# A copy that was made without a trailing slash lies one folder too deep.
for nested in "$data"/*/member/wal; do [ ! -d "$nested" ] || echo "nested=${nested%/member/wal}"; done
[ -f "$data/member/snap/db" ] && date -r "$data/member/snap/db" +written=%s.%N
mounts=$(findmnt --fstab --noheadings --raw --output TARGET,OPTIONS 2>/dev/null)
set -f; IFS='
'
for entry in $mounts; do
  place=${entry%% *}
  case "$data/,${entry#* }," in "$place"/*,noauto,*) ;; "$place"/*) is_mounted_from "$place" "$data" || echo "unmounted=$place" ;; esac
done
set +f; unset IFS
