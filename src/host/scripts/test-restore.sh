# shellcheck shell=sh
# Follows scratch-etcd.sh. Prints etcd's response to a range request over all keys, then the number of keys of each
# resource of Kubernetes, and then the number of Secrets that each key for encryption at rest has encrypted.
start_etcd unix://client:0
get() { ask --command-timeout=10m get --prefix "$@"; }
get '' --keys-only --limit=1 --write-out=json && get '' --keys-only > listed || exit 1
awk -F / '$1 == "" && $2 == "registry" && NF > 3 {
  resource = $3 ~ /[.]/ ? $4 "." $3 : $3
  if (resource == "minions") resource = "nodes"
  if (resource == "services" && $4 == "endpoints") resource = "endpoints"
  count[resource]++
}
END { for (resource in count) print count[resource], resource }' listed | sort -k 1,1nr -k 2 | head -n 500
{ get /registry/secrets/ --print-value-only || touch failed; } | grep -aoE '^k8s:enc:[a-z]+:v[0-9]+:[[:alnum:]._-]+:' |
  sort | uniq -c | sed 's/^ *//' | head -n 100
[ ! -e failed ]
