# shellcheck shell=sh
# Usage: FILE
#
# Prints the paths of the earlier versions of a file, the newest first: FILE.old, and numbered backups such as FILE.~1~.
target=$(readlink -m -- "$1")
for file in "$1.old" "$1".old.~*~ "$target".~*~; do
  [ ! -f "$file" ] || stat -c '%Z %n' -- "$file"
done | sort -rV | cut -d ' ' -f 2-
