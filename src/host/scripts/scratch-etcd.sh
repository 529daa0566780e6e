# shellcheck shell=sh
# Runs a scratch etcd on a snapshot. The scripts that begin with this one get these arguments: a directory, the KiB that
# must be free there, the programs etcd and etcdctl, and the restore command. They end with status 3 if etcd rejects the
# snapshot, and the last line of stderr gives the reason of any failure.
#
# The scratch etcd runs under another name, so that it is not mistaken for the host's member. The script is a single
# job, which cleans up even if quorate is killed. If the host crashes, the next one there removes the leftovers. It
# follows on-exit.sh.
parent=$1 needed=$2 etcd=$3 etcdctl=$4
shift 4
fail() { echo "$1" >&2; exit "$2"; }
umask 077
for left in "$parent"/quorate-test-restore.*; do
  maker=$(basename "$left" | cut -d . -f 2)
  # shellcheck disable=SC3067 # The shells of all supported systems have -O.
  [ ! -O "$left" ] || [ -L "$left" ] || [ -d "/proc/$maker" ] || rm -rf -- "$left"
done
scratch=$(mktemp -d "$parent/quorate-test-restore.$$.XXXXXX") || exit
servers=
clean_up() {
  for pid in $servers; do { kill -9 "$pid"; wait "$pid"; } 2> /dev/null; done
  cd / && rm -rf -- "$scratch"
}
on_exit clean_up
cd "$scratch" || exit
free=$(df -k --output=avail . | awk 'NR == 2 { print $1 }')
[ "$free" -ge "$needed" ] || fail "$parent has $((free / 1024)) MiB free, and a scratch etcd needs $((needed / 1024)) MiB" 1
program=$(command -v "$etcd") || fail "there is no program $etcd" 1
ln -s "$program" scratch-server || exit
nice "$@" > log 2>&1 || fail "$(grep -E '^(Error|panic)' log | tail -n 1 | grep . || tail -n 1 log)" 3

ask() { "$etcdctl" --endpoints="$client_url" --dial-timeout=1s "$@"; }

# Starts etcd at the client URL `$1`, and waits until it answers. It asks for no certificate, so nobody else may be able
# to reach that URL.
start_etcd() {
  client_url=$1
  # etcd 3.4 starts on Arm only if told to.
  env -i ETCD_UNSUPPORTED_ARCH=arm64 nice ./scratch-server --name=scratch --data-dir=data --quota-backend-bytes=1099511627776 \
    --listen-peer-urls=unix://peer:0 --listen-client-urls="$client_url" --advertise-client-urls="$client_url" > log 2>&1 &
  servers=$!
  # Asks for one key only: counting all of them can take longer than this waits.
  until ask --command-timeout=1s get health > /dev/null 2> error; do
    kill -0 "$servers" 2> /dev/null || fail "etcd does not start with it: $(grep -m 1 '^panic' log || tail -n 1 log)" 3
    grep -Eq 'deadline exceeded|leader|timed out' error || fail "etcd does not let it be read: $(tail -n 1 error)" 1
  done
}
