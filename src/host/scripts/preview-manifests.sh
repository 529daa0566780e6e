# shellcheck shell=sh
# Prints the manifests that kubeadm would write on this node with the configuration on standard input. kubeadm's dry run
# puts them into a temporary folder, and changes nothing else. It needs on-exit.sh and read-manifests.sh.
work=$(mktemp -d) || exit
clean_up() { rm -rf -- "$work"; }
on_exit clean_up
cat > "$work/configuration"
mkdir "$work/manifests"
preview() {
  KUBEADM_INIT_DRYRUN_DIR=$work/manifests kubeadm init phase "$@" --dry-run --config "$work/configuration" > /dev/null
}
preview control-plane all && preview etcd local || exit
# Older versions of kubeadm create a folder of their own below that one, for each phase.
for folder in "$work/manifests" "$work"/manifests/tmp/* "$work"/manifests/kubeadm-*; do print_manifests "$folder"; done
