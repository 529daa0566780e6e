# shellcheck shell=sh
# Lets every certificate expire that kubeadm has issued on this node, as happens a year after its last upgrade.
cd /etc/kubernetes/pki || exit
expire() {
  openssl x509 -x509toreq -copy_extensions copy -in "$1.crt" -signkey "$1.key" |
    openssl x509 -req -copy_extensions copy -CA "$2.crt" -CAkey "$2.key" -days -1 -out /tmp/expired
  cat /tmp/expired > "$1.crt"
}
for name in etcd/server etcd/peer etcd/healthcheck-client apiserver-etcd-client; do expire $name etcd/ca; done
for name in apiserver apiserver-kubelet-client; do expire $name ca; done
expire front-proxy-client front-proxy-ca
for file in ../admin.conf ../controller-manager.conf ../scheduler.conf; do
  sed -n 's/.*client-certificate-data: //p' $file | base64 -d > /tmp/user.crt
  sed -n 's/.*client-key-data: //p' $file | base64 -d > /tmp/user.key
  expire /tmp/user ca
  sed -i "s|\(client-certificate-data:\) .*|\1 $(base64 -w 0 /tmp/user.crt)|" $file
done
