import type { FileAccess } from './read-file.ts';

/**
 * Puts its input in place as `$1`, with the mode `$2` and the owner `$3`, in one rename. A file that was there stays as `$1.~N~`.
 * New directories can be entered by all, because etcd may run as another user.
 */
const INSTALL_FILE = `set -e
umask 022
mkdir -p -- "\${1%/*}"
part=$(mktemp -- "\${1%/*}/.\${1##*/}.XXXXXX")
trap 'rm -f -- "$part"' EXIT
cat > "$part"
chown -- "$3" "$part"
chmod -- "$2" "$part"
[ ! -e "$1" ] || cp -p --force --backup=numbered -- "$1" "$1"
sync "$part" 2>/dev/null || sync
mv -fT -- "$part" "$1"`;

export const installArgv = (path: string, { mode, owner }: FileAccess): readonly string[] => [
  ...['sh', '-c', INSTALL_FILE, 'install'],
  ...[path, mode, owner],
];
