import { namedScript } from './named-script.ts';

/**
 * Writes its input to the file `$1`, with the mode `$2`. A temporary file lies beside the target, so that the rename
 * stays in one file system. It is flushed first, so that a crash leaves either the old file or the new one. A file whose
 * mode stays the same keeps its ACL and its extended attributes, if the host's `cp` can copy them.
 */
export const WRITE_FILE = `
umask 077
keep_attributes() {
  [ ! -f "$1" ] || [ "$(stat -c %a -- "$1")" != "$2" ] ||
    cp --attributes-only --preserve=all --no-preserve=ownership,timestamps -- "$1" "$part" 2> /dev/null || true
}
part=$(mktemp -- "\${1%/*}/.\${1##*/}.XXXXXX") &&
  cat > "$part" && keep_attributes "$@" &&
  chmod -- "$2" "$part" && sync "$part" && mv -fT -- "$part" "$1" && sync "\${1%/*}/" && exit 0
code=$?
[ -z "$part" ] || rm -f -- "$part"
exit "$code"`;

/** Like `WRITE_FILE`, with the content of the file `$3`. */
export const COPY_FILE = namedScript('copy-file', `exec < "$3"${WRITE_FILE}`);
