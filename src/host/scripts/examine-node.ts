import { DESCRIBE_NAMED_PATHS } from './describe-named-paths.ts';
import { LIST_SURROUNDINGS } from './list-surroundings.ts';
import { COMPLAINT, DEFRAGMENTATION, HARMLESS, LOG_SIGNS, SHUTDOWN, STACK_FRAME, SYMPTOM } from './log-patterns.ts';
import { FIRST_START_IN_JOURNAL, memberData } from './read-member-data.ts';

/** The platform-specific parts of the script that examines a node. */
interface PlatformParts {
  /**
   * Prints the section `unit`, sets `load`, `state`, `pid`, `changed` and `variables`, and defines the function
   * `journal`.
   */
  readonly service: string;
  /** The shell command that prints the log of etcd's first start. It is passed to `memberData`. */
  readonly firstStart: string;
}

/**
 * Builds a script that prints everything on a host that may explain why etcd is not running: the unit, data directory,
 * disk, certificates, clock and significant log lines. `examinedPaths` supplies its arguments. It changes nothing, uses
 * private keys only to derive their public keys, prints some tens of kilobytes at most, and needs nothing newer than
 * RHEL 7 (systemd 219). The output consists of sections that begin with `== NAME`, which `readNodeReport`
 * parses.
 */
