# shellcheck shell=sh
# Joins the control plane with the configuration `$1`, and records the success in `JOIN_RECORD`, so that the join is not
# mistaken for a failed one even if quorate is killed. Errors and warnings are held back until the end, so that the
# phases of kubeadm show as its progress.
exec 3>&1
errors=$(kubeadm join --config "$1" 2>&1 >&3) && echo joined >> "$JOIN_RECORD" && exit
printf '%s\n' "$errors" >&2
exit 1
