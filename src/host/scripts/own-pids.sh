# shellcheck shell=sh
# Defines `own_pids PROGRAM`, which prints the IDs of the node's own processes of a program: those of its units and of
# its static pods. A node also shows the processes of all other pods, and these can have any name.
#
# An own process uses the node's network, and belongs to no pod that the API server has created. The ID of such a pod
# has dashes, unlike that of a static pod, and shows in the control group and in the mount of /etc/hosts. The node may
# itself run in a pod, which does not count. Any user may read all of this.
pods_of() { grep -ohsE 'pod[0-9a-f]{8}[-_][0-9a-f_-]{27}|/pods/[0-9a-f-]{36}/etc-hosts' "$1/cgroup" "$1/mountinfo"; }
pids_outside_pods() {
  grep -lsxF -- "$1" /proc/[0-9]*/comm | while IFS=/ read -r _ _ candidate _; do
    pods=$(pods_of "/proc/$candidate") && printf '%s\n' "$pods" | grep -qvxF -e "$(pods_of /proc/self)" && continue
    echo "$candidate"
  done
}
own_pids() {
  for candidate in $(pids_outside_pods "$1"); do
    # Each network namespace has its own inodes there. The shells of all supported systems have -ef.
    # shellcheck disable=SC3013
    if [ "/proc/$candidate/net/dev" -ef /proc/self/net/dev ]; then echo "$candidate"; fi
  done
}
