# shellcheck shell=sh
# Usage: KEY AUTHORITY EXTENSIONS START END
#
# Signs the request on stdin with the key file KEY, and prints the certificate. AUTHORITY is the issuer's certificate in
# PEM format; if it is empty, the certificate is self-signed. EXTENSIONS are lines of openssl's configuration. START and
# END have the form YYYYMMDDHHMMSSZ. `openssl ca` is used because `openssl x509` cannot set the start before version 3.4.
# The script follows on-exit.sh.
set -eu
key=$1 authority=$2 extensions=$3 start=$4 end=$5
work=$(mktemp -d)
clean_up() { rm -rf -- "$work"; }
on_exit clean_up
cd "$work"
cat > request
: > index
openssl rand -hex 16 > serial
printf '%s\n' '[ca]' default_ca=own '[own]' database=index serial=serial new_certs_dir=. default_md=sha256 policy=any \
  x509_extensions=extensions '[any]' '[extensions]' "$extensions" > config
printf '%s\n' "$authority" > authority
if [ -n "$authority" ]; then set -- -cert authority; else set -- -selfsign; fi
openssl ca -batch -notext -preserveDN -config config -keyfile "$key" "$@" -in request -out certificate \
  -startdate "$start" -enddate "$end" > said 2>&1 || { tail -n 3 said >&2 && exit 1; }
cat certificate
