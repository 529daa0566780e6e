# shellcheck shell=bash
# Makes the snapshot `$2` by copying the idle database `$1` and appending its SHA-256, as etcd does. Fails if the
# database changes meanwhile.
cp -- "$1" "$2" && sum=$(sha256sum < "$2") && [ "$sum" = "$(sha256sum < "$1")" ] || exit
printf %b "$(printf %s "${sum%% *}" | sed 's/../\\x&/g')" >> "$2"
