#!/bin/sh
# Starts the Node of this release with the C library beside this script. Only Node gets it: programs that it starts use the system's.
here=$(dirname -- "$(readlink -f -- "$0")")
exec "$here"/ld-linux-*.so.* --library-path "$here:$here/atomic" "$here"/../runtime/node "$@"
