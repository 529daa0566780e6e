// Helpers for the tests of control planes that differ from the stock one.

import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { apiServerManifest, type FlagValues } from '../../../src/memory-cluster/kubeadm/node-files.ts';
import { manifestPath } from '../../../src/memory-cluster/kubeadm/pods.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';

export const controlPlane = (voters: number, more: Partial<ClusterOptions> = {}): Promise<MemoryCluster> =>
  memoryCluster({ platform: 'kubeadm', voters, ...more });

export const kindsFound = async (cluster: MemoryCluster): Promise<readonly string[]> =>
  (await statusOn(cluster)).causes.map(({ kind }) => kind);

export const changesOf = ({ events }: MemoryRun) =>
  events.flatMap(event => (event.type === 'changing' ? event.changes : []));

/** Takes a snapshot, and returns its path. */
export async function takeSnapshot(cluster: MemoryCluster): Promise<string> {
  const { events } = await runOn(cluster, 'snapshot');
  const [path] = /\/var\/backups\/etcd\/etcd-\w+-\d{14}/.exec(JSON.stringify(events)) ?? [];
  if (path === undefined) throw new Error('no snapshot was taken');
  return path;
}

export function restore(cluster: MemoryCluster, snapshot: string, nodes = ['node001']): Promise<MemoryRun> {
  const allow = ['quorum-lost', 'newer-data'];
  return runOn(cluster, 'restore-cluster', { nodes, snapshot, despite_quorum: true }, { allow });
}

/** Adds options to the API servers' manifests, as an administrator would with an editor. */
export async function editApiServers(cluster: MemoryCluster, flags: FlagValues): Promise<void> {
  for (const machine of cluster.nodes.filter(({ server }) => server))
    machine.disk.writeText(manifestPath('kube-apiserver'), apiServerManifest(machine, flags));
  await cluster.pass(5);
}
