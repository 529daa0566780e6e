# shellcheck shell=sh
# A read-only script that checks a running member's data directory `$1` and write-ahead log `$2` for leftovers that
# break etcd 3.6. The other arguments are the IDs of the current members. It prints these lines:
# - `snapshot NAME`: the newest snapshot of the v2 store, followed by `v2-keys` if it contains client keys.
# - `v2-write BYTES`: the end of the raft indexes, as varints, of the v2 requests for such keys in the log.
# - `removed ID`: the database lists this member as removed.
#
# The bytes are split into words on purpose.
# shellcheck disable=SC2005,SC2015,SC2046

data=$1 wal=$2
shift 2
export LC_ALL=C
[ -r "$data/member/snap/db" ] && [ -r "$wal" ] || { echo "cannot read $data or $wal" >&2; exit 1; }
echo x | grep -qP x || exit 1
newest=
for file in "$data"/member/snap/*.snap; do [ -f "$file" ] && newest=$file; done
if [ -n "$newest" ]; then
  echo "snapshot $(basename "$newest")"
  grep -qaF '"Path":"/1/' "$newest" && echo v2-keys
fi
n='[\x80-\xff]{0,9}[\x01-\x7f]'
request="\\x22$n\\x08$n\\x12(?:\\x03PUT|\\x04POST|\\x06DELETE|\\x04QGET)\\x1a$n/1/"
echo v2-write $(cat "$wal"/*.wal | tr -s '\000' | grep -azoP "\\x18\\K$n(?=$request)" | tail -c 12 | od -An -v -tu1)
for id; do grep -qaF "$id"removed "$data/member/snap/db" && echo "removed $id"; done
exit 0
