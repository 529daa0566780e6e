# shellcheck shell=sh
# Prints the message $4 and kills the process $1 once the storage of the path $2 has not answered for $3 seconds. That
# process cannot do so itself: a call that waits for the storage blocks its timers, its signal handlers and its exit.
# After Ctrl-C, which the terminal also sends to this script, three seconds are enough.
limit=$3 waited=0 test=''
trap 'limit=3' INT
trap '' HUP PIPE
trap '[ -z "$test" ] || kill -s KILL "$test" 2> /dev/null' EXIT
trap exit TERM
while kill -s 0 "$1" 2> /dev/null; do
  if [ -z "$test" ] || ! kill -s 0 "$test" 2> /dev/null; then
    stat --file-system -- "$2" > /dev/null 2>&1 &
    test=$! waited=0
  elif [ "$waited" -ge "$limit" ]; then
    printf '\n%s\n' "$4" >&2
    kill -s KILL "$1"
    exit
  fi
  # Unlike a command in the foreground, `wait` lets a signal end the script at once.
  sleep 1 2> /dev/null &
  wait $!
  waited=$((waited + 1))
done
