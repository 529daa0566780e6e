# shellcheck shell=sh
# Prints what other programs have logged about etcd in the last $1 seconds, the units that have failed in that time with
# their last errors, and the names of those among the files $2, $3 and so on that mention etcd or what runs it.

LC_ALL=C TZ=UTC; export LC_ALL TZ
since=-$1s
shift
section() { printf '== %s %s\n' "$1" "$2"; awk '{ print "|" substr($0, 1, 500) }'; }
journal() { timeout 1.5 journalctl --since="$since" --no-pager --output=short-precise "$@"; }
# The examination has read the logs of most of these, and the lines of the others repeat users' commands.
left_out='(kubelet|containerd|kube-apiserver|sshd[a-z-]*|sudo|su|audit[a-z]*|ansible[^[]*|quorate)'
{
  for path; do
    [ ! -f "$path" ] || timeout 1 grep -lIiE '^[^#]*(etcd|kubelet|containerd|23(79|80)([^0-9]|$))' -- "$path"
  done | section files ''
  journal _PID=1 --lines=5000 | awk '
    { unit = $6 == "Unit" ? $7 : $6; sub(/:$/, "", unit) }
    unit !~ /[.](service|mount)$/ || unit ~ /^'"$left_out"'[.]service$/ { next }
    /Failed with result|entered failed state/ { failed[unit] = NR }
    /Deactivated successfully|Succeeded/ { delete failed[unit] }
    END { for (unit in failed) print failed[unit], unit }' | sort -rn | head -n 4 | while read -r _ unit; do
      # A unit that has recovered has run for longer than one in a crash loop.
      [ "$(systemctl show --property=ActiveState -- "$unit")" != ActiveState=active ] ||
        journal _PID=1 --since=-15s | grep -F "$unit: Failed" >/dev/null || continue
      journal --unit="$unit" --lines=30 | section failed "$unit"
    done
  # The processes of etcd's own unit may have any name.
  { journal --unit=etcd --lines=3000; echo others; journal --lines=10000; } | awk '
    !isOther { isOfEtcd[$5] = 1; isOther = $0 == "others"; next }
    /^-- / || $5 in isOfEtcd || $5 ~ /^('"$left_out"'|etcd|systemd)(\[[0-9]+\])?:$/ { next }
    # The name of the host may contain "etcd".
    { $4 = "host" } tolower($0) ~ /etcd|:23(79|80)([^0-9]|$)|member +[0-9a-f]+ (added|removed|updated)/' |
    tail -n 100 | section mentions ''
} 2>/dev/null
