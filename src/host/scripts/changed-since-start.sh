# shellcheck shell=sh
# Prints each of the files `$2`, `$3` … that was modified after process `$1` started. Fails if there is no such
# process. The kernel reports the start time in hundredths of a second since boot.

ticks=$(sed 's/.*) //' "/proc/$1/stat" | cut -d ' ' -f 20) && [ -n "$ticks" ] || exit 1
now=$(date +%s%3N)
read -r uptime _ < /proc/uptime
started=$((now - $(echo "$uptime" | tr -d . | sed 's/^0*//') * 10 + ticks * 10))
shift
for path; do
  changed=$(stat -L --format=%.3Z -- "$path" | tr -d .)
  [ -z "$changed" ] || [ "$changed" -le "$started" ] || printf '%s\n' "$path"
done
