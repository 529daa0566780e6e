# shellcheck shell=sh
# Follows scratch-etcd.sh, in a network namespace of its own. Starts the API server `$API_SERVER` on the scratch etcd, with
# the options in the lines of `$API_OPTIONS`, and reads the resources `$KINDS` (by default all) of the namespace
# `$EXPORTED_NAMESPACE` (by default all). It prints the lines `namespace`, `objects`, `definitions`, `volumes` and
# `errors`, each with kubectl's output, compressed and in base64.
ip link set lo up || fail 'a private network cannot be set up' 1
start_etcd http://127.0.0.1:2379

token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "$token,quorate,1,system:masters" > tokens
openssl genrsa -out accounts.key 2048 2> error || fail "$(tail -n 1 error)" 1
cat > kubeconfig << END
clusters: [{name: scratch, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]
users: [{name: scratch, user: {token: "$token"}}]
contexts: [{name: scratch, context: {cluster: scratch, user: scratch}}]
current-context: scratch
END
ln -s "$API_SERVER" scratch-api || exit
set -f
IFS='
'
# shellcheck disable=SC2086 # Each line is an option.
env -i nice ./scratch-api --etcd-servers=http://127.0.0.1:2379 --etcd-compaction-interval=0 --watch-cache=false \
  --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=6443 --endpoint-reconciler-type=none --cert-dir=certs \
  --token-auth-file=tokens --authorization-mode=RBAC --enable-priority-and-fairness=false --service-account-issuer=https://scratch \
  --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key $API_OPTIONS > api-log 2>&1 &
api=$!
servers="$api $servers"
unset IFS

kube() { kubectl --kubeconfig=kubeconfig --cache-dir=cache "$@"; }
# Only what discovery needs is waited for. One object that cannot be read keeps the API server from becoming ready.
is_ready() {
  for hook in start-apiextensions-controllers crd-informer-synced apiservice-registration-controller kube-apiserver-autoregistration; do
    kube get --request-timeout=5s --raw "/readyz/poststarthook/$hook" > /dev/null 2>&1 || return
  done
  kube get --request-timeout=5s --raw /readyz/autoregister-completion > /dev/null 2>&1
}
last_error() { grep -E '^(Error|[EF][0-9]+ )' api-log | tail -n 1 | grep . || tail -n 1 api-log; }
deadline=$(($(date +%s) + 600))
until is_ready; do
  kill -0 "$api" 2> /dev/null || fail "the scratch API server has ended: $(last_error)" 1
  [ "$(date +%s)" -lt "$deadline" ] || fail "the scratch API server is not ready after ten minutes: $(last_error)" 1
  sleep 1
done

read_objects() { kube get --output=json --ignore-not-found "$@" 2>> errors; }
if [ -z "$KINDS" ]; then
  # Discovery learns of custom resources a little later, so it is compared with the keys.
  ask --command-timeout=10m get --prefix --keys-only /registry/ > keys || exit 1
  awk -F / -v namespace="$EXPORTED_NAMESPACE" '$3 ~ /[.]/ && NF == 6 && $5 == namespace { print $4 "." $3 }' keys | sort -u > stored
  for _ in $(seq 30); do
    # This fails for APIs that pods serve, such as metrics. Their objects are not in this etcd.
    kube api-resources --namespaced --verbs=list --output=name > served 2> error
    grep -vxFf served stored > unserved || break
    sleep 1
  done
  sed 's/.*/error: the API server does not serve &/' unserved >> errors
  KINDS=$(grep -vxE 'events(\.events\.k8s\.io)?' served | paste -sd ,)
  [ -n "$KINDS" ] || fail "the scratch API server lists no resources: $(tail -n 1 error)" 1
  read_objects namespaces "$EXPORTED_NAMESPACE" > namespace
fi
if [ -n "$EXPORTED_NAMESPACE" ]; then scope=--namespace=$EXPORTED_NAMESPACE; else scope=--all-namespaces; fi
read_objects "$KINDS" "$scope" > objects

sed -n 's|^ *"apiVersion": "\([a-z0-9.-]*\)/.*|\1|p' objects | sort -u > groups
kube get customresourcedefinitions --output=name 2>> errors |
  awk 'FILENAME == "groups" { used[$0]; next } { group = $0; sub(/^[^\/]*\/[^.]*\./, "", group) } group in used' groups - > wanted
# shellcheck disable=SC2046 # Each line is a name.
[ ! -s wanted ] || read_objects $(cat wanted) > definitions
! grep -q '"kind": "PersistentVolumeClaim"' objects || read_objects persistentvolumes > volumes

for section in namespace objects definitions volumes errors; do
  [ ! -s "$section" ] || echo "$section $(gzip -c "$section" | base64 -w 0)"
done
