# shellcheck shell=sh
# Defines `list_unmounted PATH`, which prints the file systems that should hold the path but are not mounted. Each mount
# point follows a newline. It needs `SHARED_STORAGE`.
list_unmounted() {
  command -v mountpoint > /dev/null || return 0
  # shellcheck disable=SC2013
  for point in "$SHARED_STORAGE" $(awk '$1 !~ /^#/ && $2 ~ /^\/./ { print $2 }' /etc/fstab 2> /dev/null); do
    case $1 in "${point%/}"/*) mountpoint -q "$point" || printf "\n%s" "$point" ;; esac
  done
}