export const examineScript = ({ service, firstStart }: PlatformParts): string => String.raw`
LC_ALL=C TZ=UTC; export LC_ALL TZ
data=$1 wal=$2 file=$3 program=$4
shift 4
# The errors of the kubelet and of the container runtime, which may name paths and ports like those of etcd.
said=
say() { [ -z "$1" ] || { printf '%s\n' "$1"; said="$said
$1"; }; }
section() { printf '\n== %s\n' "$1"; }
# A long line of plain text keeps its end, because a chain of Go errors ends with the cause.
shorten() { awk '{ if (length($0) <= 700 || /[{]"level"/) print substr($0, 1, 700); else print substr($0, 1, 500) " " substr($0, length($0) - 199) }'; }
# Prints the last two errors of a process of a unit that etcd needs, or else its last line, or why systemd does not run it.
# Errors before a clean stop do not count.
last_error() {
  timeout 1 journalctl --boot --unit="$1" --lines=60 --no-pager --output=short 2>/dev/null | awk -v unit="$1" '
    / systemd\[1\]: .*process exited/ && process(error) != process(last) { error = last }
    / systemd\[1\]: / { if (/Deactivated successfully|Succeeded/) error = ""; if (/Refusing|Failed to (load|locate)/) error = $0; next }
    { last = $0 }
    tolower($0) ~ /error|fail|fatal|panic|invalid|unknown|cannot|does not/ { before = error; error = $0 }
    function process(line, fields) { split(line, fields, " "); return fields[5] }
    function show(line) { if (sub(/^[^]]*]: /, "", line)) print "need-error=" unit " logs: " substr(line, 1, 500) }
    END { if (process(before) == process(error) && error !~ / systemd\[1\]: /) show(before); show(error) }'
}
read -r uptime </proc/uptime
section clock; date +%s.%N; echo "$uptime"
section host-name; uname -n
section addresses; hostname -I 2>/dev/null
section hardware-addresses; ip link 2>/dev/null | awk '$1 == "link/ether" { print $2 }'
case $(ip link show lo 2>/dev/null) in *' lo: <LOOPBACK>'*) section loopback-down; esac
# TCP sockets that listen (state 0A), in hexadecimal.
section ports; cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" && !seen[$2]++ && n++ < 2000 { print $2 }'
${service}
[ ! -x "$program" ] || echo has-program=yes

# Values of variables may be secret.
section drop-ins
for path in $changed; do
  printf '%s=%s\n' "$path" "$(grep -E '^ *[A-Za-z]+=' -- "$path" | sed -E 's/^( *(Environment="?[^=]*|Exec[A-Za-z]*))=.*/\1/; s/="([^"]*)$/=\1/' | uniq | tr '\n' ' ' | cut -c 1-200)"
done 2>/dev/null
section files
stat -L -c '%n=owner %U, mode %a' -- "$data" "$data/member/snap/db" "$wal" "$@" 2>/dev/null
for path; do [ ! -L "$path" ] || printf '%s=a link to %s\n' "$path" "$(readlink -m -- "$path")"; done
# The process may have other limits than its unit. The address of a proxy can hold a password.
[ "${'$'}{pid:-0}" = 0 ] || {
  awk '/^Max (open files|file size|address space)/ { print "the limit on " $2 " " $3 "=" $4 }' "/proc/$pid/limits"
  tr '\0' '\n' <"/proc/$pid/environ" | sed -nE 's,(=|//)[^/]*@,\1,; s/^((https?|no|all)_proxy|GO(MAXPROCS|GC|MEMLIMIT|DEBUG))=/the variable &/Ip'
} 2>/dev/null
section newest-files
runtimes=$(for name in kubelet containerd containerd-shim-runc-v2 runc crun; do command -v "$name"; done | grep -v '^/usr/local/')
timeout 1 find /etc /var/spool/cron /usr/local/bin /usr/local/sbin /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env $runtimes -xdev -name '.*' -prune -o -type f -mtime -30 -printf '%T@ %p\n' 2>/dev/null | sort -rn | head -n 5
section mounts; awk '$2 !~ /^\/(proc|sys|dev|run|var\/lib)\// && n++ < 200 { print $2 }' /proc/mounts 2>/dev/null
${LIST_SURROUNDINGS}

section data
echo "directory=$data"
[ ! -d "$data" ] || echo there=yes
# Another user's lack of permission says nothing about the disk.
if [ -d "$data" ] && [ ! -w "$data" ] && { [ -O "$data" ] || [ "$(id -u)" = 0 ]; }; then echo writable=no; fi
${memberData(firstStart)}
for segment in "$wal"/*.wal; do :; done
[ ! -e "$segment" ] || echo "segment=$segment"
for snapshot in "$data"/member/snap/*.snap; do :; done
[ ! -e "$snapshot" ] || stat -c raft-snapshot-bytes=%s -- "$snapshot"
on=$data
while [ ! -e "$on" ]; do on=$(dirname -- "$on"); done
# The log may be on a file system of its own. The one with less room counts.
log_on=$on
[ ! -e "$wal" ] || log_on=$wal
# A mount may cover the log. This looks underneath it, in a private namespace that leaves the host's mounts as they are.
if { [ ! -e "$segment" ] || [ "$state" != active ]; } && cover=$(findmnt -n -o TARGET -T "$log_on" | tail -n 1) && [ "${'$'}{cover:-/}" != / ]; then
  timeout 2 unshare --mount sh -c '
    parent=$(dirname -- "$1")
    mount -n --make-rprivate / && mount -n --bind -- "$parent" /mnt || exit
    for segment in "/mnt/${'$'}{2#"$parent"}"/*.wal; do :; done
    stat -c covered-written=%Y -- "$segment" && echo "covered-by=$1" &&
      echo "covered-wal=$(od -An -v -tx1 -N 512 -- "$segment" | tr -dc 0-9a-f)"' sh "$cover" "$wal"
fi 2>/dev/null
disk=$(df -k --output=avail,size,itotal,iavail,fstype,target -- "$on" "$log_on" | awk '
  NR == 2 || (NR > 2 && $1 < free) { free = $1; found = "free-kib=" $1 "\nsize-kib=" $2 "\ntype=" $5 ($3 > 0 ? "\nfree-inodes=" $4 : "") "\nfile-system=" $6 }
  END { print found }')
printf '%s\n' "$disk"
# A bind mount shows only a folder of its file system, so this finds the mount that shows the most around that folder.
awk -v target="${'$'}{disk##*file-system=}" '
  NR == FNR { if ($5 == target) { device = $3; root = $4 } next }
  $3 == device && $4 != root && ($4 == "/" || index(root, $4 "/") == 1) { root = $4; outer = $5 }
  END { if (outer != "") print "outer-mount=" outer }' /proc/self/mountinfo /proc/self/mountinfo 2>/dev/null

lines=$(journal --lines=1500)
# The stacks that a crashing etcd prints can fill all of those lines, and hide the reason before them.
case $lines in *'goroutine '*)
  more=$(journal --lines=8000) && lines=$(printf '%s\n' "$more" | grep -vE '${STACK_FRAME}' | tail -n 1500)
esac

# An outgoing connection can hold a port too, so all sockets count on the port that etcd last failed to get.
section port-users
[ "$state" = active ] || {
  taken=$(printf '%s\n' "$lines$said" | sed -n 's/.*:\([0-9]*\): [a-z]*: address already in use.*/\1/p' | tail -n 1)
  ss -ltnp
  [ -z "$taken" ] || ss -tnp "sport = :$taken"
} 2>/dev/null | awk '$6 ~ /pid=/ && n++ < 200 { print $4 "=" $6 }'
${DESCRIBE_NAMED_PATHS}
# When anything that a repair would touch was last changed. Removing a file changes its directory.
section changed
stat -L -c %z -- /etc/hosts /etc/systemd/system /etc/systemd/system/etcd.service.d "$file" $changed $variables \
  "$program" "$data" "$data/member" "$data/member/snap/db" "$wal" "$@" "${'$'}{1%/*}" "${'$'}{4%/*}" $named 2>/dev/null | sort | tail -n 1

# Data of a member in another directory: that of the unit's file without its drop-ins, that of an earlier start, and etcd's usual one.
section elsewhere
[ -n "$begun" ] && [ "$load$state" = loadedactive ] && [ "$data" = /var/lib/etcd ] || {
  [ -n "$file" ] && [ "$load$changed" != loaded ] && grep -v '^ *[#;]' -- "$file" | tr -d "\"'" | tr ' ' '\n' | sed -n 's/^--*data-dir=//p'
  {
    printf '%s\n' "$lines"
    # Without a unit, the last start is all that tells, however long ago it was.
    [ "$load" = loaded ] || journal --reverse | grep -m 1 -E 'data dir = |"data-dir":"'
  } | sed -n -e 's/.*data dir = \(\/[^ ]*\).*/\1/p' -e 's/.*"data-dir":"\(\/[^"]*\)".*/\1/p' | tail -n 20
  printf '%s\n' /var/lib/etcd "$data"
} | sort -u | while read -r other; do
  # The data directory itself counts if --wal-dir leads away from the log in it.
  there=$([ "$other" = "$data" ] && { [ -n "$begun" ] || [ "$wal" = "$data/member/wal" ]; } || beginning "$other/member/wal")
  [ -n "$there" ] && printf '%s=%s\n' "$other" "$there"
done

# A restore into a mistyped directory leaves its database below the data directory, beside it or above it.
section nearby-databases
db=member/snap/db
stat -c '%Y %n' -- "$data"/*/$db "$data"/*/*/$db "$data"?*/$db "${'$'}{data%/*}/$db" 2>/dev/null | sort -rn | head -n 2

# Only certificates: a key may stand in the same file. Those for peers are left out if they are the same.
shown=
certificates() { [ -n "$2" ] && section "$1" && sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$2" 2>/dev/null | head -c 20000; }
for kind in server peer; do
  [ "$1 $2 $3" = "$shown" ] && break
  shown="$1 $2 $3"
  certificates "$kind-certificate" "$1"
  certificates "$kind-authority" "$2"
  [ -n "$3" ] && command -v openssl >/dev/null && section "$kind-key" && openssl pkey -in "$3" -pubout 2>/dev/null </dev/null
  shift 3
done

section log
printf '%s\n' "$lines" | grep -iE 'systemd\[1\]| kubelet F |ready to serve client|${LOG_SIGNS.map(({ pattern }) => pattern).join('|')}' | tail -n 60 | shorten
# 3.4 tells the journal how grave a line is, and not its text.
section errors; journal --lines=10 --priority=err | shorten
section complaints; printf '%s\n' "$lines" | grep -E '${COMPLAINT}' | grep -vE '${SYMPTOM}|${HARMLESS}' | tail -n 40 | shorten
printf '%s\n' "$lines" | grep -E '${DEFRAGMENTATION}' | tail -n 5 | shorten
section slow; printf '%s\n' "$lines" | grep -E '"request stats"|request .*took too long' | tail -n 20 | shorten
# The reads that have waited for a slow write are logged after it, and may be many.
printf '%s\n' "$lines" | grep -F '"header:<' | grep -E '("took":"|took too long .)([0-9]+m)?[0-9.]+s' | tail -n 5 | shorten
section last; [ "$state" = active ] || printf '%s\n' "$lines" | tail -n 12 | shorten
section shutdowns; printf '%s\n' "$lines" | grep -E '${SHUTDOWN}' | tail -n 1 | shorten
section elections; printf '%s\n' "$lines" | grep -E 'became leader at term|received MsgTimeoutNow' | cut -c 1-250 | tail -n 30
section end
`;

