// Looks up what an administrator needs to change the in-memory cluster without quorate.
import type { MemoryCluster } from './cluster.ts';
import { leaderOf, type Server } from './etcd.ts';

export const peerUrlOf = (cluster: MemoryCluster, node: string): string =>
  `${cluster.platform.scheme}://${cluster.machine(node).address}:2380`;

/** Returns the leader's process. Throws if there is no quorum. */
export function leadingServer({ healthyVoters: [server] }: MemoryCluster): Server {
  if (!server) throw new Error('the cluster has no quorum');
  return leaderOf(server).server;
}
