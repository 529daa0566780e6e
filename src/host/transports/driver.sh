# shellcheck shell=sh
# The program that answers at the far end of a channel: POSIX sh with coreutils, nothing else. It reads one request a line
# and answers each before it reads the next.
#
#   run ID SIZE COMMAND    SIZE bytes of input follow the line. COMMAND is shell text without a newline.
#   keep NAME 0 WORD       sets the variable NAME for later commands, and has no answer. The shell reads a request byte by byte,
#                          which for a long script takes longer than running it
#   settle ID              waits for the end of a job that another channel began; one that was not begun never will be
#   end ID                 ends the process group of a job: TERM, then KILL
#   earlier ID             of what earlier processes of this run left: ends their drivers and the jobs that only look; answers as a
#                          job would, on its stdout a line for each job that changes something: ID running, ID STATUS or ID vanished
#   sweep RUN              removes the records of another run that nobody is at any more, with its drivers; not while a job of it goes on.
#                          A resume that begins in this very moment finds its place gone, and says that it cannot record jobs there
#   bye                    removes the records and ends
#
#   = ID done STATUS OUT ERR   then stdout and stderr. OUT is the number of newlines in stdout, which follows as it is, with another newline;
#                          or it is -, and one line of base64 follows. ERR is the same for stderr
#   = ID never             it was not started, and never will be
#   = ID vanished          it was started, and neither it nor its end can be found
#   = ID ended             the answer to `end` and to `sweep`
#
# Before the first request it says "quorate-channel ready NAME RUN…": a name of the place of the records, and the other runs that have some there.
#
# A job's record is some files in /run/quorate/RUN/HOST (without root: below /tmp/quorate-UID, or /tmp/quorate-UID-RUN where another user has that): ID.pid (process, its start time, the boot), ID.out, ID.err, ID.status,
# and, as long as it runs, ID.input. A driver's own is PID.driver, so that one whose connection broke unnoticed can be kept from beginning what was sent before. The creation of ID.pid, exclusive through noclobber (set -C), decides whether a job is
# started: whoever writes it first has the say. Each job is run below a subshell that outlives the channel and records
# the status, because the shell of a broken connection dies. With the status it records how much the job wrote to each stream.
#
# Each process costs as much as a small command itself, so a job has only this subshell beside its own process, and the shell
# itself reads output that is short.
#
# Traps: dash refuses `set -m` without a terminal, so `setsid` (or `timeout`, where there is none) makes the process group; a command in the background of a
# non-interactive shell has SIGINT ignored, so nothing is put there; `$(…)` would wait for grandchildren, so output goes
# to files; dash's kill takes `--` only after `-s`; a failed redirection of a special builtin (`:`) ends the shell, so `true` stands there.
#
# `run`, `grace` (tenths of a second) and `patience` (seconds) are set by driver.ts, in a line before this text.
# Words are split on purpose: they come from /proc, and from lists of records. `lead` and `with_limit` are for the commands of driver.ts.
# shellcheck disable=SC2086,SC2154,SC2034,SC2015
# Whoever asked may be gone when the answer comes; what was asked before that is done all the same. Jobs have the default again.
IFS= read -r host || exit 0
trap : PIPE
umask=$(umask); umask 077; set -C
# The module that has set these variables must not count as loaded, or `module load` would not set them again.
case $(export -p) in *ETCDCTL_*)
  for variable in $(env | sed -nE 's/^((ETCDCTL_|LOADEDMODULES|_LMFILES_|_*MODULES_LM)[A-Za-z0-9_]*)=.*/\1/p'); do unset "$variable"; done
esac
LC_ALL=C; export LC_ALL
case :$PATH: in *:/usr/sbin:*) ;; *) PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; export PATH ;; esac
# The sudo of RHEL leaves out the folder in which installers such as kubespray put their programs.
case :$PATH: in *:/usr/local/bin:*) ;; *) PATH=$PATH:/usr/local/bin; export PATH ;; esac
nl='
'
home=$PWD
answered=; changes=; count=0; last=
for tool in base64 head mkdir rm sleep timeout wc; do
  command -v "$tool" > /dev/null || { echo "quorate-channel lacks $tool"; exit 1; }
