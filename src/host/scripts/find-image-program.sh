# shellcheck shell=sh
# Prints the path at which the host can run the program `$1` of the image `$2`. The path leads into the unpacked layer
# that has the program, so it stays valid when the container ends.
# 
# The layers are those of the running process `$3`, but only if it has the host's directory `$5` mounted at `$4`, which
# proves that it is the member and not some other pod. Otherwise containerd is asked for them. It reports them only for
# a mounted image, so the image is mounted for a moment, in a mount namespace of its own.
#
# The layers are split into words, and every shell that hosts have knows -ef.
# shellcheck disable=SC2013,SC2016,SC3013

name=$1 image=$2 pid=$3
in_layers() {
  for layer in $(grep -oE 'lowerdir=[^, ]+|^mount -t bind [^ ]+' | sed 's/^[^/]*//' | tr : ' '); do
    case $layer in /*) [ -f "$layer/usr/local/bin/$name" ] && [ -x "$layer/usr/local/bin/$name" ] && echo "$layer/usr/local/bin/$name" && return ;; esac
  done
  return 1
}
if [ "/proc/$pid/root$4" -ef "$5" ]; then
  awk '$5 == "/"' "/proc/$pid/mountinfo" | in_layers && exit 0
  running=/proc/$pid/root/usr/local/bin/$name
fi
if [ -n "$image" ] && command -v ctr >/dev/null && place=$(mktemp -d); then
  unshare --mount sh -c 'ctr -n k8s.io images mount "$1" "$2" >/dev/null && ctr -n k8s.io snapshots mounts "$2" "$2"
    ctr -n k8s.io images unmount --rm "$2" >/dev/null' sh "$image" "$place" | in_layers
  found=$?
  rmdir "$place"
  [ "$found" -ne 0 ] || exit 0
fi
[ -x "$running" ] && echo "$running"
