#!/bin/sh
# quorate with everything it needs, in one file. Without arguments it installs itself; with arguments it runs quorate with them, from
# a copy that it unpacks once. The line after the last one of this script begins a tar archive.
set -eu
version=@VERSION@ machine=@MACHINE@ first_byte=@FIRST_BYTE@ checksum=@CHECKSUM@

fail() {
  echo "quorate: $1" >&2
  echo "  → $2" >&2
  exit 1
}

[ "$(uname -m)" = "$machine" ] ||
  fail "this file is for Linux on $machine, and this machine is $(uname -s) on $(uname -m)" "copy the file for this machine"
if [ "$(id -u)" = 0 ]; then
  folder=/opt/quorate local=/usr/local
else
  folder=${XDG_DATA_HOME:-${HOME:?}/.local/share}/quorate local=${HOME:?}/.local
fi
program=$folder/$version

archive() { tail -c "+$first_byte" "$0"; }

is_unpacked() { [ "$(cat "$program/checksum" 2>/dev/null)" = "$checksum" ]; }

# Beside its place and then moved there, so that nobody ever sees half of it.
unpack() {
  new=$(mktemp -d "$folder/new.XXXXXX")
  trap 'rm -rf "$new"' EXIT
  archive | gzip -dc | tar -xf - -C "$new" || fail "$0 can't be unpacked in $folder" "it takes @MEGABYTES@ MB there: df -h $folder"
  chmod 755 "$new/quorate"
  printf '%s\n' "$checksum" >"$new/quorate/checksum"
  [ ! -e "$program" ] || mv "$program" "$new/old"
  mv "$new/quorate" "$program"
  rm -rf "$new"
  trap - EXIT
}

if ! is_unpacked; then
  [ "$(archive | sha256sum)" = "$checksum  -" ] || fail "$0 is damaged or incomplete" "copy it again"
  mkdir -p "$folder" || fail "$folder can't be created" "run this as a user who may"
  [ -w "$folder" ] || fail "nothing can be written to $folder" "run this as a user who may"
  # One at a time: a second one must not replace the program that the first has just started.
  (
    ! command -v flock >/dev/null || flock 9
    is_unpacked || unpack
  ) 9>"$folder/.lock"
fi
[ $# = 0 ] || exec "$program/bin/quorate" "$@"

link() {
  mkdir -p "$(dirname "$local/$2")"
  ln -sf "$program/$1" "$local/$2"
}
link bin/quorate bin/quorate
link share/man/man1/quorate.1 share/man/man1/quorate.1
link share/bash-completion/completions/quorate share/bash-completion/completions/quorate
link share/zsh/site-functions/_quorate share/zsh/site-functions/_quorate
link share/fish/vendor_completions.d/quorate.fish share/fish/vendor_completions.d/quorate.fish
# This leaves compiled code, with which all users start faster. If quorate cannot start, the check below says why.
sh "$program/dist/precompile.sh" || :
echo "installed: quorate $version in $program, and $local/bin/quorate"
"$program/bin/quorate" self-check || exit
case :$PATH: in
  *:"$local/bin":*) echo "type next: quorate status" ;;
  *) echo "type next: export PATH=$local/bin:\$PATH" ;;
esac
exit
