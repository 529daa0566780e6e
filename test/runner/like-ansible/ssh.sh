#!/bin/sh
# Stands in for ssh and the hosts of ../meaning/trial.ts. It connects nowhere, and lists each command in $HOME/commands.
while [ $# -gt 2 ]; do shift; done
# Ansible first asks ssh which options it knows.
[ "$1" = -o ] && exit 0
host=$1
program=${2%% *}
word=${2#* }
repeats=$(grep -cFx -- "$host $program $word" "$HOME/commands")
printf '%s\n' "$host $program $word" >>"$HOME/commands"
printf '%s' "value-$word-$repeats"
case $program-$repeats in
  /opt/broken-* | /opt/flaky-0) exit 3 ;;
esac
