# shellcheck shell=sh
# Creates a private directory below `$1`, for a snapshot of `$2` bytes, and prints its path. It first removes those that a
# killed quorate left behind more than three hours ago. It needs `check_room`.
find "$1/" -mindepth 1 -maxdepth 1 -type d -name 'quorate-snapshot.??????' -user "$(id -u)" -mmin +180 -exec rm -rf -- {} + &&
  check_room "$1" "$2" && mktemp -d "$1/quorate-snapshot.XXXXXX"
