# shellcheck shell=sh
# Defines `coming_restarts`, which prints a section for everything that may stop or restart this host or its etcd later:
# systemd's jobs, a shutdown that logind has scheduled or delays, the site's own timers, and the jobs of at. With the argument
# `processes`, it also prints the processes that commands have left behind. host/coming-restarts.ts parses the output, which
# ends with `== complete` if systemd has answered. If there is nothing to print, it starts no program but systemctl.
#
# Lists of units and the fields of /proc/PID/stat are split into words on purpose.
# shellcheck disable=SC2086

coming_section() {
  [ -z "$2" ] || { echo "== $1"; printf '%s\n' "$2" | sed 's/^/|/'; }
}

coming_timers() {
  set --
  for timer in /run/systemd/transient/*.timer /run/systemd/system/*.timer /etc/systemd/system/*.timer; do
    case $timer in *@.timer) ;; *) [ ! -e "$timer" ] || set -- "$@" "${timer##*/}" ;; esac
  done
  [ $# -gt 0 ] || return 0
  timers=$(TZ=UTC systemctl show --property=Id,Unit,SubState,ActiveEnterTimestampMonotonic \
    --property=NextElapseUSecMonotonic,NextElapseUSecRealtime -- timers.target "$@") || return
  coming_section timers "$timers"
  set --
  for line in $timers; do case $line in Unit=?*) set -- "$@" "${line#*=}"; esac; done
  [ $# = 0 ] || coming_section triggered "$(systemctl show --property=Id,ExecStart -- "$@")"
}

coming_by_systemd() {
  queued=$(systemctl list-jobs --no-legend --full) || return
  coming_section jobs "$queued"
  scheduled=/run/systemd/shutdown/scheduled
  [ ! -e $scheduled ] || coming_section "scheduled $(stat -c %Y $scheduled)" "$(cat $scheduled)"
  # While an inhibitor delays a shutdown, as the kubelet's does, systemd has no job for it yet.
  set -- /run/systemd/inhibit/*.ref
  [ ! -e "$1" ] || coming_section logind "$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 \
    org.freedesktop.login1.Manager PreparingForShutdown)"
  coming_timers
}

# A daemon has lost its parent too, but it belongs to a service of its own.
coming_processes() {
  own=$(sed -n 's/^0:://p; s/^.*:name=systemd://p' /proc/self/cgroup | head -n 1)
  cat /proc/[0-9]*/stat | awk '
    { pid = $1; if ($2 == "(systemd)") adopts[pid] = 1; sub(/.*\) /, ""); parent[pid] = $2; start[pid] = $20 }
    END { for (pid in parent) if (parent[pid] == 1 || parent[pid] in adopts) print pid, start[pid] }' |
    while read -r left start; do
      unit=
      while read -r line; do case $line in 0::* | *:name=systemd:*) unit=${unit:-${line##*/}}; esac; done <"/proc/$left/cgroup"
      case $unit in
        "${own##*/}" | session-*.scope | ssh.service | sshd.service) ;;
        *.service) [ -e "/run/systemd/transient/$unit" ] || continue ;;
        *) continue ;;
      esac
      coming_section "process $left $start" "$(tr '\0' ' ' <"/proc/$left/cmdline" | head -c 4000)"
    done
}

coming_restarts() {
  found=$(
    # Hosts that are folders share their machine, which no task may restart.
    [ -z "$QUORATE_FOLDER" ] || exit 0
    [ ! -d /run/systemd/system ] || coming_by_systemd || exit
    for job in /var/spool/cron/atjobs/* /var/spool/at/* /var/spool/atjobs/*; do
      [ ! -f "$job" ] || coming_section "at ${job##*/} $(stat -c %Y "$job")" "$(sed '1,/^}$/d' "$job" | head -c 4000)"
    done 2>/dev/null
    [ "$1" != processes ] || coming_processes 2>/dev/null
  ) || return
  if [ -n "$found" ]; then
    read -r uptime _ </proc/uptime
    printf '== clock %s %s\n|\n%s\n' "$(date +%s)" "$uptime" "$found"
  fi
  echo '== complete'
}
