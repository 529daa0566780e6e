# shellcheck shell=sh
# Prints the certificates in the given files, and in the `*.pem` and `*.crt` files of the given directories. The output
# for each file begins with `== PATH`, with symbolic links resolved. A line `key PATH` follows if a key file with a
# matching name is next to it. Keys themselves are never printed. A line `==` ends the output for each argument.

show() {
  [ -f "$1" ] && grep -qs -e '-BEGIN CERTIFICATE-' -- "$1" || return 0
  printf '== %s\n' "$(readlink -f -- "$1")"
  stem=$(printf %s "$1" | sed 's/[.][a-z]*$//')
  for key in "$stem-key.pem" "$stem.key"; do [ ! -f "$key" ] || printf 'key %s\n' "$(readlink -f -- "$key")"; done
  sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' -- "$1"
}
for path; do
  if [ -d "$path" ]; then for file in "$path"/*.pem "$path"/*.crt; do show "$file"; done; else show "$path"; fi
  printf '\n==\n'
done
