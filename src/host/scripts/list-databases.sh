# shellcheck shell=sh
# Lists the databases of etcd in the data directories that are the arguments, and in all folders whose paths begin like
# them, where people and quorate move data aside. For each it prints its size, the time of its last change and its path,
# and then a NUL. It fails if a folder cannot be searched.
for data; do
  for place in "$data"*; do
    [ ! -d "$place" ] || find -H "$place" -maxdepth 6 -type f -path '*/snap/db' -printf '%s %Ts %p\0' || exit
  done
done