done
# By their paths, because a job may have another PATH.
with_limit="$(command -v timeout) -k $patience"
lead=$(command -v setsid) || lead="$with_limit 0"
# A container has the boot_id of its host, so the start of its own first process goes with it.
read -r boot < /proc/sys/kernel/random/boot_id
if read -r stat 2>/dev/null < /proc/1/stat; then
  stat=${stat##*) }
  set -- $stat
  boot=$boot-${20}
fi
if [ -O /run ] && [ -w /run ]; then root=/run/quorate; else root=/tmp/quorate-$(id -u); fi
# Anybody may have taken that name in /tmp. Nobody knows that of the run before it is there; all channels of the run find it again.
own() { [ -d "$1" ] && [ -O "$1" ] && [ ! -L "$1" ]; }
if own "$root-$run" || { [ -d "$root" ] || mkdir "$root" 2>/dev/null; ! own "$root"; }; then root=$root-$run; fi
base=$root/$run/$host
mkdir -p "$base" && own "$root" && [ -O "$base" ] || {
  echo "quorate-channel refused $base"; exit 1
}
# Whoever makes the directory names it, so that one that was removed meanwhile is not taken for the same.
read -r stat < /proc/self/stat
stat=${stat##*) }
set -- $stat
since=${20}
echo "$boot/$$/$since" 2>/dev/null > "$base/.name"
tries=0
until [ -s "$base/.name" ] || [ "$tries" -gt 20 ]; do sleep 0.1; tries=$((tries + 1)); done
read -r name < "$base/.name" || {
  rm -f "$base/.name"; rmdir "$base" "$root/$run" 2>/dev/null
  echo "quorate-channel refused $base"; exit 1
}

alive() {
  read -r pid start booted 2>/dev/null < "$base/$1.pid" && [ "$booted" = "$boot" ] || return 1
  read -r stat 2>/dev/null < "/proc/$pid/stat" || return 1
  stat=${stat##*) }
  set -- $stat
  [ "${20}" = "$start" ]
}

# Sets `text` to what FILE of SIZE bytes holds, and `newlines`. False if it is long, if it must come in base64 (anything but lines of printable ASCII), or if there is
# more than SIZE: a job may open its output anew (/dev/stdout).
short() {
  text=; newlines=0
  case $2 in 0) [ ! -s "$1" ]; return ;; [1-9] | [1-9][0-9] | [1-9][0-9][0-9]) ;; *) return 1 ;; esac
  while [ "${#text}" -le "$2" ] && IFS= read -r line; do text=$text$line$nl; newlines=$((newlines + 1)); done < "$1"
  text=$text$line
  # ClusterShell takes a carriage return for the end of a line, and replaces what it cannot decode.
  case $text in *[!"$nl"' '-~]*) return 1 ;; esac
  [ "${#text}" = "$2" ]
}

encode() {
  [ -s "$1" ] && base64 -w 0 "$1"
  echo
}

await() {
  lost=0
  until [ -s "$base/$1.status" ] || [ "$lost" -gt 20 ]; do
    if alive "$1"; then lost=0; else lost=$((lost + 1)); fi
    sleep 0.1
  done
  if read -r status size rest 2>/dev/null < "$base/$1.status"; then
    if short "$base/$1.out" "$size" && out=$text && lines=$newlines && short "$base/$1.err" "$rest"; then
      printf '%s\n%s\n%s\n' "= $1 done $status $lines $newlines" "$out" "$text"
    else
      echo "= $1 done $status - -"
      encode "$base/$1.out"
      encode "$base/$1.err"
    fi
  else
    echo "= $1 vanished"
  fi
}

