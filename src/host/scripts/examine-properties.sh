# shellcheck shell=sh
# Prints the properties in which members are compared with each other, and with their own past.
#
# This is a part of the examination, whose other parts set and read the variables. Lists are split into words.
# shellcheck disable=SC2086,SC2154

# Values of variables may be secret.
section drop-ins
[ -z "$changed" ] || awk '
  function show() { if (path != "") print path "=" substr(text, 1, 200) }
  FNR == 1 { show(); path = FILENAME; text = last = "" }
  /^ *[A-Za-z]+=/ {
    if (match($0, /^ *(Environment="?[^=]*|Exec[A-Za-z]*)=/)) $0 = substr($0, 1, RLENGTH - 1)
    if (match($0, /="[^"]*$/)) $0 = substr($0, 1, RSTART) substr($0, RSTART + 2)
    if ($0 != last) text = text $0 " "
    last = $0
  }
  END { show() }' $changed 2>/dev/null
section files
stat -L -c '%n=owner %U, mode %a' -- "$data" "$data/member/snap/db" "$wal" "$@" 2>/dev/null
for path; do [ ! -L "$path" ] || printf '%s=a link to %s\n' "$path" "$(readlink -m -- "$path")"; done
# The process may have other limits than its unit. The address of a proxy can hold a password.
[ "${pid:-0}" = 0 ] || {
  while read -r _ first second limit _; do
    case "$first $second" in 'open files' | 'file size' | 'address space') echo "limit:$first $second=$limit"; esac
  done <"/proc/$pid/limits"
  tr '\0' '\n' <"/proc/$pid/environ" | sed -nE 's,(=|//)[^/]*@,\1,; s/^((https?|no|all)_proxy|GO(MAXPROCS|GC|MEMLIMIT|DEBUG))=/variable:&/Ip'
} 2>/dev/null
section newest-files
runtimes=$(for name in kubelet containerd containerd-shim-runc-v2 runc crun; do command -v "$name"; done)
timeout 1 find /etc /var/spool/cron /usr/local/bin /usr/local/sbin /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env $runtimes -xdev -name '.*' -prune -o -type f -mtime -30 -printf '%T@ %p\n' 2>/dev/null |
  sort -u -k 1,1rn -k 2 | head -n 5
section mounts; awk '$2 !~ /^\/(proc|sys|dev|run|var\/lib)\// && n++ < 200 { print $2 }' /proc/mounts 2>/dev/null
