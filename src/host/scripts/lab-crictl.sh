# shellcheck shell=sh
# The practice cluster's stand-in for crictl. It has the commands that kubeadm 1.30 uses, and asks containerd.
ctr() { command ctr -n k8s.io "$@"; }
while :; do
  case $1 in
    -r | -i) shift 2 ;;
    -*) shift ;;
    *) break ;;
  esac
done
case $1 in
  info) ctr version > /dev/null && sed -n 's/^sandbox_image = "\(.*\)"$/\1/p' /etc/containerd/config.toml ;;
  inspecti) ctr images ls -q | grep -qxF -- "$2" ;;
  # There is no registry. Only the images of the add-ons are missing, and these do not run.
  pull) ;;
  # Each container counts as a pod, so that a reset removes them all.
  pods) ctr containers ls -q ;;
  stopp) ctr tasks rm --force "$2" || true ;;
  rmp) ctr containers rm "$2" || true ;;
  *) echo "this stand-in for crictl has no command $1" >&2; exit 1 ;;
esac
