# shellcheck shell=sh
# Unpacks the gzip file `$1`, or the first file of the zip archive `$1`, as `$2`. It stops at `$3` bytes, or sooner if etcd
# needs the room on that disk. It needs `shares_disk_with_etcd`.
directory=${2%/*}
room_mb=$(df -m --output=avail -- "$directory" | awk 'NR == 2 { print $1 - 128 }')
if shares_disk_with_etcd "$directory"; then room_mb=$((room_mb / 2)); fi
limit=$((room_mb * 1048576))
[ "$limit" -le "$3" ] || limit=$3
[ "$limit" -gt 0 ] || { echo "there is no room in $directory" >&2; exit 1; }
umask 077
# gzip ends with 2 if the archive has further files, as that of RKE does.
{ gzip --decompress --stdout < "$1" || [ $? = 2 ] || touch "$2.broken"; } | head -c "$limit" > "$2" || exit
size=$(stat -c %s -- "$2")
[ "$size" -lt "$limit" ] || { echo "it unpacks to more than $((limit / 1048576)) MiB, the limit in $directory" >&2; exit 1; }
# gzip misreads the length of a file above 4 GiB in a zip archive. A snapshot has its own checksum, which decides.
[ ! -e "$2.broken" ] || [ $((size % 512)) = 32 ] || exit
[ "$(od -An -j16 -N4 -tx1 -- "$2" 2> /dev/null | tr -d ' ')" = edda0ced ] ||
  { echo 'it does not begin with a snapshot, but perhaps with a folder or a tar archive' >&2; exit 1; }
