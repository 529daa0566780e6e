import { KUBELET_REFUSAL } from './kubelet-refusal.ts';
import { AS_CRI, loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';
import { OWN_PIDS } from './own-pids.ts';

/**
 * Where the kubelet finds the manifest of the API server, and where quorate puts it while the API server must not run.
 */
export const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
export const STOPPED_MANIFEST = '/etc/kubernetes/kube-apiserver.yaml.stopped';
/** The systemd unit of the API server on hosts where the kubelet does not run it. */
export const UNIT = 'kube-apiserver.service';

export const FIND_API_SERVER = namedScript(
  'find-api-server',
  shellVariables({ MANIFEST, STOPPED_MANIFEST, UNIT }) + OWN_PIDS + loadScript('find-api-server'),
);

/** Matches the errors about a stored object that the API server cannot read, in both awk and JavaScript. */
export const UNDECODABLE = 'failed to list .*(get version.kind|parse error|proto: |unable to transform|decod)';

/** Matches the error that the API server logs if its user in etcd lacks a right. */
export const DENIED = 'etcdserver: permission denied';

export const API_SERVER_ERROR = namedScript(
  'api-server-error',
  [
    shellVariables({ MANIFEST, UNIT, UNDECODABLE, DENIED }),
    OWN_PIDS,
    KUBELET_REFUSAL,
    AS_CRI,
    loadScript('api-server-error'),
  ].join(''),
);
