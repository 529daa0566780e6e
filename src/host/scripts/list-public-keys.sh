# shellcheck shell=sh
# Prints the public key of each given private key file, followed by a line `==`. Only that line is printed for a key
# that is missing or needs a passphrase.

for key; do
  [ ! -e "$key" ] || openssl pkey -passin pass: -pubout -in "$key" 2>/dev/null
  echo '=='
done