const UNIT = String.raw`unit=$(systemctl show etcd --property=LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,MainPID,DropInPaths,EnvironmentFiles,Requires,BindsTo,Requisite \
  --property=ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic,InactiveEnterTimestampMonotonic,InactiveExitTimestampMonotonic \
  --property=UnitFileState,NeedDaemonReload,Conflicts,ConflictedBy,Job)
job= load= state= changed= pid= needed= rivals= variables=
# Not from a here-document, for which bash needs room on the disk.
set -f; IFS='
'
for line in $unit; do
  value=${'$'}{line#*=}
  case $line in
    *=) ;;
    LoadState=*) load=$value ;;
    ActiveState=*) state=$value ;;
    DropInPaths=*) changed=$value ;;
    Job=[1-9]*) job=$value ;;
    MainPID=*) pid=$value ;;
    Requires=* | BindsTo=* | Requisite=*) needed="$needed $value" ;;
    Conflicts=* | ConflictedBy=*) rivals="$rivals $value" ;;
    EnvironmentFile*) variables="$variables ${'$'}{value%% *}" ;;
  esac
done
set +f; unset IFS
section unit; printf '%s\n' "$unit" | grep -v -E '^(DropInPaths|EnvironmentFile|Requires|BindsTo|Requisite|Conflict)'
echo "file=$file"
[ -n "$changed" ] && grep -lE 'data-dir|DATA_DIR|config-file' -- $changed | sed 's/^/drop-in=/'
# Prints those of the units that are in the given state.
units_that_are() {
  wanted=$1; shift
  [ $# = 0 ] || { systemctl show --property=Id,ActiveState -- "$@"; echo; } | awk -F= -v wanted="$wanted" '
    $1 == "Id" { id = $2 } $1 == "ActiveState" { state = $2 } $0 == "" { if (state == wanted) print id; state = "" }'
}
if [ "$state" != active ]; then
  units_that_are failed $needed | while read -r need; do printf 'failed-need=%s\n' "$need"; last_error "$need"; done
  units_that_are active $rivals | sed 's/^/rival=/'
  # systemd skips the lines of a unit that it does not understand.
  [ -z "$file" ] || timeout 1.5 systemd-analyze verify etcd.service 2>&1 | grep -E 'etcd[^ ]*:[0-9]+]?:? ' | head -n 2 | cut -c 1-250 | sed 's/^/defect=/'
  [ -z "$job" ] || systemctl list-jobs --no-legend | awk '
    $2 == "etcd.service" && $4 == "waiting" { waits = 1 } $4 == "running" && n++ < 5 { running = running "awaited=" $2 "\n" }
    END { if (waits) printf "%s", running }'
fi
# systemd breaks an ordering cycle by dropping a start, which leaves no trace in the state or the log of that unit.
if [ "$(printf '%s\n' "$unit" | grep -cxE 'UnitFileState=enabled|InactiveExitTimestampMonotonic=0|Job=0?')" = 3 ]; then
  timeout 3 systemd-analyze verify multi-user.target 2>&1 | sed -nE 's,.*Found (ordering cycle|dependency) on ([^/ ]+)/.*,in-cycle=\2,p' | head -n 20
fi
journal() { timeout 2 journalctl --unit=etcd --no-pager --output=short-precise "$@" 2>/dev/null; }`;

export const EXAMINE_NODE = examineScript({ service: UNIT, firstStart: FIRST_START_IN_JOURNAL });
