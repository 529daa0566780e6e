# shellcheck shell=sh
# Renames `$1.partial` to `$1`, and an existing `$1` to `$1.previous`, with its marker. If this is interrupted, a copy
# without a marker is never restored.
set -e
sync -f "$1.partial" 2>/dev/null || sync
if [ -e "$1" ]; then
  rm -rf -- "$1.previous" "$1.previous.marker.json"
  [ ! -e "$1.marker.json" ] || mv -T -- "$1.marker.json" "$1.previous.marker.json"
  mv -T -- "$1" "$1.previous"
fi
mv -T -- "$1.partial" "$1"
