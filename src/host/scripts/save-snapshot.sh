# shellcheck shell=sh disable=SC2174
# Saves a snapshot as the file `$2` in the directory `$1`, by running the remaining arguments with a temporary name
# appended. `SNAPSHOT_BYTES` is its expected size, for which there must be room. It prints up to three lines: the sums,
# the final name if the snapshot is complete, and any file system that should hold it but is not mounted.
# This is a single job, so it finishes even if quorate is killed, and leaves a complete snapshot or nothing. Partial
# files of a crashed host are removed by its next snapshot, or by any snapshot after a day. If two snapshots in one
# second have the same name, the next of `$2-2` to `$2-9` is used. Before coreutils 8.24, `sync` flushes everything
# instead of one file. It needs `check_room`, `list_unmounted`, `on_exit` and `sums`.
directory=$1/; to=$1/$2; here=$(uname -n)
partial=$1/.$2.$here.$$.partial
shift 2
# The snapshot contains Kubernetes secrets.
umask 077
mkdir -p -m 0700 -- "$directory" || exit
for left in "$directory".etcd-*".$here".*.partial*; do
  maker=${left%.partial*}; maker=${maker##*.}
  [ ! -e "$left" ] || [ -d "/proc/$maker" ] || rm -f -- "$left"
done
find "$directory" -maxdepth 1 -name ".etcd-*.partial*" -mmin +1440 -exec rm -f -- {} +
check_room "$directory" "${SNAPSHOT_BYTES:-0}" || exit
# shellcheck disable=SC2016
on_exit 'rm -f -- "$partial" "$partial.part"'
"$@" "$partial" > /dev/null && measured=$(sums "$partial") || exit
printf "%s\n" "$measured"
# shellcheck disable=SC2086
set -- $measured
[ "$2" = "$3" ] && [ $(($1 % 512)) -eq 32 ] || exit 0
sync -- "$partial" || exit
name=$to; n=1; mv -n -T -- "$partial" "$to"
while [ -e "$partial" ]; do n=$((n + 1)); [ "$n" -lt 10 ] || exit 1; to=$name-$n; mv -n -T -- "$partial" "$to"; done
sync -- "$directory" || exit
printf %s "$to"
list_unmounted "$to"
