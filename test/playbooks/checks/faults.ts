// Faults for the checks and waits of the article's procedures. A fault strikes when the cluster reaches a state, and not
// at a task, so that it also strikes in a playbook that has lost the check.

import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { idOf } from '../../../src/memory-cluster/etcd.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { configuredNodes } from '../../support/memory-cluster/configured.ts';

/** Calls `strike` once, at the first moment of the run at which `isDue` holds. */
export function once(isDue: () => boolean, strike: () => void): AtMoment {
  let hasStruck = false;
  return () => {
    if (hasStruck || !isDue()) return undefined;
    hasStruck = true;
    strike();
    return undefined;
  };
}

/** Returns the role of a node in the newest list of members that a disk has, so it needs no quorum. */
export function roleOf(cluster: MemoryCluster, node: string): 'voter' | 'learner' | 'none' {
  const logs = cluster.nodes.flatMap(({ data }) => data?.log ?? []);
  const [newest] = logs.toSorted((a, b) => b.index - a.index);
  const member = newest?.members.find(({ peerUrls }) => peerUrls.includes(peerUrlOf(cluster, node)));
  if (member === undefined) return 'none';
  return member.isLearner ? 'learner' : 'voter';
}

/** Kills the run once the node has a learner, for a test that needs nothing of what follows. */
export const untilLearner =
  (cluster: MemoryCluster, node: string): AtMoment =>
  () =>
    roleOf(cluster, node) === 'learner' ? 'kill' : undefined;

export const healthyNodes = (cluster: MemoryCluster): string[] => cluster.healthyVoters.map(({ host }) => host.name);

export const isServing = (cluster: MemoryCluster, node: string): boolean =>
  cluster.machine(node).server?.leader !== undefined;

/** True if BCM is told to run etcd on the node with the settings of the voters. */
export const isInVotersOverlay = (cluster: MemoryCluster, node: string): boolean =>
  configuredNodes(cluster).members.includes(node);

/** Ends etcd on a node with a full disk, so that every later start fails too. */
export function crash(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  machine.isFull = true;
  machine.stop();
  machine.start();
}

/** Changes a member's data in a way that only its hash reveals. */
export function corrupt(cluster: MemoryCluster, node: string): void {
  const { server } = cluster.machine(node);
  if (!server) throw new Error(`etcd does not run on ${node}`);
  server.data = { ...server.data, database: { ...server.data.database, flaw: node } };
  server.host.save(server.data);
}

/** Elects another leader now, and again and again at this interval. */
export function keepElecting(cluster: MemoryCluster, everySeconds = 3): void {
  const follower = cluster.healthyVoters.find(server => server.leader?.server !== server);
  if (follower) cluster.etcd.moveLeader(leadingServer(cluster), idOf(follower));
  cluster.clock.after(everySeconds * 1000, () => keepElecting(cluster, everySeconds));
}

/** Makes BCM act on a commit after `seconds` instead of one. With 0, it never does. */
export function delayBcm(cluster: MemoryCluster, seconds: number): void {
  cluster.bcm.state.faults.slowdown = seconds;
}

/** Makes the member on a node the leader. */
export async function lead(cluster: MemoryCluster, node: string): Promise<void> {
  cluster.etcd.moveLeader(leadingServer(cluster), idOf(cluster.machine(node).server));
  await cluster.pass(30);
}

/** Lets a member raise the alarm NOSPACE, under which etcd rejects writes. */
export function raiseAlarm(cluster: MemoryCluster, node: string): void {
  const { server } = cluster.machine(node);
  cluster.etcd.update(server, database => ({ ...database, fullIds: [idOf(server)] }));
}
