// Scripts for an etcd that the kubelet runs as a static pod.

import { examineScript } from './examine-node.ts';
import { MANIFEST as API_SERVER, STOPPED_MANIFEST as STOPPED_API_SERVER } from './find-api-server.ts';
import { KUBELET_REFUSAL } from './kubelet-refusal.ts';
import { OWN_PIDS, ownPid } from './own-pids.ts';
import { AS_CRI } from './pod-log.ts';
import { memberDataScript } from './read-member-data.ts';
import { IS_PROXY } from './read-settings.ts';

export const MANIFESTS = '/etc/kubernetes/manifests';
/** The kubelet runs etcd as long as this file exists. */
export const ETCD_MANIFEST = `${MANIFESTS}/etcd.yaml`;
/**
 * The path to which the manifest is moved to stop etcd. It is outside the manifests folder, because the kubelet would
 * run any copy there, whatever its name.
 */
export const STOPPED_ETCD_MANIFEST = '/etc/kubernetes/etcd.yaml.stopped';
/** The annotation of etcd's pod from which kubeadm learns the client URLs of the member. */
export const URL_ANNOTATION = 'kubeadm.kubernetes.io/etcd.advertise-client-urls';
/**
 * A glob for the etcd pod's log files, one per container start. The kubelet deletes them soon after the manifest is
 * moved away.
 */
export const POD_LOGS = '/var/log/pods/kube-system_etcd-*/etcd/*.log';
/** quorate saves the end of the pod's log here before it stops the pod. */
export const SAVED_LOG = '/var/log/etcd-stopped.log';
export const KUBELET_CONF = '/etc/kubernetes/kubelet.conf';

/**
 * Prints `manifest` if the kubelet runs etcd on a node of Kubernetes, `standalone` if it does so on another host, `unit`
 * if systemd runs etcd, and otherwise nothing.
 */
export const FIND_PLATFORM = `if [ -e ${ETCD_MANIFEST} ] || [ -e ${STOPPED_ETCD_MANIFEST} ]; then
  if [ -e ${KUBELET_CONF} ] || [ -e ${API_SERVER} ] || [ -e ${STOPPED_API_SERVER} ]; then echo manifest; else echo standalone; fi
elif systemctl is-active --quiet etcd; then echo unit; fi`;

/** Prints the IDs of the node's own etcd processes that are no proxies. */
const ETCD_PIDS = `${OWN_PIDS}
etcd_pids() {
  for pid in $(own_pids etcd); do ${IS_PROXY} "/proc/$pid/cmdline" || echo "$pid"; done
}`;

/**
 * Defines `log_files`, which prints the paths of the pod's logs, the oldest first, or else the path of the saved log.
 * That counts only if the manifest has not moved since the stop that saved it, because etcd may have run again.
 */
const LOG_FILES = `${AS_CRI}
log_files() {
  ls -trL ${POD_LOGS} 2>/dev/null && return
  saved=$(stat -c %Y ${SAVED_LOG} 2>/dev/null) && moved=$(stat -c %Z ${STOPPED_ETCD_MANIFEST} 2>/dev/null) &&
    [ "$moved" -le "$((saved + 60))" ] && echo ${SAVED_LOG}
}`;

/**
 * Prints the manifest of etcd, the state of the kubelet, and every etcd process. A section begins with `== KIND NAME`,
 * and its lines with `|`, as in `READ_SETTINGS`.
 */
export const READ_STATIC_POD = String.raw`
LC_ALL=C; export LC_ALL
${ETCD_PIDS}
section() { printf '== %s %s\n' "$1" "$2"; awk '{ print "|" $0 }'; }
for file in ${ETCD_MANIFEST} ${STOPPED_ETCD_MANIFEST}; do
  if [ -r "$file" ]; then head -c 65536 <"$file" | section manifest "$file"; break
  elif [ -e "$file" ] || ls -d -- "$file" 2>&1 | grep -q 'Permission denied'; then echo "== unreadable $file"; break; fi
done
grep -lsE '^ *component: *"?etcd"?$' ${MANIFESTS}/* | grep -vx ${ETCD_MANIFEST} | section copies
[ ! -e ${KUBELET_CONF} ] || echo '== node'
[ ! -e ${API_SERVER} ] && [ ! -e ${STOPPED_API_SERVER} ] || echo '== api-server'
[ -z "$(own_pids kubelet)" ] || echo '== kubelet'
ls ${POD_LOGS} 2>/dev/null | section logs
section uptime </proc/uptime
for pid in $(etcd_pids); do
  tr '\0' '\n' <"/proc/$pid/cmdline" | section arguments "$pid"
  tr '\0' '\n' <"/proc/$pid/environ" | grep '^ETCD_' | section environment "$pid"
  section stat "$pid" <"/proc/$pid/stat"
done 2>/dev/null
echo '== end'
`;

