# shellcheck shell=sh
# Defines `own_pids PROGRAM`, which prints the IDs of the node's own processes of a program: those of its units and of
# its static pods. A node also shows the processes of all other pods, and these can have any name.
#
# An own process uses the node's network, and belongs to no pod that the API server has created. The ID of such a pod
# has dashes, unlike that of a static pod, and shows in the control group and in the mount of /etc/hosts. The node may
# itself run in a pod, which does not count. Any user may read all of this.
#
# The paths that grep prints have no blanks.
# shellcheck disable=SC2013
POD_ID='pod[0-9a-f]{8}[-_][0-9a-f_-]{27}|/pods/[0-9a-f-]{36}/etc-hosts'
is_in_pod() {
  pods=$(grep -ohsE "$POD_ID" "$1/cgroup" "$1/mountinfo") &&
    printf '%s\n' "$pods" | grep -qvxF -e "$(grep -ohsE "$POD_ID" /proc/self/cgroup /proc/self/mountinfo)"
}
# Each network namespace has its own inodes there. The shells of all supported systems have -ef.
# shellcheck disable=SC3013
has_other_network() { ! [ "$1/net/dev" -ef /proc/self/net/dev ]; }
# Prints the IDs of the processes of the program $1 that are in no pod, and for which the command $2 fails.
pids_unless() {
  for candidate in $(grep -lsxF -- "$1" /proc/[0-9]*/comm); do
    candidate=${candidate%/comm}
    "$2" "$candidate" || is_in_pod "$candidate" || echo "${candidate#/proc/}"
  done
}
pids_outside_pods() { pids_unless "$1" false; }
own_pids() { pids_unless "$1" has_other_network; }
