# shellcheck shell=sh
# Prints the properties in which members are compared with each other, and with their own past.
#
# This is a part of the examination, whose other parts set and read the variables. Lists are split into words.
# shellcheck disable=SC2086,SC2154

# Values of variables may be secret.
section drop-ins
for path in $changed; do
  printf '%s=%s\n' "$path" "$(grep -E '^ *[A-Za-z]+=' -- "$path" | sed -E 's/^( *(Environment="?[^=]*|Exec[A-Za-z]*))=.*/\1/; s/="([^"]*)$/=\1/' | uniq | tr '\n' ' ' | cut -c 1-200)"
done 2>/dev/null
section files
stat -L -c '%n=owner %U, mode %a' -- "$data" "$data/member/snap/db" "$wal" "$@" 2>/dev/null
for path; do [ ! -L "$path" ] || printf '%s=a link to %s\n' "$path" "$(readlink -m -- "$path")"; done
# The process may have other limits than its unit. The address of a proxy can hold a password.
[ "${pid:-0}" = 0 ] || {
  awk '/^Max (open files|file size|address space)/ { print "limit:" $2 " " $3 "=" $4 }' "/proc/$pid/limits"
  tr '\0' '\n' <"/proc/$pid/environ" | sed -nE 's,(=|//)[^/]*@,\1,; s/^((https?|no|all)_proxy|GO(MAXPROCS|GC|MEMLIMIT|DEBUG))=/variable:&/Ip'
} 2>/dev/null
section newest-files
runtimes=$(for name in kubelet containerd containerd-shim-runc-v2 runc crun; do command -v "$name"; done | grep -v '^/usr/local/')
timeout 1 find /etc /var/spool/cron /usr/local/bin /usr/local/sbin /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env $runtimes -xdev -name '.*' -prune -o -type f -mtime -30 -printf '%T@ %p\n' 2>/dev/null | sort -rn | head -n 5
section mounts; awk '$2 !~ /^\/(proc|sys|dev|run|var\/lib)\// && n++ < 200 { print $2 }' /proc/mounts 2>/dev/null