/** Prints the last `$1` lines of the pod's log, each with the time, the stream and a tag before it. */
export const READ_POD_LOG = `${LOG_FILES}
log_files | xargs -r tail -q -n "$1" | tail -n "$1" | as_cri`;

/** Saves the end of the pod's log, if there is one. */
export const SAVE_POD_LOG = `umask 077
logs=$(ls -trL ${POD_LOGS} 2>/dev/null) || exit 0
tail -q -n 2000 $logs > ${SAVED_LOG}`;

/**
 * Restarts the kubelet and prints `restarted`, if it has not reached an API server since its start. Its log shows that,
 * unless the beginning of the log is gone or was not written yet. A kubelet that belongs to no cluster waits for none.
 */
export const RESTART_WAITING_KUBELET = `${OWN_PIDS}
pid=${ownPid('kubelet')}
[ -n "$pid" ] && [ -e ${KUBELET_CONF} ] || exit 0
is_young=$(awk 'NR == 1 { up = $1 } NR == 2 { print (up - $22 / 100 < 10) }' /proc/uptime "/proc/$pid/stat")
journalctl --boot "_PID=$pid" --no-pager --output=cat 2>/dev/null | awk -v waits="$is_young" '
  /Waiting for node sync/ { waits = 1 }
  /Watching apiserver/ || (NR > 1000 && !waits) { waits = 0; exit }
  END { exit !waits }' || exit 0
systemctl restart kubelet && echo restarted`;

/**
 * Prints the path at which the host can run the program `$1` of the image `$2`. The path leads into the unpacked layer
 * that has the program, so it stays valid when the container ends.
 *
 * The layers are those of the running process `$3`, but only if it has the host's directory `$5` mounted at `$4`, which
 * proves that it is the member and not some other pod. Otherwise containerd is asked for them. It reports them only for
 * a mounted image, so the image is mounted for a moment, in a mount namespace of its own.
 */
export const FIND_IMAGE_PROGRAM = `
name=$1 image=$2 pid=$3
in_layers() {
  for layer in $(grep -oE 'lowerdir=[^, ]+|^mount -t bind [^ ]+' | sed 's/^[^/]*//' | tr : ' '); do
    case $layer in /*) [ -f "$layer/usr/local/bin/$name" ] && [ -x "$layer/usr/local/bin/$name" ] && echo "$layer/usr/local/bin/$name" && return ;; esac
  done
  return 1
}
if [ "/proc/$pid/root$4" -ef "$5" ]; then
  awk '$5 == "/"' "/proc/$pid/mountinfo" | in_layers && exit 0
  running=/proc/$pid/root/usr/local/bin/$name
fi
if [ -n "$image" ] && command -v ctr >/dev/null && place=$(mktemp -d); then
  unshare --mount sh -c 'ctr -n k8s.io images mount "$1" "$2" >/dev/null && ctr -n k8s.io snapshots mounts "$2" "$2"
    ctr -n k8s.io images unmount --rm "$2" >/dev/null' sh "$image" "$place" | in_layers
  found=$?
  rmdir "$place"
  [ "$found" -ne 0 ] || exit 0
fi
[ -x "$running" ] && echo "$running"
`;

/** Prints the beginning of the pod logs that were begun around the time `$created`. Every container start has its own. */
const FIRST_START = `${AS_CRI}
    for log in ${POD_LOGS}; do
      began=$(date -d "$(head -n 1 -- "$log" | as_cri | cut -d ' ' -f 1)" +%s)
      [ "$began" -lt "$((created - 60))" ] || [ "$began" -gt "$((created + 60))" ] || head -n 100 -- "$log" | as_cri
    done 2>/dev/null`;

export const READ_POD_DATA = memberDataScript(FIRST_START);

/**
 * Prints the pod's state in the format that `EXAMINE_NODE` uses for a systemd unit. A log file that does not belong to
 * the running process indicates a failed start, unless etcd was asked to stop.
 */
