# shellcheck shell=sh
# Prints the certificates of etcd. Private keys are used only to derive their public keys.

print_certificates() {
  # Only certificates: a key may stand in the same file. Those for peers are left out if they are the same.
  shown=
  certificates() { [ -n "$2" ] && section "$1" && sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$2" 2>/dev/null | head -c 20000; }
  for kind in server peer; do
    [ "$1 $2 $3" = "$shown" ] && break
    shown="$1 $2 $3"
    certificates "$kind-certificate" "$1"
    certificates "$kind-authority" "$2"
    [ -n "$3" ] && command -v openssl >/dev/null && section "$kind-key" && openssl pkey -in "$3" -pubout 2>/dev/null </dev/null
    shift 3
  done
}
print_certificates "$@"
delivered certificates
