// kubeadm's other topology: the members are static pods on hosts that are not nodes of Kubernetes. `kubeadm join` knows
// nothing of these hosts, and the key of the authority is on at most one of them.
import type { Platform } from '../platform.ts';
import { systemd } from '../systemd/platform.ts';
import { kubeadm } from './platform.ts';

const SET_UP_HOST =
  'prepare the host as in kubeadm\'s guide "Set up a High Availability etcd Cluster", up to its certificates';

const ADD = `to add a member by hand, ${SET_UP_HOST}. Run \`etcdctl member add NAME --learner --peer-urls=URL\`, then \`kubeadm init phase etcd local\` with the initial-cluster that this prints and initial-cluster-state: existing, then \`etcdctl member promote ID\`. Last, add its URL to --etcd-servers of the API servers and to etcd.external in kubeadm-config`;
const REPLACE = `run remove-member for the old member; ${ADD}`;
const RENEW =
  'on the host that has etcd/ca.key, issue the certificates of each host with `kubeadm init phase certs etcd-server`, `etcd-peer` and `etcd-healthcheck-client`, and `apiserver-etcd-client` for the control plane, and copy them over. etcd uses them without a restart';

const INSTEAD: Platform['instead'] = {
  'add-member': ADD,
  'extend-to-three': ADD,
  'migrate-member': `${ADD}. Then run remove-member`,
  'replace-failed-member': REPLACE,
  'replace-online-member': REPLACE,
  'restore-member': REPLACE,
  'backup-member': 'to save the data, use snapshot',
  'renew-certificate': RENEW,
  'rotate-authority': `add the new authority to etcd/ca.crt on all hosts and run rolling-restart; ${RENEW}`,
  'update-etcd':
    'take a snapshot, and change the image in /etc/kubernetes/manifests/etcd.yaml on one host after the other',
  'update-api-servers': 'set --etcd-servers in the manifests of the API servers, and etcd.external in kubeadm-config',
};

export const kubeadmExternal: Platform = {
  ...kubeadm,
  instead: INSTEAD,
  traits: systemd.traits,
  advice: {
    ...systemd.advice,
    install: nodes => ({ note: `change the image in the manifest of etcd on ${nodes.join(',')}` }),
    correctAddress: () => RENEW,
  },
};
