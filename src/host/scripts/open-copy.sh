# shellcheck shell=bash
# Decrypts the off-site copy `$1` with the key in the file `$2`. The script `$4` gets each file of the archive, and the
# path `$3` for the snapshot. Anybody who knows the public key can make a copy, so tar itself writes nothing to the disk.
#
# There is no terminal here. If the key has a passphrase and quorate has asked for it, `$QUORATE_UNLOCKED_KEY` is a path
# to the decrypted key.
set -o pipefail
umask 077
if [[ $1 == /* ]]; then read_copy=(cat); else read_copy=(rclone cat --quiet --contimeout 10s --low-level-retries 3); fi
for program in age "${read_copy[0]}"; do
  command -v "$program" > /dev/null || { echo "$program is not installed" >&2; exit 127; }
done
key=$2
if head -n 1 -- "$key" 2> /dev/null | grep -qE '^(age-encryption\.org/|-----BEGIN AGE ENCRYPTED FILE)'; then
  key=${QUORATE_UNLOCKED_KEY:-}
  [[ -r $key ]] || { echo "$2 is protected by a passphrase" >&2; exit 1; }
fi
export SNAPSHOT=$3 TAKE_FILE=$4
# shellcheck disable=SC2016 # The shell that tar starts expands it.
"${read_copy[@]}" -- "$1" | age --decrypt --identity "$key" | tar --extract --gzip --to-command='sh -c "$TAKE_FILE"'
