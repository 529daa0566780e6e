# shellcheck shell=sh
# Usage: FILE SUBJECT SOURCE [OPTION]...
#
# Writes a private key to FILE, and prints a certificate request for it. The key is a copy of the one in SOURCE. If
# SOURCE is empty, it is a new key, made with these options of `openssl genpkey`.
set -eu
file=$1 subject=$2 source=$3
shift 3
(umask 022 && mkdir -p -- "${file%/*}")
umask 077
rm -f -- "$file"
if [ -n "$source" ]; then
  openssl pkey -in "$source" -out "$file"
else
  # openssl prints its progress on stderr, which is shown only after a failure.
  said=$(openssl genpkey "$@" -out "$file" 2>&1) || { printf '%s\n' "$said" >&2 && exit 1; }
fi
sync "$file" 2> /dev/null || sync
openssl req -new -utf8 -multivalue-rdn -key "$file" -subj "$subject"
