# shellcheck shell=sh disable=SC2154 # The script that reads this file sets the variables.
# Sends a snapshot off the site, for the script etcd-snapshot. Installed and removed by: quorate run schedule-snapshots
#
# The copy is SNAPSHOT-HOST.tar.gz.age. Its archive has the file `snapshot`, and may have the files of Kubernetes below `files`. The side
# file SNAPSHOT-HOST.history is not encrypted. It is sent last, so it shows that the copy is complete.
for config in "${0%.trial}.rclone.conf" "$0.rclone.conf"; do
  [ ! -e "$config" ] || export RCLONE_CONFIG="$config"
done
# systemd sets no HOME.
export HOME="${HOME:-/root}"

# A transfer that hangs would hold up all later snapshots. For remotes that take no stream, such as OneDrive and Nextcloud, rclone first
# writes the encrypted copy to a temporary file, for which /tmp may be too small.
transfer() {
  TMPDIR=$directory timeout --kill-after=60 3600 rclone --quiet --contimeout 20s --low-level-retries 3 "$@" 9>&-
}

# Prints the script, for bash on the host of an API server, that prints an archive of the files of Kubernetes.
collecting_script() {
  cat <<'END'
set -o pipefail
settings=$(cat /etc/kubernetes/manifests/kube-{apiserver,controller-manager}.yaml /etc/kubernetes/kube-apiserver.yaml.stopped 2> /dev/null
  systemctl cat kube-apiserver kube-controller-manager 2> /dev/null)
[[ $settings == *kube-apiserver* ]] || { echo "$(uname -n) has no API server of Kubernetes" >&2; exit 1; }
set -f
paths_after() { grep -oE -- "$1[\"']?/[^[:space:]\"']*" <<< "$settings" | sed 's|^[^/]*||'; }
# Prints the files of this host that a path in a container may stand for.
on_host() {
  [ ! -f "$1" ] || echo "$1"
  for mount in $(paths_after 'mountPath: '); do
    [[ $1/ == "${mount%/}"/* ]] || continue
    for volume in $(paths_after ' path: '); do [ ! -f "${volume%/}${1#"${mount%/}"}" ] || echo "${volume%/}${1#"${mount%/}"}"; done
  done
}
for path in $(paths_after '--encryption-provider-config[= ]'); do
  [ -n "$(on_host "$path")" ] || { echo "the key for encryption at rest, $path, is not on $(uname -n)" >&2; exit 1; }
done
{
  find /etc/kubernetes/ /var/lib/kubelet/config.yaml -path /etc/kubernetes/tmp -prune -o -xtype f -size -1024k -print 2> /dev/null
  # What a link leads to within /etc/kubernetes, as kubespray's pki does, is in the copy under its real name.
  find /etc/kubernetes/ -type l -xtype d | while read -r link; do
    [[ $(readlink -f "$link")/ == "$(readlink -f /etc/kubernetes)"/* ]] || find "$link/" -xtype f -size -1024k
  done
  # kubeadm's certificatesDir may be anywhere, and the flags do not name all of its authorities.
  for path in $(paths_after '--client-ca-file[= ]' | grep -v '^/etc/kubernetes/'); do
    for name in {ca,front-proxy-ca,etcd/ca}.{crt,key} etcd/{server,peer}.crt; do on_host "${path%/*}/$name"; done
  done
  for path in $(paths_after '--[a-z-]*(config|file|key|certificate)[= ]'); do on_host "$path"; done
  true
} | grep -x '[[:alnum:]_./@+~-]*' | sed 's|^/||' | sort -u |
  tar --create --directory / --dereference --hard-dereference --files-from -
END
}

# Puts the files of Kubernetes into the directory $1. A head node without an API server gets them from another host.
collect_kubernetes_files() {
  collecting_script | bash -s > "$1.tar" 2> "$1.errors" || {
    for node in $(option api_hosts | tr , ' ') ''; do
      [ -n "$node" ] || { paste -sd ';' "$1.errors" >&2 && return 1; }
      ! collecting_script | ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=15 -- "$node" bash -s > "$1.tar" 2>> "$1.errors" || break
    done
  }
  mkdir "$1" && tar --extract --preserve-permissions --directory "$1" --file "$1.tar"
}

# Sends the new snapshot as $1, and its side file. $work is a private directory in memory.
send() {
  copy=$1
  set -- --directory "$directory" --transform "s/^$name\$/snapshot/" "$name"
  if [ "$(option kubernetes_files)" = true ]; then
    collect_kubernetes_files "$work/files" || return
    set -- --directory "$work" files "$@"
  fi
  option recipient | tr , '\n' > "$work/recipients"
  if ! { nice tar --create --gzip "$@" || touch "$work/broken"; } | { age --recipients-file "$work/recipients" || touch "$work/broken"; } |
    transfer rcat -- "$folder$copy.tar.gz.age" || [ -e "$work/broken" ]; then
    transfer deletefile --retries 1 -- "$folder$copy.tar.gz.age" 2> /dev/null
    return 1
  fi
  { echo "name=$copy.tar.gz.age" && cat "$directory/$name.history" && echo "kubernetes_files=$(option kubernetes_files)"; } > "$work/$copy.history" &&
    transfer rcat -- "$folder$copy.history" < "$work/$copy.history"
}

# Succeeds if the side files prove that the copy $2 continues the data of $1. A cluster that has started empty keeps its ID, so the ID alone
# is no proof.
supersedes() {
  continues "$1" "$2" && [ -n "$(recorded "$1" cluster_id)" ] &&
    { [ -n "$(recorded "$1" identity)" ] || [ "$(recorded "$1" history)" = "$(recorded "$2" history)" ]; }
}

# Deletes this cluster's copies beyond `remote_keep`, but never the new one, $1. All hosts rank the copies by name, so none of them
# deletes the newest.
prune_remote() {
  transfer copy --max-depth 1 --max-size 2k --include "etcd-$cluster-*.history" -- "$folder" "$work/side" || return
  # shellcheck disable=SC2231 # The stamp is a pattern.
  for file in "$work/side/etcd-$cluster-"$stamp-*.history; do
    ! supersedes "${file%.history}" "$work/$1" || basename "$file" .history
  done | LC_ALL=C sort -r | beyond "$(option remote_keep)" | while read -r old; do
    [ "$old" != "$1" ] || continue
    transfer delete --max-depth 1 --include "/$old.tar.gz.age" -- "$folder" && transfer deletefile -- "$folder$old.history" || exit
    echo "deleted $folder$old.tar.gz.age"
  done
}

# Sends the new snapshot to the remote, and prunes there. The first line of stderr gives the reason of a failure.
copy_off_site() (
  umask 077
  folder=$(option remote | sed 's|[^:/]$|&/|')
  work=$(mktemp -d -p /dev/shm) || exit
  trap 'rm -rf -- "$work"' EXIT
  trap 'exit 143' HUP INT TERM
  for program in age rclone; do
    command -v "$program" > /dev/null || { echo "$program is not installed" >&2; exit 1; }
  done
  label=$name-$(uname -n | tr -cd 'A-Za-z0-9_.-')
  send "$label" || exit
  if [ -n "$trial" ]; then
    # The credentials may allow only uploads.
    for file in "$label.history" "$label.tar.gz.age"; do transfer deletefile --retries 1 -- "$folder$file" 2> /dev/null; done
    exit 0
  fi
  echo "sent_to=$(option remote)" >> "$directory/$name.history"
  echo "$folder$label.tar.gz.age is its copy"
  [ "$(option remote_keep)" = 0 ] || prune_remote "$label"
)
