# shellcheck shell=sh
# Follows scratch-etcd.sh, in a network namespace of its own. Starts the API server `$API_SERVER` on the scratch etcd, with
# the options in the lines of `$API_OPTIONS`, and reads the resources `$KINDS` (by default all) of the namespace
# `$EXPORTED_NAMESPACE` (by default all), once for each field selector in the lines of `$SELECTORS`. The objects are stored
# below `$KEY_PREFIX`.
#
# It writes the file `$RESULT`, and prints its size. Each line there begins with a word that says what the rest is;
# platforms/kubernetes/export/objects.ts reads them.
ip link set lo up || fail 'a private network cannot be set up' 1
start_etcd http://127.0.0.1:2379

report() { sed "s/^/$1 /" >> "$RESULT" || fail "$RESULT cannot be written" 1; }
# The keys are listed first, because the API server adds some.
get_keys() { ask --command-timeout=10m get --prefix --keys-only "$@"; }
get_keys --limit=1 --write-out=json '' > totals && get_keys -- "$KEY_PREFIX" > listed || exit 1
awk 'NF { key = substr($0, length(ENVIRON["KEY_PREFIX"]) + 1) }
  NF && (ENVIRON["EXPORTED_NAMESPACE"] == "" || index(key "/", "/" ENVIRON["EXPORTED_NAMESPACE"] "/")) { print key }' listed > keys
report range < totals
report key < keys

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

# Discovery learns of custom resources a little later, so it is compared with the keys.
awk -F / '$1 ~ /[.]/ { print $2 "." $1 }' keys | sort -u > custom
for _ in $(seq 30); do
  # This fails for APIs that pods serve, such as metrics. Their objects are not in this etcd.
  kube api-resources --verbs=list --output=name > served 2> error
  grep -qvxFf served custom || break
  sleep 1
done
kube api-resources --verbs=list --no-headers > resources 2> error
report resource < resources
if [ -z "$KINDS" ]; then
  KINDS=$(kube api-resources --namespaced --verbs=list --output=name 2> error | grep -vxE 'events(\.events\.k8s\.io)?' | paste -sd ,)
  [ -n "$KINDS" ] || fail "the scratch API server lists no resources: $(tail -n 1 error)" 1
fi

# Reports each object that the further arguments select, as one line of JSON after the word `$1`.
read_objects() {
  word=$1
  shift
  kube get --chunk-size=50 --output="jsonpath={range .items[*]}$word {@}{\"\\n\"}{end}" "$@" >> "$RESULT" 2> said && return
  grep -q . said || echo 'kubectl has failed without a message' > said
  # It may have stopped within a line.
  echo >> "$RESULT"
  report error < said
}
if [ -n "$EXPORTED_NAMESPACE" ]; then
  scope=--namespace=$EXPORTED_NAMESPACE
  read_objects namespace namespaces --field-selector="metadata.name=$EXPORTED_NAMESPACE"
else
  scope=--all-namespaces
  read_objects namespace namespaces --field-selector=status.phase=Terminating
fi
printf '%s\n' "$SELECTORS" > selectors
while IFS= read -r selector; do read_objects object "$KINDS" "$scope" --field-selector="$selector"; done < selectors

grep -xFf served custom > defined
while read -r name; do
  ! grep -qF "\"apiVersion\":\"${name#*.}/" "$RESULT" || read_objects definition customresourcedefinitions --field-selector="metadata.name=$name"
done < defined
! grep -qF '"kind":"PersistentVolumeClaim"' "$RESULT" || read_objects volume persistentvolumes
wc -c < "$RESULT"
