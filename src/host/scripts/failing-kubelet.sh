# shellcheck shell=sh
# Succeeds, and prints the kubelet's last error, if it keeps exiting although kubeadm has configured it. Until then it
# always exits, and kubeadm's own restart resets the count.
[ -e /var/lib/kubelet/config.yaml ] || exit 1
state=$(systemctl show --property=NRestarts,SubState kubelet)
case $state in *SubState=auto-restart*) ;; *) exit 1 ;; esac
[ "$(printf '%s\n' "$state" | sed -n 's/^NRestarts=//p')" -ge 2 ] || exit 1
journalctl --unit=kubelet --lines=400 --no-pager --output=cat | grep -E '^([EF][0-9]{4} |Error: )' | tail -n 1 |
  sed 's/^[EF][^]]*] //' | cut -c 1-300
