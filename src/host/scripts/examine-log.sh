# shellcheck shell=sh
# Prints the significant lines of etcd's log, and what is at the paths and ports that they name.
#
# This is a part of the examination, whose other parts set and read the variables. Lists are split into words.
# shellcheck disable=SC2015,SC2016,SC2086,SC2154

lines=$(journal --lines="$LOG_LINES")
log_status=$?
# The stacks that a crashing etcd prints can fill all of those lines, and hide the reason before them.
case $lines in *'goroutine '*)
  more=$(journal --lines=8000) && lines=$(printf '%s\n' "$more" | grep -vE "$STACK_FRAME" | tail -n "$LOG_LINES")
esac

# An outgoing connection can hold a port too, so all sockets count on the port that etcd last failed to get.
section port-users
[ "$state" = active ] || {
  taken=$(printf '%s\n' "$lines$said" | sed -n 's/.*:\([0-9]*\): [a-z]*: address already in use.*/\1/p' | tail -n 1)
  ss -ltnp
  [ -z "$taken" ] || ss -tnp "sport = :$taken"
} 2>/dev/null | awk '$6 ~ /pid=/ && n++ < 200 { print $4 "=" $6 }'

# Says what is now at the paths that the latest errors name. A directory above is mentioned if the owner of the data may be
# unable to enter it.
section named-paths
named=$(printf '%s\n' "$lines$said" | awk -v pattern="$FILE_ERROR" '
  { recent[NR % 100] = $0 }
  END {
    for (number = NR; number > 0 && number > NR - 100 && errors < 3; number--) {
      line = recent[number % 100]
      if (tolower(line) !~ pattern) continue
      for (errors++; match(line, /[ "=]\/[A-Za-z0-9_.@+-]+\/[A-Za-z0-9_.\/@+-]+/); line = substr(line, RSTART + RLENGTH)) {
        path = substr(line, RSTART + 1, RLENGTH - 1)
        if (path !~ /[.]go$/ && !seen[path]++ && shown++ < 4) print path
      }
    }
  }')
[ -z "$named" ] || timeout 1 sh -c '
  describe() { stat -L -c "a %F of %U:%G with mode %a" -- "$1"; }
  user=$(stat -L -c %U -- "$0")
  for path; do
    there=$path
    while [ ! -e "$there" ] && [ ! -L "$there" ]; do there=$(dirname -- "$there"); done
    if [ "$there" = "$path" ]; then state="is"; else state="does not exist; $there is"; fi
    [ ! -L "$there" ] || state="$state a link to $(readlink -m -- "$there"), which is"
    state="$state $(describe "$there" || echo missing)"
    case $(lsattr -d -- "$there" | cut -d " " -f 1) in *i*) state="$state, and immutable (chattr +i)" ;; *a*) state="$state, and append-only (chattr +a)" ;; esac
    above=$there
    while above=$(dirname -- "$above") && [ "$above" != / ]; do
      case $(stat -L -c "%A %U" -- "$above") in *[xt]" "* | *" $user") ;; *) state="$state, below $above, $(describe "$above")"; break ;; esac
    done
    printf "%s=%s\n" "$path" "$state"
  done' "$data" $named 2>/dev/null

# When each file that a repair would touch was last changed. Removing a file changes its directory.
section changed
stat -L -c %z -- /etc/hosts /etc/systemd/system /etc/systemd/system/etcd.service.d "$file" $changed $variables \
  "$program" "$data" "$data/member" "$data/member/snap/db" "$wal" "$@" "${1%/*}" "${4%/*}" $named 2>/dev/null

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
print_newest() {
  for path; do [ ! -e "$path" ] || { stat -c '%Y %n' -- "$@" 2>/dev/null | sort -rn | head -n 2; break; }; done
}
db=member/snap/db
print_newest "$data"/*/$db "$data"/*/*/$db "$data"?*/$db "${data%/*}/$db"

# 3.4 tells the journal how grave a line is, and not its text.
section errors; journal --lines=10 --priority=err | shorten
section last; [ "$state" = active ] || printf '%s\n' "$lines" | tail -n 12 | shorten

# grep drops the many lines that nothing below could select, which it does much faster than awk.
SIGN="systemd.1.:| kubelet F |ready to serve client|$LOG_SIGNS"
SLOW='"request stats"|request .*took too long'
ELECTION='became leader at term|received MsgTimeoutNow'
printf '%s\n' "$lines" | grep -iE "$SIGN|$COMPLAINT|$DEFRAGMENTATION|$SLOW|header:<|$SHUTDOWN|$ELECTION" |
  awk -v sign="$SIGN" -v complaint="$COMPLAINT" -v usual="$SYMPTOM|$HARMLESS" -v defragmentation="$DEFRAGMENTATION" \
    -v slow="$SLOW" -v shutdown="$SHUTDOWN" -v election="$ELECTION" "$SHORT"'
    function keep(kind, line) { kept[kind, ++count[kind]] = line }
    function latest(kind, most,  i) { for (i = count[kind] > most ? count[kind] - most + 1 : 1; i <= count[kind]; i++) print kept[kind, i] }
    function section(name) { printf "\n\001%s\n", name }
    BEGIN { sign = tolower(sign) }
    tolower($0) ~ sign { keep("sign", short($0)) }
    $0 ~ complaint && $0 !~ usual { keep("complaint", short($0)) }
    $0 ~ defragmentation { keep("defragmentation", short($0)) }
    $0 ~ slow { keep("slow", short($0)) }
    # The reads that have waited for a slow write are logged after it, and may be many.
    /"header:</ && /("took":"|took too long .)([0-9]+m)?[0-9.]+s/ { keep("slow write", short($0)) }
    $0 ~ shutdown { keep("shutdown", short($0)) }
    $0 ~ election { keep("election", substr($0, 1, 250)) }
    END {
      section("log"); latest("sign", 60)
      section("complaints"); latest("complaint", 40); latest("defragmentation", 5)
      section("slow"); latest("slow", 20); latest("slow write", 5)
      section("shutdowns"); latest("shutdown", 1)
      section("elections"); latest("election", 30)
    }'
# 124 is the status of a command that `timeout` has ended. A host without the unit need not have a journal.
case $log_status,$load in
  124,*) ;;
  [!0]*,loaded) section log-error; timeout 1 journalctl --unit=etcd --no-pager --lines=1 2>&1 >/dev/null | tail -n 1 | shorten ;;
  *) delivered log ;;
esac
