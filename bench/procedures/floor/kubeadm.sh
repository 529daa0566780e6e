#!/bin/bash
# The least that a procedure can take under kubeadm: the commands of Kubernetes' manual and one snapshot, until the API servers are
# ready. Runs on the head node: kubeadm.sh PROCEDURE [SNAPSHOT]
source "${0%/*}/common.sh"

BACKUPS=/var/backups/etcd
KUBERNETES=/etc/kubernetes
PKI=$KUBERNETES/pki/etcd

# Unlike quorate, the script gets an etcdctl for the nodes.
cp --update /usr/bin/etcdctl /cm/shared/etcdctl
etcdctl_on() {
  on "$1" "/cm/shared/etcdctl --cacert=$PKI/ca.crt --cert=$PKI/healthcheck-client.crt --key=$PKI/healthcheck-client.key $2"
}

disable() { on "$1" "cd $KUBERNETES; [ ! -e manifests/$2.yaml ] || mv manifests/$2.yaml $2.yaml.stopped"; }

# The new annotation makes it a new pod, to which the kubelet's back-off does not apply.
start() { on "$1" "cd $KUBERNETES; sed -i '/^  annotations:/a\    floor: started' $2.yaml.stopped; mv $2.yaml.stopped manifests/$2.yaml"; }
start_etcd() { start "$1" etcd; }

# The API server is killed, because it would take half a minute to end.
stop() {
  disable "$1" kube-apiserver
  disable "$1" etcd
  await on "$1" '! pkill -KILL -x kube-apiserver && ! pgrep -x etcd'
}

await_api_server() { await on "$1" "curl --fail --max-time 2 --cacert $KUBERNETES/pki/ca.crt https://$(address "$1"):6443/readyz"; }

start_api_server() {
  start "$1" kube-apiserver
  await_api_server "$1"
}

restore_on() {
  stop "$1"
  restore_data "$1" '--bump-revision 1000000000 --mark-compacted'
}

case $1 in
  # The manifest of node003, which joined last, already lists all members.
  replace-failed-member)
    save node001
    stop node003
    remove node003
    add_learner node003
    start_etcd node003
    promote node003
    start_api_server node003
    ;;
  replace-node)
    save node001
    remove node003
    key=$(on node001 kubeadm certs certificate-key)
    on node001 "{ printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\ncertificateKey: $key\nlocalAPIEndpoint: {advertiseAddress: 10.141.0.1}\n---\n'
      kubectl --kubeconfig $KUBERNETES/admin.conf get configmap kubeadm-config -n kube-system -o 'jsonpath={.data.ClusterConfiguration}'
      } > upload.yml && kubeadm init phase upload-certs --upload-certs --config upload.yml"
    join=$(on node001 kubeadm token create --print-join-command --certificate-key "$key")
    on node004 "$join --apiserver-advertise-address $(address node004)"
    await_api_server node004
    ;;
  restore-cluster)
    SNAPSHOT=$2
    on_all restore_on
    on_all start_etcd
    await etcdctl_on node001 'endpoint health --cluster'
    save node001
    on_all start_api_server
    ;;
esac
