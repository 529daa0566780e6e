#!/bin/bash
# The functions that the scripts of all platforms share. Each script defines `etcdctl_on NODE WORDS` and the folder BACKUPS.
set -eu

NODES=(node001 node002 node003)

# Like an administrator, it logs in to each node once.
on() { ssh -n -o ControlMaster=auto -o ControlPersist=30 -o "ControlPath=/run/floor-$$-%n" "$@"; }
address() { echo "10.141.0.${1#node00}"; }
peer_url() { echo "https://$(address "$1"):2380"; }
member_name() { echo "$1"; }
id_of() { etcdctl_on node001 'member list' | awk -F ', ' -v url="$(peer_url "$1")" '$4 == url { print $1 }'; }
check() { etcdctl_on "$1" 'endpoint health'; }

await() {
  local deadline=$((SECONDS + 600))
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "waited in vain for: $*" >&2; exit 1; }
    sleep 0.1
  done
}

# Runs a function for each node at once, as pdsh does.
on_all() {
  local node job jobs=()
  for node in "${NODES[@]}"; do "$1" "$node" & jobs+=($!); done
  for job in "${jobs[@]}"; do wait "$job"; done
}

save() {
  on "$1" "mkdir -p $BACKUPS"
  etcdctl_on "$1" "snapshot save $BACKUPS/etcd-$1-$(date +%Y%m%d%H%M%S)"
}

# Prints the value of --initial-cluster for the nodes up to this one.
members_up_to() {
  local node
  for node in "${NODES[@]:0:${1#node00}}"; do echo "$(member_name "$node")=$(peer_url "$node")"; done | paste -sd ,
}

add_learner() { await etcdctl_on node001 "member add $(member_name "$1") --learner --peer-urls=$(peer_url "$1")"; }
remove() { await etcdctl_on node001 "member remove $(id_of "$1")"; }

promote() {
  local id
  id=$(id_of "$1")
  await etcdctl_on node001 "member list | grep -q '^$id, started'"
  await etcdctl_on node001 "member promote $id"
}

# Replaces the data of a stopped member with those of SNAPSHOT.
restore_data() {
  on "$1" 'rm -rf /var/lib/etcd/member /var/lib/etcd/restored'
  etcdctl_on "$1" "snapshot restore $SNAPSHOT --name $(member_name "$1") --data-dir /var/lib/etcd/restored \
    --initial-cluster-token floor --initial-cluster $(members_up_to node003) --initial-advertise-peer-urls $(peer_url "$1") ${2:-}"
  on "$1" 'cd /var/lib/etcd && mv restored/member . && rmdir restored && chown -R --reference=. member'
}
