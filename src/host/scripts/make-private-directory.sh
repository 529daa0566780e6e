# shellcheck shell=sh
# Creates the directory `$1` and its missing parents, for their owner alone.
umask 077; mkdir -p -- "$1"
