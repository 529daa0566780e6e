# shellcheck shell=bash
# Makes the snapshot `$2` by copying the idle database `$1` and appending its SHA-256, as etcd does. Fails if the
# database changes meanwhile.
cp -- "$1" "$2" && sum=$(sha256sum < "$2") && source_sum=$(sha256sum < "$1") || exit
if [ "$sum" != "$source_sum" ]; then
  echo "$1 changed while it was copied, because etcd still writes to it; try again" >&2
  exit 1
fi
printf %b "$(printf %s "${sum%% *}" | sed 's/../\\x&/g')" >> "$2"