begin() {
  # Of an earlier process of this run, or claimed by a channel that had given this one up.
  if [ -e "$base/$id.pid" ]; then taken=1; else taken=0; fi
  in=/dev/null
  if [ "$size" -gt 0 ]; then
    in=$base/$id.input
    head -c "$size" > "$in"
    [ "$(wc -c < "$in")" -eq "$size" ] || { rm -f "$in"; exit 1; }
  fi
  if [ "$taken" = 1 ]; then
    [ "$size" -eq 0 ] || rm -f "$in"
    echo "= $id never"
    return
  fi
  (
    (
      read -r stat < /proc/self/stat
      pid=${stat%% *}; stat=${stat##*) }
      set -- $stat
      echo "$pid ${20} $boot" > "$base/$id.pid" || exit 125
      cd "$home" || true
      umask "$umask"
      eval "$command"
    ) < "$in" >&3 2>&4 3>&- 4>&-
    status=$?
    read -r _ out < /proc/self/fdinfo/3
    read -r _ err < /proc/self/fdinfo/4
    echo "$status $out $err" > "$base/$id.status"
    [ ! -e "$base/$id.input" ] || rm -f "$base/$id.input"
  ) < /dev/null > /dev/null 2>&1 3> "$base/$id.out" 4> "$base/$id.err"
  last=$id
  await "$id"
}

# Makes sure that a job that is not started yet never will be; true where that is so.
claim() {
  if true 2>/dev/null > "$base/$1.pid"; then
    echo never >| "$base/$1.pid"
  else
    read -r pid start 2>/dev/null < "$base/$1.pid" && [ "$pid" = never ]
  fi
}

end() {
  tries=0
  until [ -s "$base/$1.pid" ] || [ "$tries" -gt 20 ]; do sleep 0.1; tries=$((tries + 1)); done
  [ ! -s "$base/$1.status" ] && alive "$1" || return
  kill -s TERM -- "-$pid" 2>/dev/null || kill -TERM "$pid" 2>/dev/null
  tries=0
  while kill -s 0 -- "-$pid" 2>/dev/null && [ "$tries" -lt "$grace" ]; do sleep 0.1; tries=$((tries + 1)); done
  kill -s KILL -- "-$pid" 2>/dev/null
}

# Of jobs that a living driver of this process begins there are none yet: it is asked before anything else.
earlier() {
  for record in "$base"/*.driver; do
    pid=${record##*/}; pid=${pid%.driver}
    [ "$pid" != "$$" ] || continue
    if read -r start booted 2>/dev/null < "$record" && [ "$booted" = "$boot" ] && read -r stat 2>/dev/null < "/proc/$pid/stat"; then
      stat=${stat##*) }
      set -- $stat
      [ "${20}" != "$start" ] || kill -KILL "$pid"
    fi
    rm -f "$record"
  done
  for record in "$base"/*.pid; do
    job=${record##*/}; job=${job%.pid}
    [ -e "$record" ] || continue
    case $job in
      *.do-* | file-*) ;;
      *) [ -s "$base/$job.status" ] || ! alive "$job" || end "$job"; rm -f "$base/$job".*; continue ;;
    esac
    if read -r status _ 2>/dev/null < "$base/$job.status"; then echo "$job $status"
    elif alive "$job"; then echo "$job running"
    else echo "$job vanished"
    fi
  done
}

# Removes the records of answered jobs. The names of changes are kept, so that they are not taken for jobs that never began.
forget() {
  [ -z "$changes" ] || echo "$changes " >> "$base/.forgotten" || return
  [ -z "$answered" ] || rm -f $answered
  answered=; changes=; count=0
}

forgotten() {
  while IFS= read -r line; do
    case $line in *" $1 "*) return 0 ;; esac
  done < "$base/.forgotten"
  return 1
}

# Of a dead run's drivers those are older than this one. A younger one shows that the run is gone on with meanwhile.
sweep() {
  for base in "$root/$1"/*; do
    for record in "$base"/*.driver; do
      pid=${record##*/}; pid=${pid%.driver}
      read -r begun booted < "$record" && [ "$booted" = "$boot" ] && read -r stat < "/proc/$pid/stat" || continue
      stat=${stat##*) }
      set -- "$1" $stat
      [ "${21}" = "$begun" ] || continue
      [ "$begun" -le "$since" ] || return
      kill -KILL "$pid"
    done
    for record in "$base"/*.pid; do
      job=${record##*/}; job=${job%.pid}
      [ -s "$base/$job.status" ] || ! (alive "$job") || return
    done
  done
  rm -rf "${root:?}/${1:?}"
}

# Removes all records, unless a job goes on that a later run has to settle.
leave() {
  for record in "$base"/*.pid; do
    id=${record##*/}; id=${id%.pid}
    [ -s "$base/$id.status" ] || ! alive "$id" || return
  done
  rm -rf "$base"
  rmdir "$root/$run"
  case $root in *-"$run") rmdir "$root" ;; esac
}

echo "$since $boot" >| "$base/$$.driver"
others=
for folder in "$root"/*; do
  other=${folder##*/}
  case $other in "$run" | *[!A-Za-z0-9._-]*) ;; *) others="$others $other" ;; esac
done
echo "quorate-channel ready $name$others"
exec 2>/dev/null
while read -r verb id size command; do
  # That another request comes shows that the last answer has arrived, except for pipelined reads, which can be repeated.
  [ -z "$last" ] || answered="$answered $base/$last.pid $base/$last.out $base/$last.err $base/$last.status"
  case $last in *.do-*) changes="$changes $last" ;; esac
  count=$((count + 1)); last=
  [ "$count" -lt 32 ] || forget
  case $verb in
    run) begin ;;
    keep) eval "$id=$command" ;;
    settle) if ! claim "$id"; then await "$id"; elif forgotten "$id"; then echo "= $id vanished"; else echo "= $id never"; fi ;;
    earlier) echo "= $id done 0 - -"; earlier | base64 -w 0; echo; echo ;;
    end) if claim "$id"; then echo "= $id never"; else end "$id"; echo "= $id ended"; fi ;;
    sweep) (sweep "$id"); echo "= $id ended" ;;
    bye) leave; exit 0 ;;
  esac
done
forget
rm -f "$base/$$.driver"
