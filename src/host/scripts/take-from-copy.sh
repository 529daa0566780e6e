# shellcheck shell=sh
# Receives one file of an off-site copy from tar. It saves the snapshot, and prints each other file as a line
# `MODE NAME CONTENT`, of which the last two are in base64. It needs `check_room`.
if [ "$TAR_FILENAME" = snapshot ]; then
  check_room "${SNAPSHOT%/*}" "$TAR_SIZE" && cat > "$SNAPSHOT"
else
  printf '%s %s ' "$TAR_MODE" "$(printf %s "$TAR_FILENAME" | base64 -w 0)" && base64 -w 0 && echo
fi
