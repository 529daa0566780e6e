# shellcheck shell=sh
# Prints NAME=VALUE lines about everything on a host that the next start of etcd depends on. The arguments are the ID
# of the running process or 0, its user and group, its program, its data directory and the directory of its log.
# Further ones are read:PATH for a file that etcd opens, and settings:PATH for one that its platform reads.
# etcd/model/restart/facts.ts parses the output. It follows lost-files.sh.
#
# Lists of paths are split at newlines on purpose, and every shell that hosts have knows -ef, -O and ulimit -c.
# shellcheck disable=SC2013,SC2015,SC2016,SC2086,SC3013,SC3045,SC3067

LC_ALL=C; export LC_ALL
pid=$1 user=$2 group=$3 program=$4 data=$5 wal=$6
shift 6
db=$data/member/snap/db
# Another user would take a file that is hidden from it for a missing one.
[ -O / ] || [ -n "$QUORATE_FOLDER" ] || exit 0

case $program in /*)
  if [ ! -e "$program" ]; then echo "missing=$program"
  elif [ ! -x "$program" ]; then
    findmnt -rn -o TARGET,OPTIONS -T "$program" 2>/dev/null | tail -n 1 | sed -n 's/^\([^ ]*\) .*noexec.*/noexec=\1/p' | grep . ||
      echo "unexecutable=$program"
  elif [ "$program" -ef "/proc/$pid/exe" ]; then :
  elif [ "$(head -c 2 -- "$program" | tr -d '\0')" = '#!' ]; then echo program=script
  else
    echo program=other
    # The first three statuses mean that the system cannot load it, and the others are SIGILL, SIGBUS and SIGSEGV.
    (ulimit -c 0; timeout 3 "$program" --version; exit) </dev/null >/dev/null 2>&1
    case $? in 2 | 126 | 127 | 132 | 135 | 139) echo "crashing=$program"; esac
  fi
esac

started='' opened=''
if [ -d "/proc/$pid" ]; then
  opened=$(open_files)
  # etcd replaces and deletes these files itself, and closes them a moment later.
  [ -z "$(printf '%s\n' "$opened" | lost_files)" ] || { sleep 0.5; open_files | lost_files; }
  while read -r line; do case $line in 0::* | *:name=systemd:*) echo "cgroup=$line"; esac; done <"/proc/$pid/cgroup"
  while read -r field value _; do
    case $field in PPid:) shim=/proc/$value ;; RssAnon:) echo "memory-kib=$value" ;; State:) echo "state=$value" ;; esac
  done <"/proc/$pid/status"
  # The shim of a container calls the runtime that its bundle names, both to stop that container and to start the next.
  case $(readlink "$shim/exe") in */containerd-shim-runc-*)
    if runtime=$(cat "$shim/cwd/runtime") && path=$(tr '\0' '\n' <"$shim/environ" | grep '^PATH='); then
      : "${runtime:=runc}"
      timeout 3 env "$path" "$runtime" --version </dev/null >/dev/null
      case $? in 126 | 127) echo "missing-runtime=$runtime"; esac
    fi
  esac
  count() { echo "open-files=$#"; }
  count "/proc/$pid/fd"/*
  while read -r _ first second limit _; do [ "$first $second" != 'open files' ] || echo "open-limit=$limit"; done <"/proc/$pid/limits"
  started=$(awk -v now="$(date +%s.%N)" 'NR == 1 { up = $1 } NR == 2 { printf "%.2f", now - up + $22 / 100 + 0.05 }' /proc/uptime "/proc/$pid/stat")
fi 2>/dev/null

# Prints the other processes that hold a lock of the given kinds on a file.
lock_holders() {
  label=$1 file=$2 kinds=$3
  for holder in $(awk -v kinds="$kinds" -v inode="$(stat -L -c %i -- "$file")" '$2 ~ kinds && $6 ~ ":" inode "$" { print $5 }' /proc/locks); do
    # The kernel names no process for a lock that belongs to an open file.
    [ "$holder" != -1 ] || holder=$(find /proc/[0-9]*/fd -lname "*/${file##*/}" | while IFS=/ read -r _ _ process _ number; do
      [ "/proc/$process/fd/$number" -ef "$file" ] && grep -q '^lock:' "/proc/$process/fdinfo/$number" && echo "$process" && break
    done)
    [ -n "$holder" ] && [ "$holder" != "$pid" ] && read -r name <"/proc/$holder/comm" || continue
    # The member itself may have started since its process was looked for.
    [ "$name" != etcd ] || [ -n "$opened" ] || continue
    for open in "/proc/$holder/fd"/*; do [ ! "$open" -ef "$file" ] || echo "$label=$holder $name"; done
  done
}
# etcd locks the database first, and then its log. Once it has the log open, nothing else holds these locks.
case $opened in *.wal*) ;; *)
  lock_holders lock-holder "$db" FLOCK
  for segment in "$wal"/*.wal; do :; done
  [ ! -e "$segment" ] || lock_holders log-lock-holder "$segment" 'POSIX|OFDLCK'
esac 2>/dev/null

readable='' watched=''
for word; do
  path=${word#*:}
  case $word in read:*) if [ -s "$path" ]; then readable="$readable$path
"; elif [ -e "$path" ]; then echo "empty=$path"; else echo "missing=$path"; fi; esac
  if [ -e "$path" ]; then watched="$watched$path
"; else echo "absent=$path"; fi
done
set -- "$data" "$data/member" "$data/member/snap" "$db" "$wal" "$wal"/*.wal
set -f; IFS='
'
[ -z "$started" ] || [ -z "$watched" ] || find -L $watched -maxdepth 0 -newerct "@$started" -printf 'changed=%p\n'
[ -z "$readable" ] || for path in $(grep -lsE '^(-----BEGIN |Proc-Type: 4,)ENCRYPTED' -- $readable); do echo "encrypted=$path"; done
writable=
for path; do [ ! -e "$path" ] || { [ -w "$path" ] && writable="$writable$path
"; } || echo "frozen=$path"; done
if [ -n "$user" ] && [ "$user" != root ] && [ -O / ]; then
  if uid=$(id -u -- "$user" 2>/dev/null); then
    # chroot changes the user on every system; setpriv is missing or too old on some.
    chroot --userspec="$uid:${group:-$(id -g -- "$user")}" --groups="$(id -G -- "$user" | tr ' ' ,)" / sh -c '
      for path; do
        case $path in -?) right=$path; continue; esac
        test "$right" "$path" && continue
        echo "denied$right=$path"
        # Of the directories above it, the user sees only the highest one that is closed.
        while path=$(dirname -- "$path") && [ ! -d "$path" ]; do :; done
        [ -x "$path" ] || echo "closed=$path"
      done' sh -r $readable -w $writable || exit
  else case $user in *[!0-9]*) echo "unknown-user=$user"; esac; fi
fi
read -r anywhere </proc/sys/net/ipv4/ip_nonlocal_bind
[ "$anywhere" != 0 ] || ip -o -4 address 2>/dev/null | while IFS=' /' read -r _ _ _ address _; do echo "address=$address"; done
echo end=yes
