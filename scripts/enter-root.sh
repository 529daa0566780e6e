#!/bin/sh
# Runs a command with a folder as its root and an empty environment: enter-root.sh ROOT COMMAND...
# The caller provides new namespaces for mounts and processes. A chroot would not do, because systemd-nspawn, which boots the
# hosts of the practice cluster, needs a root that is a mount point.
set -eu
root=$1
shift
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mkdir -m 1777 "$root/run/lock"
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
cd "$root"
pivot_root . mnt
umount --lazy /mnt
cd /
# As the first process of its namespace, this shell has to stay, and collect the processes that lose their parents.
env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@" &
wait $!
