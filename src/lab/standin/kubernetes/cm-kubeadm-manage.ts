// A stand-in for the etcd-related commands of BCM's script cm-kubeadm-manage. It runs as a separate program, so it may
// use `process`.

import { kubeClusterOf } from '../../site/traits.ts';
import { STATE_FILE } from '../state.ts';
import { openStore } from '../store.ts';
import { updateApiServer, updateConfigMap } from './control-plane.ts';
import { sshAccess } from './ssh-access.ts';

const USAGE = 'usage: cm-kubeadm-manage --kube-cluster KUBE_CLUSTER {update_configmap | update_apiserver NODE}';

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
  const access = sshAccess(state);
  if (node !== undefined) await updateApiServer(node, state, access);
  else
    for (const host of await updateConfigMap(state, access)) process.stderr.write(`WARNING: ${host} does not answer\n`);
  return 0;
}
