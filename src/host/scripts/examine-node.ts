/**
 * Patterns of telling lines in etcd's log (plain text of 3.4, JSON since 3.5). Both grep and JavaScript must accept
 * them.
 */
export const LOG_SIGNS = [
  { sign: 'no-space', pattern: 'no space left on device' },
  { sign: 'storage-fault', pattern: 'read-only file system|input/output error' },
  /** It starts as a new member although the cluster knows it: its data is gone. */
  { sign: 'data-gone', pattern: 'has already been bootstrapped|out of range .lastIndex' },
  { sign: 'removed', pattern: 'permanently removed from the cluster|data-dir used by this member must be removed' },
  { sign: 'other-cluster', pattern: 'cluster ID mismatch' },
  { sign: 'corrupt', pattern: 'crc mismatch|cannot be repaired|read wal error|failed to (read|open) WAL' },
  { sign: 'corrupt', pattern: 'wal: (file not found|max entry|slice bounds)|find database snapshot' },
  { sign: 'corrupt', pattern: 'invalid database|failed to recover v3 backend|page .*already freed' },
  { sign: 'corrupt', pattern: 'assertion failed|unexpected fault address' },
  { sign: 'bad-option', pattern: 'flag provided but not defined|invalid value .* for flag|error verifying flags' },
  /** Another member, with its peer URL, or a removed one. */
  { sign: 'member', pattern: '(added|removed) member' },
  { sign: 'fatal', pattern: 'panic: |"level":"(error|fatal|panic)"' },
] as const;

export type LogSign = (typeof LOG_SIGNS)[number]['sign'];

/**
 * Prints, on the host where it runs, everything that may explain why etcd does not run: unit, data directory, disk,
 * certificates, clock, and the telling lines of the log. Its arguments come from the settings of etcd: the data directory, that of the
 * write-ahead log, certificate, authority and key, and the unit file, which for a masked unit is the one behind the mask. It changes nothing, uses the private key only to derive its public key, and prints some tens
 * of kilobytes at most. `src/diagnosis/node-report.ts` parses the output: sections that begin with `== NAME`.
 */
export const EXAMINE_NODE = String.raw`
LC_ALL=C; export LC_ALL
data=$1 wal=$2 certificate=$3 authority=$4 key=$5 file=$6
section() { printf '\n== %s\n' "$1"; }
section clock; date +%s.%N; cat /proc/uptime
section addresses; hostname -I 2>/dev/null
# TCP ports that listen (state 0A), in hexadecimal.
section ports; cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { print substr($2, length($2) - 3) }' | sort -u | head -n 500
unit=$(systemctl show etcd --property=LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,MainPID,NRestarts,StateChangeTimestampMonotonic,DropInPaths,Requires,BindsTo,Requisite)
property() { printf '%s\n' "$unit" | sed -n "s/^$1=//p"; }
load=$(property LoadState) state=$(property ActiveState) changed=$(property DropInPaths)
section unit; printf '%s\n' "$unit" | grep -v -E '^(DropInPaths|Requires|BindsTo|Requisite)'
echo "file=$file"
[ -n "$changed" ] && grep -lE 'data-dir|DATA_DIR|config-file' -- $changed | sed 's/^/drop-in=/'
if [ "$state" != active ]; then
  needed=$(property Requires; property BindsTo; property Requisite)
  [ -n "$needed" ] && systemctl show --property=Id,ActiveState -- $needed | awk -F= '
    $1 == "Id" { id = $2 } $1 == "ActiveState" { state = $2 } $0 == "" { if (state == "failed") print "failed-need=" id; state = "" }
    END { if (state == "failed") print "failed-need=" id }'
fi

section data
echo "directory=$data"
[ -d "$data" ] && echo there=yes && { [ -w "$data" ] || echo writable=no; }
# The beginning of the newest file of a write-ahead log tells whose it is.
beginning() {
  last=$(ls -- "$1" 2>/dev/null | grep '\.wal$' | tail -n 1)
  [ -n "$last" ] && head -c 512 -- "$1/$last" | od -An -v -tx1 | tr -d ' \n'
}
begun=$(beginning "$wal")
echo "wal=$begun"
# When the log was created; 0 or - if the file system does not say. A copy of it is new too, but etcd did not start without data there.
created=$(stat -c %W -- "$wal" 2>/dev/null)
echo "created=$created"
case $created in
  '' | - | 0) ;;
  # After a month, this is settled, or the journal no longer says.
  *) [ "$(date +%s)" -lt "$((created + 30 * 86400))" ] &&
    journalctl --unit=etcd --no-pager --since="@$((created - 5))" --until="@$((created + 60))" 2>/dev/null |
    grep -qE '[^e]starting (local )?member' && echo empty-start=yes ;;
esac
[ -f "$data/member/snap/db" ] && echo "written=$(date -r "$data/member/snap/db" +%s.%N)"
# Its files can be deleted while it runs: it keeps using them until its next start.
ls -l "/proc/$(property MainPID)/fd" 2>/dev/null | grep -q '/member/snap/db (deleted)$' && echo deleted=yes
on=$data
while [ ! -e "$on" ]; do on=$(dirname -- "$on"); done
df -Pk -- "$on" | awk 'NR == 2 { print "size-kib=" $2; print "free-kib=" $4; print "file-system=" $6 }'
df -Pi -- "$on" | awk 'NR == 2 && $2 > 0 { print "free-inodes=" $4 }'
[ -z "$begun" ] && findmnt --fstab --noheadings --raw --output TARGET,OPTIONS 2>/dev/null | while read -r place options; do
  case "$data/,$options," in "$place"/*,noauto,*) ;; "$place"/*) mountpoint -q -- "$place" || echo "unmounted=$place" ;; esac
done

# Data of a member in another directory: that of the unit's file without its drop-ins, that of an earlier start, and etcd's usual one.
journal() { timeout 1 journalctl --unit=etcd --no-pager --output=short-unix "$@" 2>/dev/null; }
lines=$(journal --lines=1500)
section elsewhere
[ -n "$begun" ] && [ "$load$state" = loadedactive ] || {
  [ -n "$file" ] && [ "$load$changed" != loaded ] && grep -v '^ *[#;]' -- "$file" | tr -d "\"'" | tr ' ' '\n' | sed -n 's/^--*data-dir=//p'
  {
    printf '%s\n' "$lines"
    # Without a unit, the last start is all that tells, however long ago it was.
    [ "$load" = loaded ] || journal --reverse --lines=1 --grep='data dir = |"data-dir":"'
  } | sed -n -e 's/.*data dir = \(\/[^ ]*\).*/\1/p' -e 's/.*"data-dir":"\(\/[^"]*\)".*/\1/p' | tail -n 20
  echo /var/lib/etcd
} | sort -u | while read -r other; do
  there=$([ "$other" = "$data" ] || beginning "$other/member/wal")
  [ -n "$there" ] && printf '%s=%s\n' "$other" "$there"
done

# Only certificates: a key may stand in the same file.
certificates() { [ -n "$2" ] && section "$1" && sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$2" 2>/dev/null | head -c 20000; }
certificates cert-file "$certificate"
certificates trusted-ca-file "$authority"
[ -n "$key" ] && command -v openssl >/dev/null && section key && openssl pkey -in "$key" -pubout 2>/dev/null </dev/null

section log
printf '%s\n' "$lines" | grep -iE 'systemd\[1\]|${LOG_SIGNS.map(({ pattern }) => pattern).join('|')}' | cut -c 1-400 | tail -n 60
# 3.4 tells the journal how grave a line is, and not its text.
section errors; journal --lines=10 --priority=err | cut -c 1-400
section end
`;
