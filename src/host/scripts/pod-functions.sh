# shellcheck shell=sh
# Defines the functions that the scripts about etcd's static pod share. It follows own-pids.sh.

# Prints the IDs of the node's own etcd processes that are not proxies.
etcd_pids() {
  for pid in $(own_pids etcd); do grep -qsaP "$PROXY_COMMAND" "/proc/$pid/cmdline" || echo "$pid"; done
}

# Prints the paths of the pod's logs, the oldest first, or else the path of the saved log. That counts only if the manifest
# has not moved since the stop that saved it, because etcd may have run again.
log_files() {
  # shellcheck disable=SC2086 # POD_LOGS is a pattern.
  ls -trL $POD_LOGS 2>/dev/null && return
  saved=$(stat -c %Y "$SAVED_LOG" 2>/dev/null) && moved=$(stat -c %Z "$STOPPED_ETCD_MANIFEST" 2>/dev/null) &&
    [ "$moved" -le "$((saved + 60))" ] && echo "$SAVED_LOG"
}
