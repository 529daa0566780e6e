import { KUBELET_REFUSAL } from './kubelet-refusal.ts';
import { OWN_PIDS, ownPid } from './own-pids.ts';
import { AS_CRI } from './pod-log.ts';

/**
 * Where the kubelet finds the manifest of the API server, and where quorate puts it while the API server must not run.
 */
export const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
export const STOPPED_MANIFEST = '/etc/kubernetes/kube-apiserver.yaml.stopped';
/** The systemd unit of the API server on hosts where the kubelet does not run it. */
export const UNIT = 'kube-apiserver.service';

/**
 * Prints how the Kubernetes API server runs on a host: `pid=` and `age-ms=` for its process, then `file=` with its
 * manifest's path and `copy=` for each copy of it, or else its unit's properties, and then its options. Nothing but the
 * options is printed from a manifest.
 */
export const FIND_API_SERVER = `${OWN_PIDS}
pid=${ownPid('kube-apiserver')}
echo "pid=$pid"
[ -z "$pid" ] || awk 'NR == 1 { up = $1 } NR == 2 { printf "age-ms=%.0f\\n", up * 1000 - $22 * 10 }' /proc/uptime "/proc/$pid/stat" 2>/dev/null
for file in ${MANIFEST} ${STOPPED_MANIFEST}; do
  [ -f "$file" ] || continue
  echo "file=$file"
  grep -lsE '^ *component: *"?kube-apiserver"?$' "$(dirname ${MANIFEST})"/* | grep -vx ${MANIFEST} | sed 's/^/copy=/'
  grep -o -e '--[a-z].*' -- "$file"
  exit 0
done
systemctl show --property=LoadState,ExecStart -- ${UNIT}
[ -z "$pid" ] || tr '\\0' '\\n' < "/proc/$pid/cmdline"
exit 0`;

/** Matches the errors about a stored object that the API server cannot read, in both awk and JavaScript. */
export const UNDECODABLE = 'failed to list .*(get version.kind|parse error|proto: |unable to transform|decod)';

/** Matches the error that the API server logs if its user in etcd lacks a right. */
export const DENIED = 'etcdserver: permission denied';

/**
 * Prints why the kubelet refuses the API server, or else the latest error in the log of its last start, preferring one
 * that keeps it from working. An error about a stored object or a right counts only if it is recent, because it is
 * repeated for as long as its cause lasts. A denied compaction is repeated only every five minutes.
 */
export const API_SERVER_ERROR = `${OWN_PIDS}
${KUBELET_REFUSAL}
${AS_CRI}
[ -n "$(own_pids kube-apiserver)" ] || ! kubelet_refusal kube-apiserver ${MANIFEST} || exit 0
log=$(ls -tL /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log 2>/dev/null | head -n 1)
if [ -n "$log" ]; then tail -n 300 -- "$log" | as_cri |
  awk -v since="$(date -d -2min +%FT%T)" -v lately="$(date -d -6min +%FT%T)" '
    ($1 >= since || !/${UNDECODABLE}/) && ($1 >= lately || !/${DENIED}/)' | cut -d ' ' -f 4-
else timeout 2 journalctl --unit=${UNIT} --since=-2min --lines=300 --no-pager --output=cat; fi 2>/dev/null | awk '
  /^(F[0-9]+ |Error: )|command failed|${UNDECODABLE}|${DENIED}/ { fatal = $0 }
  /^[EW][0-9]+ / && /etcd|grpc|storage/ && !/was canceled|Skipping API/ { last = $0 }
  END { line = fatal == "" ? last : fatal; sub(/^[EWF][0-9]+ [^]]*] /, "", line); print substr(line, 1, 500) }'`;
