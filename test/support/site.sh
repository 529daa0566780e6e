# shellcheck shell=sh
# The head node of a simulated site (site.ts), as the first process of new namespaces: `site.sh FOLDER SSHD`. It starts the hosts of FOLDER/hosts
# and routes between them. Everything ends with its input.
set -eu
site=$1 sshd=$2
hostname head
for file in hosts passwd; do mount --bind "$site/$file" "/etc/$file"; done
mount -t tmpfs tmpfs /run
ip link set lo up
ip address add 10.200.255.254/32 dev lo
echo 1 > /proc/sys/net/ipv4/ip_forward

# The kernel learns at most 1,024 neighbours for all namespaces together, so these are permanent, and there is no IPv6.
mac=02:00:00:00:00:01
grep -v -w head "$site/hosts" | while read -r address name; do
  ip netns add "$name"
  ip -batch - << END
link add $name address $mac type veth peer name eth0 address $mac netns $name
link set $name addrgenmode none
link set $name up
route add $address dev $name
neighbour add $address lladdr $mac dev $name
END
  # shellcheck disable=SC2016
  nsenter --net="/run/netns/$name" unshare --mount --uts sh -ec '
    ip -batch -
    hostname "$2"
    mkdir -p "$1/run/$2/sshd"
    mount --bind "$1/run/$2" /run
    "$3" -f "$1/sshd_config"' sh "$site" "$name" "$sshd" << END
link set eth0 addrgenmode none
link set eth0 up
address add $address/32 dev eth0
route add default via 10.200.255.254 dev eth0 onlink
neighbour add 10.200.255.254 lladdr $mac dev eth0
END
done
# sshd writes this file when it listens.
for run in "$site"/run/*; do
  until [ -s "$run/sshd.pid" ]; do sleep 0.1; done
done
echo ready
# While it waits for `cat`, the shell also reaps orphans.
cat
