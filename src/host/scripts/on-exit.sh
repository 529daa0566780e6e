# shellcheck shell=sh
# Defines `on_exit COMMANDS`, which runs the commands when the script ends, also by a signal. Signals are ignored from
# then on: a job that is ended gets SIGTERM several times, because `timeout` passes it on, and a later one would cut the
# commands short.
on_exit() {
  # shellcheck disable=SC2064 # The commands are the argument of this call.
  trap "trap '' HUP INT TERM; $1" EXIT
  trap "trap '' HUP INT TERM; exit 143" HUP INT TERM
}
