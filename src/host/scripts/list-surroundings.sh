# shellcheck shell=sh
# Lists what surrounds etcd on a node, in one section for each kind of thing and one line for each thing. A kind that
# cannot be listed in time gets no section, so that it does not seem to be gone.
#
# The words in single quotes are programs for awk.
# shellcheck disable=SC2016

LC_ALL=C; export LC_ALL
# Container networks and fail2ban keep changing these interfaces and chains by themselves.
volatile_interface='(cali|veth|cni|flannel|cilium|lxc|docker|tunl|vxlan|kube-|weave|br-)'
volatile_chain='(KUBE-|kube-proxy|cali|CNI-|CILIUM|DOCKER|FLANNEL|WEAVE|f2b-)'
# These settings can keep a member from connecting, listening or getting memory.
kernel_settings='net/core/somaxconn net/core/?mem_max net/netfilter/nf_conntrack_max net/ipv6/conf/all/disable_ipv6'
kernel_settings="$kernel_settings net/ipv4/ip_local_* net/ipv4/ip_nonlocal_bind net/ipv4/conf/all/rp_filter net/ipv4/conf/all/arp_ignore"
kernel_settings="$kernel_settings net/ipv4/tcp_?mem net/ipv4/tcp_retries2 net/ipv4/tcp_keepalive_time net/ipv4/neigh/default/gc_thresh3"
kernel_settings="$kernel_settings fs/file-max fs/nr_open kernel/pid_max vm/max_map_count vm/overcommit_memory"
# Prints the section $1, which is the output of the remaining arguments as the awk program $2 selects it.
list() {
  kind=$1 selection=$2
  shift 2
  listed=$(timeout 1 "$@" </dev/null) || return
  echo "== $kind"
  printf '%s\n' "$listed" | awk '
    function show(line) { gsub(/[ \t]+/, " ", line); gsub(/^ | $/, "", line); if (line != "" && shown++ < 100) print "|" substr(line, 1, 200) }'"
    $selection"
}
{
  has_iptables=0
  list iptables '/'"$volatile_chain"'/ { next } /^[*]/ { table = "-t " substr($1, 2) }
    /^-A / { show(table " " $0) } /^:/ && $2 == "DROP" { show(table " -P " substr($1, 2) " DROP") }' iptables-save && has_iptables=1
  # The tables that iptables manages have just been listed in its own words.
  list nftables '$1 == "table" { table = $2 " " $3; chain = ""; isListed = '$has_iptables' && table ~ /^ip (filter|nat|mangle|raw)$/ }
    $1 == "chain" { chain = $2; next } $1 == "}" { chain = "" }
    chain == "" || isListed || (table " " chain " " $0) ~ /'"$volatile_chain"'/ { next }
    $1 == "type" { if (/policy drop/) show(table " " chain " policy drop"); next }
    { show(table " " chain " " $0) }' nft --stateless list ruleset
  list routes '!/ dev '"$volatile_interface"'|proto bird|table local/ { sub(/ src [^ ]+/, ""); show($0) }' ip -4 -o route show table all
  list routing-rules '!/from all lookup (local|main|default) *$/ { $1 = ""; show($0) }' ip rule
  list fixed-neighbours '!/ dev '"$volatile_interface"'/ { show($0) }' ip neighbour show nud permanent
  list queues '$2 ~ /^(netem|tbf|htb|hfsc|ingress|blackhole|plug|[pb]fifo)$/ && !/ dev '"$volatile_interface"'/ { $1 = $3 = ""; sub(/ refcnt [0-9]+/, ""); show($0) }' tc qdisc show
  list own-addresses '$2 !~ /^'"$volatile_interface"'/ && !/ (temporary|link) / { show($4 " on " $2) }' ip -o address
  list mtus '$2 !~ /^'"$volatile_interface"'/ && /[<,]UP[,>]/ { sub(/[@:].*/, "", $2); show($5 " on " $2) }' ip -o link
  list host-entries '{ sub(/#.*/, ""); show($0) }' cat /etc/hosts
  list resolver '$1 ~ /^(nameserver|search|options|hosts:)$/ { show($0) }' sh -c 'cat /etc/resolv.conf /etc/nsswitch.conf; true'
  list localhost 'NR == 1 { show($1) }' getent ahostsv4 localhost
  list kernel-settings '{ sub(/:/, " = "); gsub(/\//, "."); show($0) }' sh -c 'cd /proc/sys && { grep -s "" '"$kernel_settings"'; true; }'
  list file-systems '$2 !~ /^\/(proc|sys|dev|run|snap|home|var\/lib\/(kubelet|containerd|containers|docker))(\/|$)/ {
    show($2 " (" $3 ($4 ~ /^ro(,|$)/ ? ", read-only" : "") ($4 ~ /noexec/ ? ", noexec" : "") ")") }' cat /proc/mounts
  list services '$1 ~ /[.](service|timer)$/ && $1 !~ /^(etcd[.]service|user@|user-runtime|systemd-|ssh|getty|serial-getty|packagekit|polkit)/ { show($1) }' \
    systemctl list-units --type=service,timer --state=running,waiting --no-legend --plain
} 2>/dev/null
exit 0
