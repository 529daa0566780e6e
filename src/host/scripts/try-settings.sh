# shellcheck shell=sh
# Starts the etcd binary `$1` in a new private directory, waits until it answers, and stops it. The other arguments are
# its settings, as `ETCD_NAME=VALUE` or `--name=value`. Any input is used as its configuration file instead. If etcd
# does not start, its log is printed.
# 
# etcd answers on its peer socket as soon as it has accepted all settings, so there is no need to wait for an election.
# It runs under another name, so that it is not mistaken for the host's member. The script follows on-exit.sh.
#
# IDENTITY is a list of flags, and each other word is an assignment.
# shellcheck disable=SC2086,SC2163

umask 077
program=$(command -v "$1") || { echo "there is no program $1" >&2; exit 1; }
shift
scratch=$(mktemp -d -t quorate-try-settings.XXXXXX) || exit 1
server=
# shellcheck disable=SC2317 # on_exit calls it.
clean_up() {
  [ -z "$server" ] || { kill -9 "$server"; wait "$server"; } 2> /dev/null
  cd / && rm -rf -- "$scratch"
}
on_exit clean_up
cd "$scratch" && ln -s "$program" scratch-server && cat > config || exit 1
for name in $(env | grep -o '^ETCD_[A-Z0-9_]*'); do unset "$name"; done
# etcd 3.4 starts on Arm only if told to.
export ETCD_UNSUPPORTED_ARCH=arm64
for word; do
  shift
  case $word in --*) set -- "$@" "$word" ;; *) export "$word" ;; esac
done
if [ -s config ]; then set -- --config-file=config; else set -- "$@" $IDENTITY; fi
./scratch-server "$@" > log 2>&1 &
server=$!
# A curl before 7.40 cannot use a socket, and ends with 2. Then, or without curl, etcd only has to last for three seconds.
seconds=0
while kill -0 "$server" 2> /dev/null; do
  curl -q --silent --fail --noproxy '*' --max-time 1 --unix-socket peer:0 http://localhost/version > /dev/null 2>&1
  case $? in
    0) exit 0 ;;
    2 | 127) [ "$seconds" -lt 3 ] || exit 0; seconds=$((seconds + 1)); sleep 1 ;;
    *) sleep 0.05 ;;
  esac
done
head -c 65536 log
exit "$SETTINGS_FAIL"
