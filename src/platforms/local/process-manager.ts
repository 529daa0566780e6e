// A host of the platform `local` is a folder on this machine. Its `bin` comes first on the PATH of all commands for that host, and has
// these two programs, so that modules and playbooks manage its one etcd process in the same words as a unit of systemd.

/** Where the unit of a host lies in its folder. Only `ExecStart` without arguments and `EnvironmentFile` count. */
export const LOCAL_UNIT = 'units/etcd.service';

const SYSTEMCTL = String.raw`#!/usr/bin/env bash
here=$(dirname -- "$(dirname -- "$0")")
file=$here/${LOCAL_UNIT}
words=() properties= signal=TERM
for word; do
  case $word in
    --property=*) properties+=,$(cut -d= -f2 <<<"$word") ;;
    --signal=*) signal=$(cut -d= -f2 <<<"$word") ;;
    -*) ;;
    *) words+=("$word") ;;
  esac
done
set -- "${'$'}{words[@]}"
directive() { sed -n "s/^$1=//p" "$file"; }
# The number of a process that has ended may be another's by now.
pid() { read -r pid <"$here/pid" && grep -qzxF "MANAGED_IN=$here" "/proc/$pid/environ" && echo "$pid"; } 2>/dev/null
mark() { tr -d . </proc/uptime | sed 's/ .*/0000/' >"$here/$1"; }

start() {
  [ -z "$(pid)" ] || return 0
  mapfile -t variables < <(grep '^[A-Z_]*=' "$(directive EnvironmentFile)")
  mark started
  rm -f -- "$here/stopped"
  stamp='while IFS= read -r line; do printf "%(%b %d %T)T.000000 local etcd: %s\n" -1 "$line"; done'
  env -i TZ=UTC "MANAGED_IN=$here" "${'$'}{variables[@]}" "$(command -v setsid)" --fork bash --norc -c \
    'echo $$ >"$MANAGED_IN/pid"; exec "$0" > >(eval "$1" >>"$MANAGED_IN/log") 2>&1' "$(directive ExecStart)" "$stamp" </dev/null >/dev/null 2>&1
  for _ in {1..100}; do grep -qsx etcd "/proc/$(pid)/comm" && return 0; sleep 0.05; done
  echo "etcd does not start: see $here/log" >&2
  return 1
}

stop() {
  mark stopped
  for signal in TERM KILL; do
    [ -z "$(pid)" ] || kill "-$signal" "$(pid)"
    for _ in {1..200}; do [ -n "$(pid)" ] || return 0; sleep 0.05; done
  done
  return 1
}

state() {
  if [ -n "$(pid)" ]; then echo active; elif [ -e "$here/started" ] && [ ! -e "$here/stopped" ]; then echo failed; else echo inactive; fi
}

show() {
  echo "UnitPath=$here/units"
  $known || { printf '%s\n' LoadState=not-found ActiveState=inactive SubState=dead MainPID=0; return; }
  main=$(pid) started=$(cat "$here/started" 2>/dev/null)
  printf '%s\n' Id=etcd.service LoadState=loaded Type=simple "FragmentPath=$file" "ActiveState=$(state)" "MainPID=$((main))" \
    "SubState=$([ -n "$main" ] && echo running || echo dead)" "UnitFileState=$([ -e "$here/enabled" ] && echo enabled || echo disabled)" \
    "InvocationID=$started" "ActiveEnterTimestampMonotonic=$((started))" "InactiveExitTimestampMonotonic=$((started))" \
    "ExecStart={ path=$(directive ExecStart) ; argv[]=$(directive ExecStart) ; ignore_errors=no }" \
    "EnvironmentFiles=$(directive EnvironmentFile) (ignore_errors=no)"
}

known=false
case $2 in etcd | etcd.service) [ ! -e "$file" ] || known=true ;; esac
case $1,$known in
  show,*) show | grep -E "^($(tr , '|' <<<"${'$'}{properties:-.*}"))=" || true ;;
  daemon-reload,*) ;;
  is-active,false) echo inactive; exit 3 ;;
  *,false) echo "$here has no unit $2" >&2; exit 5 ;;
  start,* | stop,*) "$1" ;;
  restart,*) stop && start ;;
  kill,*) kill "-$signal" "$(pid)" ;;
  enable,*) : >"$here/enabled" ;;
  disable,*) rm -f -- "$here/enabled" ;;
  cat,*) cat -- "$file" "$(directive EnvironmentFile)" ;;
  is-active,* | status,*) state; [ -n "$(pid)" ] || exit 3 ;;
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

/** The texts of the programs in a host's `bin`, by name. */
export const processManager = { systemctl: SYSTEMCTL, journalctl: JOURNALCTL } as const;
