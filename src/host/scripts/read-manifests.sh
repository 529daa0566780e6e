# shellcheck shell=sh
# Defines `print_manifests FOLDER`, which prints every file that the kubelet would take for a manifest there. Each has a
# section `== manifest NAME`, whose lines begin with `|`.
print_manifests() {
  for file in "$1"/*; do
    [ -f "$file" ] || continue
    printf '== manifest %s\n' "$(basename -- "$file" | tr -d '\n')"
    head -c 65536 -- "$file" | awk '{ print "|" $0 }'
  done
}
