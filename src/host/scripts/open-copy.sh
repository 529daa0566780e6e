# shellcheck shell=bash
# Decrypts the off-site copy `$1` with the key in the file `$2`. The script `$4` gets each file of the archive, and the
# path `$3` for the snapshot. Anybody who knows the public key can make a copy, so tar itself writes nothing to the disk.
set -o pipefail
umask 077
if [[ $1 == /* ]]; then read_copy=(cat); else read_copy=(rclone cat --quiet --contimeout 10s --low-level-retries 3); fi
for program in age "${read_copy[0]}"; do
  command -v "$program" > /dev/null || { echo "$program is not installed" >&2; exit 127; }
done
export SNAPSHOT=$3 TAKE_FILE=$4
# shellcheck disable=SC2016 # The shell that tar starts expands it.
"${read_copy[@]}" -- "$1" | age --decrypt --identity "$2" | tar --extract --gzip --to-command='sh -c "$TAKE_FILE"'
