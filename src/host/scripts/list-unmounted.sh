# shellcheck shell=sh
# Defines `list_unmounted PATH`, which prints the file systems that should hold the path but are not mounted. Each mount
# point follows a newline. It needs `SHARED_STORAGE` and `is_mounted_from`.
list_unmounted() {
  command -v mountpoint > /dev/null || return 0
  {
    echo "$SHARED_STORAGE"
    awk '$1 !~ /^#/ && $2 ~ /^\/./ { gsub(/\\040/, " ", $2); print $2 }' /etc/fstab 2> /dev/null
  } | while IFS= read -r point; do
    case $1 in "${point%/}"/*) is_mounted_from "${point%/}" "$1" || printf "\n%s" "$point" ;; esac
  done
}