const POD = String.raw`
${ETCD_PIDS}
${LOG_FILES}
${KUBELET_REFUSAL}
pid=$(etcd_pids | head -n 1)
kubelet=${ownPid('kubelet')}
runtime=${ownPid('containerd')}
load=not-found state=inactive changed= variables=
[ -z "$file" ] || load=loaded
[ -z "$pid" ] || state=active
[ -z "$pid" ] && [ "$file" = ${ETCD_MANIFEST} ] && state=activating
newest=$(ls -tL ${POD_LOGS} 2>/dev/null | head -n 1)
has_failed() { [ "$1" != ${SAVED_LOG} ] && [ "$1$state" != "$newest"active ] && ! tail -n 200 -- "$1" | grep -q 'received signal'; }
section unit
printf 'LoadState=%s\nActiveState=%s\nMainPID=%s\nfile=%s\n' "$load" "$state" "$pid" "$file"
[ -z "$pid" ] || awk '{ printf "ActiveEnterTimestampMonotonic=%s0000\n", $22 }' "/proc/$pid/stat"
if [ "$state" = activating ] && [ -n "$newest" ] && has_failed "$newest"; then
  echo 'ended=its container has ended'
  # The kubelet deletes the logs of earlier starts, but numbers them from 0.
  grep -q 'ready to serve client' -- "$newest" || echo "earlier-starts=$(basename -- "$newest" .log)"
fi
# The kubelet logs no failed probe by default. Its trace is a young container that got a signal while the manifest stayed the same
# and this kubelet ran. It counts until the next container has lasted twice as long.
ended=$newest
[ "$state" != active ] || [ -z "$newest" ] || ended=$(ls -tL "$(dirname -- "$newest")"/*.log | sed -n 2p)
if [ "$state" != inactive ] && [ -n "$ended" ] && [ -n "$kubelet" ] && tail -n 200 -- "$ended" | grep -q 'received signal'; then
  { date -d "$(head -n 1 -- "$ended" | as_cri | cut -d ' ' -f 1)" +%s; stat -L -c %Y -- "$ended"; stat -c %Z -- "$file"; date +%s; echo "${'$'}{uptime% *}"; cut -d ' ' -f 22 "/proc/$kubelet/stat"; } | tr '\n' ' ' |
    awk '{ lasted = $2 - $1; age = $4 - $2; watched = $5 - $6 / 100 }
      $3 <= $1 && lasted < 600 && age < 600 && age < 2 * lasted + 60 && age + 10 < watched { print "ended-after=" lasted }'
fi 2>/dev/null
# Without its manifest, etcd does not start at boot, even if the kubelet does.
if [ "$state" = inactive ]; then echo UnitFileState=disabled; else systemctl show --property=UnitFileState kubelet 2>/dev/null; fi
if command -v containerd >/dev/null && [ -z "$runtime" ] && [ -z "$(own_pids crio)" ]; then
  echo failed-need=containerd.service
  say "$(last_error containerd.service)"
fi
# containerd keeps running without a plugin that it cannot load.
missing_plugin() {
  [ -z "$runtime" ] || timeout 1 journalctl --boot "_PID=$runtime" --no-pager --output=cat 2>/dev/null | head -n 300 |
    grep -m 1 'failed to load plugin.*cri' | sed 's/^time="[^"]*" //' | shorten
}
if [ -z "$kubelet" ]; then
  say "$(last_error kubelet.service)"
  say "$(missing_plugin | sed 's/^/need-error=containerd.service logs: /')"
  systemctl show --property=SubState,LoadState kubelet 2>/dev/null | sed 's/^SubState=/starter-state=/; s/^LoadState=/starter-load=/'
fi
# A new container needs room for its log, its state and its layers. Root may use the blocks that a file system reserves.
for place in /var/log/pods /var/lib/kubelet /var/lib/containerd /run/containerd; do
  timeout 1 df -k --output=size,used,itotal,iavail,target -- "$place" 2>/dev/null
done | awk '$1 ~ /^[1-9][0-9]*$/ && !seen[$5]++ && ($1 - $2 < 64 || ($3 > 0 && $4 < 4)) { print "full-disk=" $1 - $2, $1, ($3 > 0 ? $4 : "Infinity"), $5 }'
arguments=$([ -z "$kubelet" ] || tr '\0' '\n' <"/proc/$kubelet/cmdline")
config=$(printf '%s\n' "$arguments" | sed -n 's/^--config=//p')
[ -n "$kubelet" ] || config=/var/lib/kubelet/config.yaml
[ ! -r "$config" ] || awk '
  function show() { if (name != "") print "starter-setting=kubelet:" name "=" substr(value, 2, 200) }
  /^[a-zA-Z]+:/ { show(); name = substr($1, 1, index($1, ":") - 1); sub(/^[^:]*:/, ""); value = "" }
  NF > 0 && $1 !~ /^#/ { $1 = $1; value = value " " $0 }
  END { show() }' "$config" | grep -vE 'providerID|URLHeader'
if [ "$state" = activating ] && images=$(timeout 2 ctr -n k8s.io images ls -q 2>/dev/null) && [ -n "$images" ]; then
  image=$(sed -n 's/^[ -]*image: *\([^ @]*\)$/\1/p' "$file" | tr -d "\"'" | head -n 1)
  case $images in *"$image"*) ;; *) echo "starter-says=the node lacks its image, $image. Unless that is being pulled, load it or correct $file" ;; esac
fi
# If no container was created, only the runtime and the kubelet can tell why, and the last line printed counts. Lines about an earlier
# kubelet, manifest or container do not.
[ "$state" != activating ] || since=$({ stat -c %Z -- "$file" $newest; date -d -3min +%s; } | sort -n | tail -n 1)
if [ "$state" = activating ] && [ -n "$runtime" ] && [ -n "$kubelet" ]; then
  containers=$(ls /var/log/containers 2>/dev/null | sed -n 's/^etcd-.*-\([0-9a-f]*\)[.]log$/|\1/p' | tr -d '\n')
  # The runtime logs single errors whenever a container ends, so only a second one counts.
  say "$(timeout 1 journalctl "_PID=$runtime" --no-pager --output=cat --since="@$since" --lines=300 2>/dev/null |
    grep -E "level=error.*(etcd$containers)" | grep -vE 'NotFound|not found"$' | sed 1d | tail -n 1 |
    sed 's/^.* level=error /starter-says=containerd reports /; s/\\*"/"/g; s/ *&[A-Za-z]*{.*}//' | shorten)"
  say "$(timeout 1 journalctl "_PID=$kubelet" --no-pager --output=cat --since=-10s --lines=300 2>/dev/null |
    grep 'Skipping pod synchronization' | grep -vE 'completed yet|has yet to' | tail -n 1 | sed 's/^[^]]*] /starter-says=the kubelet reports /' | shorten)"
fi
[ "$state" != activating ] || [ -z "$kubelet" ] ||
  say "$(timeout 1 journalctl "_PID=$kubelet" --no-pager --output=cat --since="@$since" --lines=1500 2>/dev/null |
  grep -E '^[EW].*(etcd-|etcd[.]yaml)' | grep -vE 'CrashLoopBackOff|mirror pod|status for pod|write event|rejected event|Nameserver|context canceled|is missing in .null.' |
  tail -n 1 | sed 's/^[^]]*] /starter-says=the kubelet reports /; s/\\*"/"/g; s/ pod\(UID\)*="[^"]*"//g' | shorten)"
if [ "$state" = activating ] && [ -n "$kubelet" ]; then
  say "$(missing_plugin | sed 's/^/starter-says=containerd reports /')"
  kubelet_refusal etcd "$file" | sed 's/^/starter-says=/'
  curl --disable --silent --noproxy '*' --max-time 3 --output /dev/null http://127.0.0.1:10248/healthz
  [ $? != 28 ] || echo 'starter-says=the kubelet does not answer its own health check. If that lasts: systemctl restart kubelet'
fi 2>/dev/null
case $arguments in *--pod-manifest-path* | *--config-dir*) ;; *)
  [ "$state" != activating ] || [ ! -r "$config" ] || grep -qE '^[^#]*staticPodPath.*${MANIFESTS}/?[^a-zA-Z0-9]*$' "$config" ||
    echo "starter-says=the kubelet ignores its manifest. Set staticPodPath to ${MANIFESTS} in $config, and restart the kubelet"
esac
[ "$file" != ${ETCD_MANIFEST} ] || grep -lsE '^ *component: *"?etcd"?$' ${MANIFESTS}/* | grep -vx "$file" | sed 's/^/copy=/'
journal() {
  case $1 in --lines=????) most=$(($(echo "$1" | tr -dc 0-9) - 200)) ;; *) return ;; esac
  for log in $(log_files); do
    head -n 1 -- "$log" | as_cri | sed 's/ .*/ kubelet F Starting etcd/'
    # The beginning names the members and the data directory.
    [ "$(wc -l <"$log")" -le "$most" ] || head -n 200 -- "$log"
    tail -n "$most" -- "$log"
    ! has_failed "$log" || tail -n 1 -- "$log" | as_cri | sed 's/ .*/ kubelet F Failed with result unknown/'
  done 2>/dev/null | as_cri
}`;

export const EXAMINE_POD = examineScript({ service: POD, firstStart: FIRST_START });
