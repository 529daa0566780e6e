// An administrator's changes to the in-memory cluster, made without quorate. Each function returns when the platform
// has had time to follow.
import type { MemoryCluster } from './cluster.ts';
import type { Member } from './database.ts';
import { leaderOf, type Server } from './etcd.ts';
import { emptyDisk } from './events.ts';
import { addMember } from './membership.ts';

export const peerUrlOf = (cluster: MemoryCluster, node: string): string =>
  `${cluster.platform.scheme}://${cluster.machine(node).address}:2380`;

/** Returns the leader's process. Throws if there is no quorum. */
export function leadingServer({ healthyVoters: [server] }: MemoryCluster): Server {
  if (!server) throw new Error('the cluster has no quorum');
  return leaderOf(server).server;
}

export function memberOn(cluster: MemoryCluster, node: string): Member {
  const { members } = leadingServer(cluster).data.log;
  const member = members.find(({ peerUrls }) => peerUrls.includes(peerUrlOf(cluster, node)));
  if (!member) throw new Error(`${node} is not a member`);
  return member;
}

/** Adds a learner without starting it. Like the other membership changes, it throws `EtcdError` if etcd refuses. */
export function announceLearner(cluster: MemoryCluster, node: string): void {
  addMember(cluster.etcd, leadingServer(cluster), [peerUrlOf(cluster, node)], true);
}

/** Simulates a replaced disk: the member's data is deleted, and etcd is started there and crashes. */
export async function loseData(cluster: MemoryCluster, node: string): Promise<void> {
  emptyDisk(cluster, node);
  cluster.machine(node).start();
  await cluster.pass(30);
}

/**
 * Saves a snapshot in the backup directory and returns its path. Without shared storage, the file is on the leader's
 * host.
 */
export function saveSnapshot(cluster: MemoryCluster): string {
  const {
    host,
    data: { database },
  } = leadingServer(cluster);
  const { disk } = cluster.machine(host.name);
  const path = `${cluster.platform.backupDirectory}/etcd-by-hand-${database.revision}`;
  disk.makeDirectory(cluster.platform.backupDirectory, 0o700);
  disk.write(path, { kind: 'snapshot', database });
  return path;
}
