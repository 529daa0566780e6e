# shellcheck shell=sh
# Prints the certificates of etcd. Private keys are used only to derive their public keys.

# Prints the section $1 with the first certificates in the file $2, which may also hold a key.
certificates() {
  [ -n "$2" ] && section "$1" && [ -f "$2" ] || return
  is_inside='' room=20000
  while [ "$room" -gt 0 ] && { IFS= read -r line || [ -n "$line" ]; }; do
    case $line in *'-BEGIN CERTIFICATE-'*) is_inside=yes; esac
    [ -z "$is_inside" ] || { printf '%s\n' "$line"; room=$((room - ${#line} - 1)); }
    case $line in *'-END CERTIFICATE-'*) is_inside=''; esac
  done 2>/dev/null <"$2"
}
# Prints the public key for the private key in the file $1, or `none` if that file is missing, empty or cut off.
public_key() {
  if [ -r "$1" ] || { [ ! -e "$1" ] && [ -x "${1%/*}/" ]; }; then
    grep -qs -e '-END .*PRIVATE KEY-' -- "$1" || { echo none; return; }
  fi
  command -v openssl >/dev/null && openssl pkey -in "$1" -pubout 2>/dev/null </dev/null
}
print_certificates() {
  shown=
  for kind in server peer; do
    # Skip the peer certificate if it uses the same files as the server certificate.
    [ "$1 $2 $3" = "$shown" ] && break
    shown="$1 $2 $3"
    certificates "$kind-certificate" "$1"
    certificates "$kind-authority" "$2"
    [ -n "$3" ] && section "$kind-key" && public_key "$3"
    shift 3
  done
}
print_certificates "$@"
delivered certificates
