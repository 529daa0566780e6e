import { namedScript } from './named-script.ts';

/**
 * Gives the file `$2` the ACL and the extended attributes of the file `$1`. Like Ansible, it passes over what the file
 * system does not support, and over an attribute that the user may not set, such as `security.ima`. `cp` reports the
 * loss of an attribute only in words, but what it also says for `--version` is a warning of the dynamic loader. That of
 * BusyBox copies no attributes, so Python does it there, if the host has it. A program also gets its owner here, because
 * a later `chown` would clear its capabilities.
 */
const KEEP_ATTRIBUTES = `
keep_attributes() {
  [ -f "$1" ] && [ ! -L "$1" ] || return 0
  if [ -x "$1" ]; then own=timestamps; else own=ownership,timestamps; fi
  errors=$(LC_ALL=C cp --attributes-only --preserve=all --no-preserve="$own" -- "$1" "$2" 2>&1)
  status=$?
  [ "$status" != 0 ] || [ -n "$errors" ] || return 0
  if warnings=$(LC_ALL=C cp --attributes-only --version 2>&1 > /dev/null); then
    errors=$(printf '%s\\n' "$errors" | grep -Fvx -e "$warnings")
    [ "$status" = 0 ] || errors=\${errors:-cp has ended with status $status}
    harmless='^$|not supported$|(attributes?|context) .*: (Operation not permitted|Permission denied|Invalid argument|No data available)$'
    errors=$(printf '%s\\n' "$errors" | grep -Ev "$harmless")
    [ "$?" != 1 ] || return 0
  else
    command -v python3 > /dev/null || return 0
    errors=$(python3 -Ic 'import os, shutil, sys; shutil.copystat(*sys.argv[1:]); os.utime(sys.argv[2])' "$1" "$2" 2>&1) &&
      return 0
  fi
  printf 'its ACL and extended attributes cannot be kept: %s\\n' "$(printf '%s\\n' "$errors" | tail -n 1)" >&2
  return 1
}`;

/**
 * Writes its input to the file `$1`, with the mode `$2`. The temporary file lies beside the target, so that the rename
 * stays in one file system, and in a private directory, because it has the old file's permissions for a moment. It is
 * flushed first, so that a crash leaves either the old file or the new one. A default ACL can leave that directory without
 * the permission to search it.
 */
export const WRITE_FILE = `
umask 077${KEEP_ATTRIBUTES}
private=$(mktemp -d -- "\${1%/*}/.quorate.XXXXXX") || exit
[ -x "$private" ] || chmod u+rwx -- "$private"
part=$private/part
cat > "$part" && keep_attributes "$1" "$part" &&
  chmod -- "$2" "$part" && sync "$part" && mv -fT -- "$part" "$1" && sync "\${1%/*}/"
code=$?
rm -rf -- "$private"
exit "$code"`;

/** Like `WRITE_FILE`, with the content of the file `$3`. */
export const COPY_FILE = namedScript('copy-file', `exec < "$3"${WRITE_FILE}`);
