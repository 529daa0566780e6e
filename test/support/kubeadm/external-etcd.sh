# shellcheck shell=sh
# Sets up a member of kubeadm's external etcd on this host, whose address is $1. $2 lists all members. The folder
# /cm/shared/external has the authority, the kubelet's settings and the cluster's configuration.
shared=/cm/shared/external
mkdir -p /etc/kubernetes/pki/etcd /etc/kubernetes/manifests /etc/systemd/system/kubelet.service.d
cp $shared/ca.crt $shared/ca.key /etc/kubernetes/pki/etcd
cp $shared/kubelet.yml /etc/kubernetes/standalone.yml
printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/kubelet --config=/etc/kubernetes/standalone.yml\n' \
  > /etc/systemd/system/kubelet.service.d/standalone.conf
sed -e "s/ADDRESS/$1/" -e "s|MEMBERS|$2|" $shared/member.yml > /root/kubeadm.yml
for name in server peer healthcheck-client; do kubeadm init phase certs etcd-$name --config /root/kubeadm.yml; done
rm /etc/kubernetes/pki/etcd/ca.key
kubeadm init phase etcd local --config /root/kubeadm.yml
systemctl daemon-reload
systemctl restart kubelet
