// Scripted answers of a control-plane node of kubeadm.
import { FIND_API_SERVER } from '../../src/host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, READ_STATIC_POD } from '../../src/host/scripts/static-pod.ts';

export const FLAGS = [
  '--advertise-client-urls=https://10.141.0.1:2379',
  '--data-dir=/var/lib/etcd',
  '--initial-advertise-peer-urls=https://10.141.0.1:2380',
  '--initial-cluster=node001=https://10.141.0.1:2380',
  '--name=node001',
  '--peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt',
];

export const manifest = (dataOnHost = '/var/lib/etcd', flags = FLAGS) => `apiVersion: v1
kind: Pod
metadata:
  name: etcd
spec:
  containers:
  - command:
    - etcd
${flags.map(flag => `    - ${flag}`).join('\n')}
    image: registry.k8s.io/etcd:3.5.24-0
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
  volumes:
  - hostPath:
      path: ${dataOnHost}
    name: etcd-data
`;

const section = (head: string, text = '') => `== ${head}\n${text.replace(/^(.+)$/gm, '|$1').trimEnd()}${text && '\n'}`;

/** Returns the output of `READ_STATIC_POD` on a control-plane node. */
export function podOutput({ path = ETCD_MANIFEST, text = manifest(), pid = 0, copies = '', hasKubelet = true } = {}) {
  return [
    section(`manifest ${path}`, text),
    section('copies', copies),
    '== node\n== api-server\n',
    hasKubelet ? '== kubelet\n' : '',
    pid > 0 ? section(`arguments ${pid}`, ['etcd', ...FLAGS].join('\n')) : '',
    '== end\n',
  ].join('');
}

export const READ_POD = `sh -c ${READ_STATIC_POD}`;
export const READ_API_SERVER = `sh -c ${FIND_API_SERVER}`;

export const clusterConfiguration = (more = '') => `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.3
certificatesDir: /etc/kubernetes/pki
etcd:
  local:
    dataDir: /var/lib/etcd
${more}`;

export const KUBECTL =
  'kubectl --kubeconfig=/etc/kubernetes/admin.conf --server=https://10.141.0.1:6443 --request-timeout=10s';
export const GET_CONFIGURATION = `${KUBECTL} get configmap kubeadm-config --namespace=kube-system --output=jsonpath={.data.ClusterConfiguration}`;

/** A node whose API server returns this configuration. */
export const serving = (configuration: string) => ({
  answers: {
    [READ_API_SERVER]: 'pid=7\nfile=/etc/kubernetes/manifests/kube-apiserver.yaml\n--advertise-address=10.141.0.1\n',
    [GET_CONFIGURATION]: configuration,
  },
});
