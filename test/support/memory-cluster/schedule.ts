import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { execute } from '../../../src/memory-cluster/connection.ts';

export const SCHEDULED_NODES = '/cm/shared/backup/etcd/etcd-kube-default.nodes';

/** Starts the service of the head node's schedule, as its timer does. Returns true if it has taken a snapshot. */
export async function takeScheduledSnapshot(cluster: MemoryCluster): Promise<boolean> {
  const argv = ['systemctl', 'start', 'etcd-snapshot-kube-default.service'];
  return (await execute(cluster, cluster.machine('headnode'), { argv })).code === 0;
}
