#!/bin/bash
# The least that a procedure can take on the practice cluster: the article's commands (etcd's own for a restore) and one snapshot, with
# no check that the next command does not need. Runs on the head node: bcm.sh PROCEDURE [SNAPSHOT]
source "${0%/*}/common.sh"

OVERLAY=kube-default-etcd
BACKUPS=/cm/shared/backup/etcd

etcdctl_on() { on "$1" "module load etcd; etcdctl $2"; }
overlays() { cmsh -c "configurationoverlay; $1" > /dev/null; }
pid_on() { on "$1" systemctl show --property=MainPID --value etcd; }
is_restarted() { local pid; pid=$(pid_on "$1"); [ "$pid" != 0 ] && [ "$pid" != "$2" ]; }
is_stopped() { [ "$(pid_on "$1")" = 0 ]; }

# Section 6. A second argument says that the learners' overlay does not exist yet.
add() {
  local node=$1 pid
  on "$node" 'rm -rf /var/lib/etcd/member'
  add_learner "$node"
  if [ $# = 1 ] && cmsh -c 'configurationoverlay; list' | grep -q "^$OVERLAY-learners"; then
    overlays "use $OVERLAY-learners; append nodes $node; commit"
  else
    overlays "clone $OVERLAY $OVERLAY-learners; set priority 510; set allheadnodes no; set nodes; set categories; append nodes $node; roles; use etcd::host; append options \"--initial-cluster-state=existing\"; commit"
  fi
  promote "$node"
  pid=$(pid_on "$node")
  overlays "use $OVERLAY-learners; removefrom nodes $node; ..; use $OVERLAY; append nodes $node; ..; commit"
  await is_restarted "$node" "$pid"
  await etcdctl_on "$node" 'endpoint health'
}

restore_on() {
  await is_stopped "$1"
  restore_data "$1"
}

case $1 in
  extend-to-three)
    save node001
    add node002
    add node003
    ;;
  replace-failed-member)
    save node001
    overlays "use $OVERLAY; removefrom nodes node003; commit"
    remove node003
    await is_stopped node003
    add node003
    ;;
  replace-node)
    save node001
    overlays "use $OVERLAY; removefrom nodes node003; commit"
    remove node003
    add node004 first
    ;;
  snapshot)
    on_all check
    on_all save
    ;;
  restore-cluster)
    SNAPSHOT=$2
    systemctl stop kube-apiserver
    overlays "use $OVERLAY; set nodes; commit"
    on_all restore_on
    overlays "use $OVERLAY; append nodes ${NODES[*]}; commit"
    await etcdctl_on node001 'endpoint health --cluster'
    save node001
    systemctl start kube-apiserver
    ;;
esac
