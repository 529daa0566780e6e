#!/bin/bash
# The least that a procedure can take under systemd: the commands of etcd's manual and one snapshot. Runs on the head node:
# systemd.sh PROCEDURE [SNAPSHOT]
source "${0%/*}/common.sh"

BACKUPS=/var/backups/etcd
SSL=/etc/ssl/etcd/ssl

etcdctl_on() {
  on "$1" "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=$SSL/ca.pem --cert=$SSL/member-$1.pem --key=$SSL/member-$1-key.pem $2"
}
member_name() { echo "etcd${1#node00}"; }

# Gives a new node a certificate, and the unit and the settings of node001.
set_up() {
  local root
  root=$(mktemp -d)
  on node001 "tar -cC / etc/etcd.env etc/systemd/system/etcd.service .$SSL/ca.pem" | tar -xC "$root"
  sed -i "s/node001/$1/g; s/10.141.0.1/$(address "$1")/g; s/=etcd1$/=$(member_name "$1")/" "$root/etc/etcd.env"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$1" -days 365 \
    -CA $SSL/ca.pem -CAkey $SSL/ca-key.pem -keyout "$root$SSL/member-$1-key.pem" -out "$root$SSL/member-$1.pem" \
    -addext basicConstraints=CA:FALSE -addext "subjectAltName=IP:$(address "$1"),IP:127.0.0.1"
  # shellcheck disable=SC2029 # SSL is meant to be expanded here.
  tar -cC "$root" etc | ssh "$1" "tar -xC / && chown etcd $SSL/member-* && install -d -o etcd -m 700 /var/lib/etcd && systemctl enable etcd"
  rm -r "$root"
}

add() {
  add_learner "$1"
  on "$1" "sed -i 's|_CLUSTER=.*|_CLUSTER=$(members_up_to "$1")|; s|_STATE=.*|_STATE=existing|' /etc/etcd.env"
  start "$1"
  promote "$1"
  await check "$1"
}

start() { on "$1" systemctl start --no-block etcd; }

restore_on() {
  on "$1" systemctl stop etcd
  restore_data "$1"
}

case $1 in
  extend-to-three)
    save node001
    for node in node002 node003; do
      set_up $node
      add $node
    done
    ;;
  replace-failed-member)
    save node001
    remove node003
    add node003
    ;;
  snapshot)
    on_all check
    on_all save
    ;;
  restore-cluster)
    SNAPSHOT=$2
    on_all restore_on
    on_all start
    await etcdctl_on node001 'endpoint health --cluster'
    save node001
    ;;
esac
