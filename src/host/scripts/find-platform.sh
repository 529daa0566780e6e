# shellcheck shell=sh
# Prints `manifest` if the kubelet runs etcd on a node of Kubernetes, and `standalone` if it does so on another host.
# Otherwise it prints `bcm` on a node of BCM, `unit` if systemd runs etcd, and nothing on all other hosts.

if [ -e "$ETCD_MANIFEST" ] || [ -e "$STOPPED_ETCD_MANIFEST" ]; then
  if [ -e "$KUBELET_CONF" ] || [ -e "$API_SERVER" ] || [ -e "$STOPPED_API_SERVER" ]; then echo manifest; else echo standalone; fi
elif [ -e "$1" ]; then echo bcm
elif systemctl is-active --quiet etcd; then echo unit; fi
