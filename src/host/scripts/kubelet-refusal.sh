# shellcheck shell=sh
# Defines the shell function `kubelet_refusal`, which prints why the kubelet has not admitted the static pod `$1` with
# the manifest `$2`. The kubelet decides that only once, so the refusal holds until it restarts or the manifest changes.
# It needs `OWN_PIDS`.

kubelet_refusal() {
  kubelet=$(own_pids kubelet | head -n 1)
  [ -n "$kubelet" ] && [ -e "$2" ] || return 1
  timeout 1 journalctl --boot "_PID=$kubelet" --no-pager --output=cat --reverse --since="@$(stat -c %Z -- "$2")" 2>/dev/null |
    grep -m 1 -E "(admission denied|Failed to admit pod).*kube-system/$1-" |
    sed 's/^[^]]*] /'"$REFUSES_POD"': /; s/\\*"/"/g; s/ pod\(UID\)*="[^"]*"//g' | cut -c 1-700 | grep .
}
