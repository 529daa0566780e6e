#!/bin/sh
# Stands in for ssh: runs the command on this machine, with what ssh would have connected to in $REACHED.
options=
while [ $# -gt 0 ]; do
  case $1 in
    -O) exit 0 ;;
    -[oilpFS]) options="$options $1 '$2'"; shift ;;
    -*) ;;
    *) break ;;
  esac
  shift
done
# ssh itself works out which of the options count, and connects nowhere.
settings=$(eval "/usr/bin/ssh -G -F /dev/null $options" '"$1"')
of() { printf '%s\n' "$settings" | sed -n "s/^$1 //p" | head -n 1; }
REACHED="$(of user)@$(of hostname):$(of port)"
SSH_SETTINGS="key=$(of identityfile) checking=$(of stricthostkeychecking) timeout=$(of connecttimeout) alive=$(of serveraliveinterval)"
export REACHED SSH_SETTINGS
shift
exec sh -c "$*"
