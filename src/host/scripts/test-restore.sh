# shellcheck shell=sh
# Follows scratch-etcd.sh. Prints etcd's response to a range request over all keys, then the number of keys of each
# resource of Kubernetes, and then the number of Secrets that each key for encryption at rest has encrypted.
start_etcd unix://client:0
get() { ask --command-timeout=10m get --prefix "$@"; }
get '' --keys-only --limit=1 --write-out=json && get '' --keys-only > listed || exit 1
# With another --etcd-prefix, the namespace that every cluster has shows where Kubernetes keeps its keys.
prefix=$(sed -n 's|/namespaces/kube-system$|/|p' listed | awk '!shortest || length < length(shortest) { shortest = $0 } END { print shortest }')
prefix=${prefix:-/registry/}
PREFIX=$prefix awk 'index($0, ENVIRON["PREFIX"]) == 1 && split(substr($0, length(ENVIRON["PREFIX"]) + 1), part, "/") > 1 {
  resource = part[1] ~ /[.]/ ? part[2] "." part[1] : part[1]
  if (resource == "minions") resource = "nodes"
  if (resource == "services" && part[2] == "endpoints") resource = "endpoints"
  count[resource]++
}
END { for (resource in count) print count[resource], resource }' listed | sort -k 1,1nr -k 2
{ get --print-value-only -- "${prefix}secrets/" || touch failed; } | grep -aoE '^k8s:enc:[a-z]+:v[0-9]+:[[:alnum:]._-]+:' |
  sort | uniq -c | sed 's/^ *//'
[ ! -e failed ]
