# shellcheck shell=sh
# Runs runc on a host of the practice cluster, whose control groups are read-only. containerd 2 can no longer be told to
# do without them, so a new container's requests for them get names that runc ignores.
previous=
for word; do
  [ "$previous" != --bundle ] || sed -i 's/"\(cgroupsPath\|resources\)":/"unused-\1":/g' "$word/config.json"
  previous=$word
done
exec /usr/local/bin/runc --rootless=true "$@"
