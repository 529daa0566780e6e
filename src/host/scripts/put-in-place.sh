# shellcheck shell=sh disable=SC2174
# Moves the contents of the data directory `$1` and of the log directory `$4` to `<directory>.aside/$3`, and the
# restored data from `$1/$2` into their place, with the owner of `$1`. If this is interrupted, the member has no log,
# and the next run restores it again. coreutils before 8.24 have no `sync -f`.
set -e
flush() { sync -f "$1" 2>/dev/null || sync; }
contents() { directory=$1 kept=$2; shift 2; find -H "$directory" -mindepth 1 -maxdepth 1 ! -name "$kept" ! -name lost+found "$@"; }
aside() {
  [ -d "$1" ] && [ -n "$(contents "$1" "$2")" ] || return 0
  mkdir -p -m 0700 -- "$1.aside/$3"
  contents "$1" "$2" -exec mv -t "$1.aside/$3" -- {} +
}
chown -R --reference="$1" -- "$1/$2"
flush "$1/$2"
case $4 in '' | "$1"/*) ;; *) aside "$4" "$2" "$3" ;; esac
aside "$1" "$2" "$3"
[ -z "$4" ] || mv -T -- "$1/$2/member/wal" "$1/$2/wal"
mv -T -- "$1/$2/member" "$1/member"
if [ -n "$4" ]; then
  mkdir -p -m 0700 -- "$4"
  chown --reference="$1" -- "$4"
  mv -t "$4" -- "$1/$2/wal"/*.wal
  flush "$4"
fi
rm -rf -- "${1:?}/${2:?}"
chmod 0700 -- "$1"
flush "$1"
