// Scripts for an etcd that the kubelet runs as a static pod.

import { examineScript } from './examine-node.ts';
import { MANIFEST as API_SERVER, STOPPED_MANIFEST as STOPPED_API_SERVER } from './find-api-server.ts';
import { KUBELET_REFUSAL } from './kubelet-refusal.ts';
import { AS_CRI, loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';
import { OWN_PIDS, ownPid } from './own-pids.ts';
import { PROXY_COMMAND } from './read-settings.ts';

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

const PATHS = { MANIFESTS, ETCD_MANIFEST, STOPPED_ETCD_MANIFEST, POD_LOGS, SAVED_LOG, KUBELET_CONF };
const CONSTANTS = shellVariables({ ...PATHS, API_SERVER, STOPPED_API_SERVER, PROXY_COMMAND });
const POD_FUNCTIONS = CONSTANTS + OWN_PIDS + AS_CRI + loadScript('pod-functions');

/** Its argument is the file that marks a node of BCM. */
export const FIND_PLATFORM = namedScript('find-platform', CONSTANTS + loadScript('find-platform'));

export const READ_STATIC_POD = namedScript('read-static-pod', POD_FUNCTIONS + loadScript('read-static-pod'));

/** Prints the last `$1` lines of the pod's log, each with the time, the stream and a tag before it. */
export const READ_POD_LOG = namedScript(
  'read-pod-log',
  `${POD_FUNCTIONS}
log_files | xargs -r tail -q -n "$1" | tail -n "$1" | as_cri`,
);

/** Saves the end of the pod's log, if there is one. */
export const SAVE_POD_LOG = namedScript(
  'save-pod-log',
  `umask 077
logs=$(ls -trL ${POD_LOGS} 2>/dev/null) || exit 0
tail -q -n 2000 $logs > ${SAVED_LOG}`,
);

/**
 * Restarts the kubelet and prints `restarted`, if no API server has given it the list of pods since its start. Its log
 * shows that, unless the beginning of the log is gone or was not written yet. Older kubelets, such as 1.25, log only
 * that they ask for the list. A kubelet that belongs to no cluster waits for none.
 */
export const RESTART_WAITING_KUBELET = namedScript(
  'restart-waiting-kubelet',
  `${OWN_PIDS}
pid=${ownPid('kubelet')}
[ -n "$pid" ] && [ -e ${KUBELET_CONF} ] || exit 0
is_young=$(awk 'NR == 1 { up = $1 } NR == 2 { print (up - $22 / 100 < 10) }' /proc/uptime "/proc/$pid/stat")
has_pods='Finished populating initial desired state'
grep -qF "$has_pods" "/proc/$pid/exe" || has_pods='Watching apiserver'
journalctl --boot "_PID=$pid" --no-pager --output=cat 2>/dev/null | awk -v waits="$is_young" -v has_pods="$has_pods" '
  /Waiting for node sync/ { waits = 1 }
  index($0, has_pods) || (NR > 1000 && !waits) { waits = 0; exit }
  END { exit !waits }' || exit 0
systemctl restart kubelet && echo restarted`,
);

export const FIND_IMAGE_PROGRAM = namedScript('find-image-program');

const POD = POD_FUNCTIONS + KUBELET_REFUSAL + loadScript('examine-pod');

export const EXAMINE_POD = namedScript('examine-pod', examineScript(POD));
