// An administrator's changes to the in-memory cluster, made without quorate. Those that the platform has to follow
// return when it has had time for that.

import { leadingServer, peerUrlOf } from '../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Member } from '../../src/memory-cluster/database.ts';
import { emptyDisk } from '../../src/memory-cluster/events.ts';
import { addMember, promoteMember, removeMember } from '../../src/memory-cluster/membership.ts';
import { finishJoining } from './memory-cluster/configured.ts';

/**
 * The seconds to wait for the platform after a change. This is longer than BCM takes to issue a certificate and start a
 * member.
 */
const FOLLOW_S = 90;

export async function addLearner(cluster: MemoryCluster, node: string): Promise<void> {
  announceLearner(cluster, node);
  emptyDisk(cluster, node);
  await cluster.platform.startLearner(cluster, cluster.machine(node));
  await cluster.pass(FOLLOW_S);
}

export async function addVoter(cluster: MemoryCluster, node: string): Promise<void> {
  await addLearner(cluster, node);
  promoteMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
  await finishJoining(cluster, node);
  await cluster.pass(FOLLOW_S);
}

/** Removes the member from etcd, and then tells the platform to stop running it. Its data is kept. */
export async function removeNode(cluster: MemoryCluster, node: string): Promise<void> {
  removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
  await cluster.platform.retire(cluster, cluster.machine(node));
  await cluster.pass(FOLLOW_S);
}

/** Stops etcd on a reachable node, in such a way that the platform does not restart it. */
export function stopForGood(cluster: MemoryCluster, node: string): Promise<void> {
  return cluster.platform.stop(cluster, cluster.machine(node));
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
