// The control plane of BCM 10 and 11: the stand-in writes the manifests, and kubelets run the API servers.
import { nameOfScript } from '../../host/scripts/named-script.ts';
import type { ApiServer } from '../../lab/standin/cmdaemon/api-server.ts';
import {
  type ControlPlaneAccess,
  controlPlaneHosts,
  staticApiServers,
  updateApiServer,
  updateConfigMap,
} from '../../lab/standin/kubernetes/control-plane.ts';
import { pkiOf } from '../../lab/standin/kubernetes/manifest.ts';
import { KUBEADM_MANAGE } from '../../platforms/bcm/kubeadm-manage.ts';
import { API_SERVER_UNIT } from '../api-server.ts';
import { AUTHORITY, certificateOfHost, MEMBER_KEY } from '../certificates.ts';
import { failed, unknown } from '../commands/program.ts';
import { askApiServer, findApiServer } from '../kubeadm/commands.ts';
import { KUBELET_UNIT, Kubelet } from '../kubeadm/kubelet.ts';
import type { MemoryCluster, Program } from '../model.ts';

const SYNC_MS = 1000;

/** The ConfigMap `kubeadm-config` of each cluster. It is kept outside etcd, whose keys belong to the tests. */
const configurations = new WeakMap<MemoryCluster, string>();

/** Starts the kubelets, and returns the API servers as CMDaemon manages them. */
export function startControlPlane(cluster: MemoryCluster): ApiServer {
  const { state } = cluster.bcm;
  if (!state.site.includes('no-kubeadm-manage')) cluster.machines[0].disk.writeText(KUBEADM_MANAGE, 'a program', 0o755);
  for (const { name } of controlPlaneHosts(state)) {
    const machine = cluster.machine(name);
    const kubelet = new Kubelet(machine, ['kube-apiserver']);
    const sync = (): void => {
      if (machine.isOn) machine.start(KUBELET_UNIT);
      kubelet.sync();
      cluster.clock.after(SYNC_MS, sync);
    };
    sync();
  }
  return staticApiServers(state, accessTo(cluster));
}

function accessTo(cluster: MemoryCluster): ControlPlaneAccess {
  const pki = pkiOf(cluster.bcm.state.site);
  const authorities = ['ca.crt', 'etcd/ca.crt'].map(name => ({ path: `${pki}/${name}`, text: AUTHORITY, mode: 0o644 }));
  const etcdClient = [
    { path: `${pki}/apiserver-etcd-client.crt`, text: certificateOfHost(cluster.machines[0]), mode: 0o644 },
    { path: `${pki}/apiserver-etcd-client.key`, text: MEMBER_KEY, mode: 0o600 },
  ];
  return {
    async readFile(host, path) {
      const { isReachable, disk } = cluster.machine(host);
      return isReachable ? disk.text(path) : undefined;
    },
    async writeFiles(host, files) {
      const { isReachable, disk } = cluster.machine(host);
      if (isReachable) for (const { path, text, mode } of files) disk.writeText(path, text, mode);
      return isReachable;
    },
    certificates: async () => [...authorities, ...etcdClient],
    reissueEtcdClient: async () => etcdClient,
    killApiServer: async host => cluster.machine(host).stop(API_SERVER_UNIT),
    async storeConfiguration(text, { waits }) {
      const isServed = cluster.machines.some(machine => machine.isReachable && cluster.isApiServerReadyOn(machine));
      if (!isServed && !waits) throw new Error('the API server does not answer');
      configurations.set(cluster, text);
    },
  };
}

const kubeadmManage: Program = async ([, , command, node = ''], { cluster }) => {
  if (command !== 'update_configmap' && command !== 'update_apiserver') unknown('command');
  try {
    if (command === 'update_configmap') await updateConfigMap(cluster.bcm.state, accessTo(cluster));
    else await updateApiServer(node, cluster.bcm.state, accessTo(cluster));
    return '';
  } catch (error) {
    return failed(1, `ERROR: ${error instanceof Error ? error.message : error}`);
  }
};

const getConfiguration: Program = (_, { cluster, machine }) =>
  cluster.isApiServerReadyOn(machine)
    ? JSON.stringify({ data: { ClusterConfiguration: configurations.get(cluster) } })
    : failed(7, 'curl: (7) Failed to connect');

/** Imitates `sed --in-place 's|PATTERN|REPLACEMENT|' FILE` for the list of members, whose pattern JavaScript reads alike. */
const editEtcdServers: Program = ([, edit = '', path = ''], { machine: { disk } }) => {
  const [, pattern = '', replacement = ''] = edit.split('|');
  const { mode, owner } = disk.get(path);
  const lines = (disk.text(path) ?? '').split('\n').map(line => line.replace(new RegExp(pattern), replacement));
  disk.writeText(path, lines.join('\n'), mode, owner);
  return '';
};

/** Returns the imitation of a command that concerns the API servers, or undefined for any other. */
export function findControlPlaneCommand([path, ...words]: readonly string[]): Program | undefined {
  if (path === KUBEADM_MANAGE) return kubeadmManage;
  if (path === 'sh' && nameOfScript(words[1] ?? '') === 'find-api-server') return findApiServer;
  if (path === 'sed' && words.join(' ').startsWith('--in-place s|--etcd-servers=')) return editEtcdServers;
  if (path === 'curl' && words.at(-1)?.endsWith('/readyz')) return askApiServer;
  if (path === 'curl' && words.at(-1)?.endsWith('/kubeadm-config')) return getConfiguration;
  return undefined;
}
