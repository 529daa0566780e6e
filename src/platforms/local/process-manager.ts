// A host of the platform `local` is a folder on this machine. Its `bin` comes first on the PATH and holds stand-ins for
// systemctl and journalctl, so that modules and playbooks manage its etcd process like a systemd unit.

/**
 * The path of the unit file within a host's folder. Only `EnvironmentFile` and an `ExecStart` without arguments are
 * supported.
 */
export const LOCAL_UNIT = 'units/etcd.service';

const SYSTEMCTL = `#!/usr/bin/env bash
here=\${0%/bin/*}
file=$here/${LOCAL_UNIT}
words=() properties= signal=TERM now=false
for word; do
  case $word in
    --property=*) properties+=,\${word#*=} ;;
    --signal=*) signal=\${word#*=} ;;
    --now) now=true ;;
    -*) ;;
    *) words+=("$word") ;;
  esac
done
set -- "\${words[@]}"

known=false
case $2 in etcd | etcd.service) [ ! -e "$file" ] || known=true ;; esac
$known && while IFS== read -r name value; do
  case $name in ExecStart) program=$value ;; EnvironmentFile) settings=$value ;; esac
done <"$file"

# Sets pid. The number of a process that has ended may be another's by now.
runs() { read -r pid <"$here/pid" && grep -qzxF "MANAGED_IN=$here" "/proc/$pid/environ" || { pid=0; false; }; } 2>/dev/null
# In microseconds since the boot.
mark() { read -r seconds _ </proc/uptime && echo "\${seconds/./}0000" >"$here/$1"; }

start() {
  runs && return
  mapfile -t variables < <(grep '^[A-Z_]*=' "$settings")
  mark started
  rm -f -- "$here/stopped"
  stamp='while IFS= read -r line; do printf "%(%b %d %T)T.000000 local etcd: %s\\n" -1 "$line"; done'
  launch='echo $$ >"$MANAGED_IN/pid"; exec "$0" > >(eval "$1" >>"$MANAGED_IN/log") 2>&1'
  setsid --fork env -i TZ=UTC "MANAGED_IN=$here" "\${variables[@]}" "$BASH" --norc -c "$launch" "$program" "$stamp" </dev/null &>/dev/null
  for _ in {1..100}; do runs && grep -qsx etcd "/proc/$pid/comm" && return; sleep 0.05; done
  echo "etcd does not start: see $here/log" >&2
  return 1
}

stop() {
  mark stopped
  for signal in TERM KILL; do
    runs && kill "-$signal" "$pid"
    for _ in {1..200}; do runs || return 0; sleep 0.05; done
  done
  return 1
}

look() {
  state=inactive sub=dead enabled=disabled started=0
  [ -e "$here/started" ] && read -r started <"$here/started" && [ ! -e "$here/stopped" ] && state=failed
  [ -e "$here/enabled" ] && enabled=enabled
  runs && state=active sub=running
}

show() {
  lines=(LoadState=not-found ActiveState=inactive SubState=dead MainPID=0)
  if $known; then
    look
    lines=(Id=etcd.service LoadState=loaded Type=simple "FragmentPath=$file" "ActiveState=$state" "SubState=$sub" "MainPID=$pid"
      "UnitFileState=$enabled" "InvocationID=$started" {ActiveEnter,InactiveExit}"TimestampMonotonic=$started"
      "ExecStart={ path=$program ; argv[]=$program ; ignore_errors=no }" "EnvironmentFiles=$settings (ignore_errors=no)")
  fi
  for line in "UnitPath=\${file%/*}" "\${lines[@]}"; do
    if [[ -z $properties || $properties, == *",\${line%%=*},"* ]]; then echo "$line"; fi
  done
}

case $1,$known in
  show,*) show ;;
  daemon-reload,* | reset-failed,true) ;;
  is-active,false) echo inactive; exit 3 ;;
  *,false) echo "$here has no unit $2" >&2; exit 5 ;;
  start,* | stop,*) "$1" ;;
  restart,*) stop && start ;;
  kill,*) runs && kill "-$signal" "$pid" ;;
  enable,*) : >"$here/enabled" && if $now; then start; fi ;;
  disable,*) rm -f -- "$here/enabled" && if $now; then stop; fi ;;
  cat,*) cat -- "$file" "$settings" ;;
  is-active,* | status,*) look; echo "$state"; [ "$state" = active ] || exit 3 ;;
  *) echo "the platform local has no systemctl $1" >&2; exit 1 ;;
esac
`;

const JOURNALCTL = `#!/usr/bin/env bash
log=$(dirname -- "$(dirname -- "$0")")/log
lines=+1 from=1 order=cat
for word; do
  case $word in
    --lines=*) lines=$(cut -d= -f2 <<<"$word") ;;
    --output=cat) from=6 ;;
    --reverse) order=tac ;;
  esac
done
[ ! -e "$log" ] || tail -n "$lines" -- "$log" | cut -d ' ' -f "$from-" | "$order"
`;

/** The scripts to install in a host's `bin`, keyed by program name. */
export const processManager = { systemctl: SYSTEMCTL, journalctl: JOURNALCTL } as const;
