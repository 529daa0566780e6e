// An administrator's changes of the members of the in-memory cluster. Each function returns when the platform has had
// time to follow.

import { announceLearner, leadingServer, memberOn } from '../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../src/memory-cluster/events.ts';
import { promoteMember, removeMember } from '../../src/memory-cluster/membership.ts';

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
  await cluster.platform.finishJoining(cluster, cluster.machine(node));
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
