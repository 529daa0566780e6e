# shellcheck shell=sh
# Defines `is_mounted_from POINT PATH`, which succeeds if a file system is mounted at the point, or between it and the
# path below it. An unused entry of fstab, such as cloud-init's for /mnt, says nothing about storage at /mnt/nas.
is_mounted_from() {
  mountpoint -q -- "$1" && return
  while [ "${#2}" -gt "${#1}" ]; do
    mountpoint -q -- "$2" && return
    set -- "$1" "${2%/*}"
  done
  return 1
}
