#!/bin/bash
# The least that a procedure can take on the practice cluster: the article's commands (etcd's own for a restore) and one snapshot, with
# no check that the next command does not need. Runs on the head node: floor.sh PROCEDURE [SNAPSHOT]
set -eu

OVERLAY=kube-default-etcd
NODES=(node001 node002 node003)

# Like an administrator, it logs in to each node once.
on() { ssh -n -o ControlMaster=auto -o ControlPersist=30 -o "ControlPath=/run/floor-$$-%n" "$@"; }
etcdctl_on() { on "$1" "module load etcd; etcdctl $2"; }
overlays() { cmsh -c "configurationoverlay; $1" > /dev/null; }
peer_url() { echo "https://10.141.0.${1#node00}:2380"; }
id_of() { etcdctl_on node001 'member list' | awk -F ', ' -v url="$(peer_url "$1")" '$4 == url { print $1 }'; }
pid_on() { on "$1" systemctl show --property=MainPID --value etcd; }
is_restarted() { local pid; pid=$(pid_on "$1"); [ "$pid" != 0 ] && [ "$pid" != "$2" ]; }
is_stopped() { [ "$(pid_on "$1")" = 0 ]; }
await() { until "$@" > /dev/null 2>&1; do sleep 0.1; done; }

# Runs a function for each node at once, as pdsh does.
on_all() {
  local node job jobs=()
  for node in "${NODES[@]}"; do "$1" "$node" & jobs+=($!); done
  for job in "${jobs[@]}"; do wait "$job"; done
}

save() {
  etcdctl_on "$1" "snapshot save /cm/shared/backup/etcd/etcd-$1-$(date +%Y%m%d%H%M%S)"
}

# Section 6.
add() {
  local node=$1 id pid
  on "$node" 'rm -rf /var/lib/etcd/member'
  await etcdctl_on node001 "member add $node --learner --peer-urls=$(peer_url "$node")"
  id=$(id_of "$node")
  if cmsh -c 'configurationoverlay; list' | grep -q "^$OVERLAY-learners"; then
    overlays "use $OVERLAY-learners; append nodes $node; commit"
  else
    overlays "clone $OVERLAY $OVERLAY-learners; set priority 510; set allheadnodes no; set nodes; set categories; append nodes $node; roles; use etcd::host; append options \"--initial-cluster-state=existing\"; commit"
  fi
  await etcdctl_on node001 "member list | grep -q '^$id, started'"
  await etcdctl_on node001 "member promote $id"
  pid=$(pid_on "$node")
  overlays "use $OVERLAY-learners; removefrom nodes $node; ..; use $OVERLAY; append nodes $node; ..; commit"
  await is_restarted "$node" "$pid"
  await etcdctl_on "$node" 'endpoint health'
}

restore_on() {
  local node members=()
  for node in "${NODES[@]}"; do members+=("$node=$(peer_url "$node")"); done
  await is_stopped "$1"
  on "$1" 'rm -rf /var/lib/etcd/member /var/lib/etcd/restored'
  etcdctl_on "$1" "snapshot restore $SNAPSHOT --name $1 --data-dir /var/lib/etcd/restored --initial-cluster-token floor \
    --initial-cluster $(IFS=,; echo "${members[*]}") --initial-advertise-peer-urls $(peer_url "$1")"
  on "$1" 'cd /var/lib/etcd && mv restored/member . && rmdir restored && chown -R --reference=. member'
}

mkdir -p /cm/shared/backup/etcd
case $1 in
  extend-to-three)
    save node001
    add node002
    add node003
    ;;
  replace-failed-member)
    save node001
    overlays "use $OVERLAY; removefrom nodes node003; commit"
    await etcdctl_on node001 "member remove $(id_of node003)"
    await is_stopped node003
    add node003
    ;;
  snapshot)
    check() { etcdctl_on "$1" 'endpoint health'; }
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
