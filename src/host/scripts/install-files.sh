# shellcheck shell=sh
# Usage: backup|no-backup (PATH SOURCE MODE OWNER)...
#
# Gives each PATH the contents of its SOURCE, where "-" is stdin. All files are prepared before the first is replaced, so
# that a full disk cannot separate a key from its certificate. With "backup", the old contents are kept as FILE.~N~.
#
# A file that exists keeps its ACL, its extended attributes and its links, and also its mode and owner if MODE and OWNER
# are empty. It is replaced by a rename, unless it has hard links or is a mount point: then it is overwritten. A new
# file gets the attributes of its SOURCE.
set -eu
backup=$1
shift

# Runs a function for each file, with the variables that describe it.
for_each_file() {
  action=$1
  shift
  while [ $# -ge 4 ]; do
    file=$(readlink -m -- "$1") source=$2 mode=$3 owner=$4
    part=${file%/*}/.${file##*/}.quorate-$$
    "$action"
    shift 4
  done
}

set_access() {
  [ -z "$owner" ] || [ "$(stat -c %U:%G -- "$1")" = "$owner" ] || chown -- "$owner" "$1"
  [ -z "$mode" ] || chmod -- "$mode" "$1"
}

prepare() {
  # Everybody may enter a new directory, because etcd may run as another user.
  (umask 022 && mkdir -p -- "${file%/*}")
  (umask 077 && set -C && cat -- "$source" > "$part")
  if [ -e "$file" ]; then
    cp --attributes-only --preserve=all -- "$file" "$part"
    touch -- "$part"
    [ "$backup" != backup ] || cp --preserve=all --force --backup=numbered -- "$file" "$file"
  elif [ "$source" != - ]; then
    cp --attributes-only --preserve=all -- "$source" "$part"
  fi
  set_access "$part"
  sync "$part" 2> /dev/null || sync
}

replace() {
  if [ ! -e "$file" ]; then
    mv -fT -- "$part" "$file"
  elif [ "$(stat -c %h -- "$file")" -gt 1 ] || ! mv -fT -- "$part" "$file" 2> /dev/null; then
    cat -- "$part" > "$file"
    set_access "$file"
  fi
}

# The directory is flushed too, so that a crash does not bring back only one file of a pair.
flush() { sync "$file" "${file%/*}/" 2> /dev/null || sync; }

clean_up() { rm -f -- "$part"; }

trap 'for_each_file clean_up "$@"' EXIT
for_each_file prepare "$@"
for_each_file replace "$@"
for_each_file flush "$@"
