# shellcheck shell=sh
# Watches the storage of the path $2 for the process $1, which cannot do so itself: a call that waits for the storage
# blocks its timers, its signal handlers and its exit. Messages go to descriptor 3, and SIGUSR2 ends the watch.
#
# Once the storage has not answered for $3 seconds, or for three after Ctrl-C, this prints $4 and kills the process.
# SIGUSR1 says that its run has begun to make changes. From then on this prints $5 instead, and kills the process only
# after a second Ctrl-C or SIGTERM. The terminal sends each Ctrl-C to this script too.
waited=0 test='' interrupts=0 is_changing=''
trap 'interrupts=$((interrupts + 1))' INT TERM
trap 'is_changing=1' USR1
trap '' HUP PIPE
trap '[ -z "$test" ] || kill -s KILL "$test" 2> /dev/null' EXIT
trap exit USR2

# A SIGTERM for the blocked process alone stays pending, as bit 15 of this mask.
has_sigterm() { grep -q '^ShdPnd:.*[4-7c-f]...$' "/proc/$1/status" 2> /dev/null; }

must_kill() {
  [ -z "$is_changing" ] && [ "$waited" -ge "$3" ] && return
  [ "$waited" -ge 3 ] && { [ "$interrupts" -gt "${is_changing:-0}" ] || has_sigterm "$1"; }
}

while kill -s 0 "$1" 2> /dev/null; do
  if [ -z "$test" ] || ! kill -s 0 "$test" 2> /dev/null; then
    stat --file-system -- "$2" > /dev/null 2>&1 3>&- &
    test=$! waited=0
  elif must_kill "$@"; then
    printf '\n%s\n' "$4" >&3
    kill -s KILL "$1"
    exit
  elif [ -n "$is_changing" ] && [ "$waited" -eq 5 ]; then
    printf '\n%s\n' "$5" >&3
  fi
  # Unlike a command in the foreground, `wait` lets a signal end the script at once.
  sleep 1 3>&- &
  wait $!
  waited=$((waited + 1))
done
