# shellcheck shell=bash
# Prints the environment after `module load $1`, separated by NULs, with the path of etcdctl as QUORATE_ETCDCTL. It needs
# a login shell, because `module` exists only there. If the host lacks that module, it loads `$2`, if given. Anything
# before the first NUL is output from the login.

# A module that counts as loaded sets no variables, and that of another cluster conflicts with this one.
for loaded in ${LOADEDMODULES//:/ }; do
  [ "${loaded%%/*}" != "${1%%/*}" ] || module unload "$loaded" >/dev/null 2>&1
done
# One that another module requires cannot be unloaded, so all are forgotten.
case :$LOADEDMODULES: in *":${1%%/*}"[/:]*) unset "${!LOADEDMODULES@}" "${!_LMFILES_@}" "${!MODULES_LM@}" "${!__MODULES_LM@}" ;; esac
# Modules 3.2 ends with 0 even if it has loaded nothing.
load() {
  local before=$LOADEDMODULES$ETCDCTL_ENDPOINTS
  module load "$1" && [ "$LOADEDMODULES$ETCDCTL_ENDPOINTS" != "$before" ]
}
{ load "$1" || { [ -n "$2" ] && load "$2" 2>/dev/null; }; } >&2 || exit
printf '\0'
exec env -0 "QUORATE_ETCDCTL=$(command -v etcdctl || true)"
