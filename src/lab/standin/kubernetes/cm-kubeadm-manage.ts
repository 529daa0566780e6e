// A stand-in for the etcd-related commands of BCM's script cm-kubeadm-manage. It runs as a separate program, so it may
// use `process`.

import { etcdClusterOf, kubeClusterOf } from '../../site/traits.ts';
import { desiredUnits } from '../cmdaemon/etcd-unit.ts';
import { runScript } from '../cmdaemon/remote-shell.ts';
import { sshNode } from '../cmdaemon/ssh-node.ts';
import { STATE_FILE, type State } from '../state.ts';
import { openStore } from '../store.ts';
import { controlPlaneHosts } from './control-plane.ts';
import { writeKubeadmConfig } from './kubeadm-config.ts';
import { clusterConfiguration, initConfiguration, initFileOf, MANIFEST, manifestFrom, pkiOf } from './manifest.ts';
import { reissueEtcdClient } from './pki.ts';

const USAGE = 'usage: cm-kubeadm-manage --kube-cluster KUBE_CLUSTER {update_configmap | update_apiserver NODE}';
const SSH_MS = 20_000;

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`ERROR: ${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}

async function main([option, cluster, command, node, ...more]: readonly string[]): Promise<number> {
  const isWhole = command === 'update_configmap' ? node === undefined : command === 'update_apiserver' && node;
  if (option !== '--kube-cluster' || !isWhole || more.length > 0) {
    process.stderr.write(`${USAGE}\n`);
    return 2;
  }
  const state = await openStore(STATE_FILE).load();
  if (cluster !== kubeClusterOf(state.site)) throw new Error(`no such Kubernetes cluster: ${cluster}`);
  if (node === undefined) await updateConfigMap(state);
  else await updateApiServer(node, state);
  return 0;
}

/**
 * Updates the etcd endpoints in the ConfigMap `kubeadm-config`. They come from the overlays rather than from etcd, and
 * exclude learners.
 */
async function updateConfigMap(state: State): Promise<void> {
  const { site } = state;
  const members = [...desiredUnits(state).values()].filter(
    ({ cluster, text }) => cluster === etcdClusterOf(site) && !text.includes('--initial-cluster-state=existing'),
  );
  const configuration = clusterConfiguration(
    members.flatMap(({ clientUrls }) => clientUrls),
    pkiOf(site),
  );
  await writeKubeadmConfig(configuration, pkiOf(site));
  for (const host of controlPlaneHosts(state)) {
    const file = { path: initFileOf(site), text: initConfiguration(host, configuration), mode: 0o600 };
    if (!(await sshNode(host.name).writeFiles([file]))) process.stderr.write(`WARNING: ${host.name} does not answer\n`);
  }
}

/**
 * Regenerates the API server's manifest from the node's init file, reissues its certificate for etcd, and makes the
 * kubelet restart the pod.
 */
async function updateApiServer(node: string, { site }: State): Promise<void> {
  const initFile = initFileOf(site);
  const { status, output } = await runScript(node, `cat ${initFile}`, SSH_MS);
  const manifest = status === 0 ? manifestFrom(output) : undefined;
  if (manifest === undefined) throw new Error(`${node}: ${initFile} cannot be read`);
  await sshNode(node).writeFiles([...(await reissueEtcdClient(site)), { path: MANIFEST, text: manifest, mode: 0o600 }]);
  await runScript(node, 'pkill -x kube-apiserver', SSH_MS);
}
