# shellcheck shell=sh
# Usage: HOST:PORT CERTIFICATE KEY
#
# Opens a TLS connection, and prints the server's certificate and the names of the authorities from which it accepts
# clients. It presents the given certificate, so that the server does not log a rejected client. The session's secrets
# are not printed. The status is 127 if openssl is not installed.
command -v openssl > /dev/null || exit 127
address=$1
if openssl pkey -passin pass: -noout -in "$3" 2> /dev/null; then set -- -cert "$2" -key "$3"; else set --; fi
timeout 5 openssl s_client -connect "$address" "$@" < /dev/null 2> /dev/null |
  sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p; /^Acceptable client certificate CA names/,/^---/p'
