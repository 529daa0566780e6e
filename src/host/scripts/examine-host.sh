# shellcheck shell=sh
# Begins the examination of a node: it defines the functions that all parts use, and prints the clock, the addresses and
# the listening ports. `examinedPaths` supplies the arguments.
#
# This is a part of the examination, whose other parts set and read the variables.
# shellcheck disable=SC2034

LC_ALL=C TZ=UTC; export LC_ALL TZ
data=$1 wal=$2 file=$3 program=$4
shift 4
# The errors of the kubelet and of the container runtime, which may name paths and ports like those of etcd.
said=
say() { [ -z "$1" ] || { printf '%s\n' "$1"; said="$said
$1"; }; }
section() { printf '\n\001%s\n' "$1"; }
# Says that all sections of a fact have been printed.
delivered() { section "delivered-$1"; }
# A long line of plain text keeps its end, because a chain of Go errors ends with the cause.
SHORT='function short(line) {
  return length(line) <= 700 || line ~ /[{]"level"/ ? substr(line, 1, 700) : substr(line, 1, 500) " " substr(line, length(line) - 199)
}'
shorten() { awk "$SHORT"' { print short($0) }'; }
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
now=$(date +%s.%N)
section clock; printf '%s\n' "$now" "$uptime"
read -r name </proc/sys/kernel/hostname
section host-name; printf '%s\n' "$name"
section missing-programs; for tool in findmnt openssl; do command -v "$tool" >/dev/null || echo "$tool"; done
section addresses; hostname -I 2>/dev/null
links=$(ip link 2>/dev/null) before=''
section hardware-addresses
for word in $links; do [ "$before" != link/ether ] || echo "$word"; before=$word; done
case $links in *' lo: <LOOPBACK>'*) section loopback-down; esac
# TCP sockets that listen (state 0A), and the number of connections that each has yet to accept, in hexadecimal.
section ports
awk '$4 == "0A" && !seen[$2]++ && n++ < 2000 { print $2, substr($5, 10) }' /proc/net/tcp /proc/net/tcp6 2>/dev/null
