# shellcheck shell=sh
# Makes `$2` a link to `$1`. A package may have made it an empty directory.
set -e
if [ ! -L "$2" ] && [ -d "$2" ]; then rmdir -- "$2"; fi
mkdir -p -- "${2%/*}"
ln -sfT -- "$1" "$2"
