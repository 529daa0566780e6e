// What an administrator does to the in-memory cluster without quorate. Each function returns when BCM has had time to follow.
import type { MemoryCluster } from './cluster.ts';
import type { Member } from './database.ts';
import { leaderOf, type Server } from './etcd.ts';
import { ETCD_UNIT } from './machine.ts';
import { addMember, promoteMember, removeMember } from './membership.ts';

const OVERLAY = 'kube-default-etcd';
const LEARNERS = `${OVERLAY}-learners`;
/** Longer than BCM takes to issue a certificate and start a member. */
const BCM_S = 90;

export const peerUrlOf = (cluster: MemoryCluster, node: string): string =>
  `https://${cluster.machine(node).address}:2380`;

/** Throws without a quorum. */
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

/** Adds a learner that nobody starts. Throws `EtcdError` if etcd refuses, as the other changes of members do. */
export function announceLearner(cluster: MemoryCluster, node: string): void {
  addMember(cluster.etcd, leadingServer(cluster), [peerUrlOf(cluster, node)], true);
}

/** Sections 6.1 to 6.3 of the vendor's article. */
export async function addLearner(cluster: MemoryCluster, node: string): Promise<void> {
  announceLearner(cluster, node);
  cluster.machine(node).disk.remove('/var/lib/etcd/member');
  const exists = cluster.bcm.state.objects.configurationoverlay.some(({ name }) => name === LEARNERS);
  const option = 'roles; use etcd::host; append options "--initial-cluster-state=existing"';
  const created = `clone ${OVERLAY} ${LEARNERS}; set priority 510; set nodes ${node}; ${option}`;
  await cluster.cmsh(`configurationoverlay; ${exists ? `use ${LEARNERS}; append nodes ${node}` : created}; commit`);
  await cluster.pass(BCM_S);
}

/** The whole of section 6. */
export async function addVoter(cluster: MemoryCluster, node: string): Promise<void> {
  await addLearner(cluster, node);
  promoteMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
  await cluster.cmsh(
    `configurationoverlay; use ${OVERLAY}; append nodes ${node}; commit; use ${LEARNERS}; removefrom nodes ${node}; commit`,
  );
  await cluster.pass(BCM_S);
}

/** Out of etcd, then out of the overlays. Its data stays. */
export async function removeNode(cluster: MemoryCluster, node: string): Promise<void> {
  removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
  for (const { name, values } of cluster.bcm.state.objects.configurationoverlay)
    if (Array.isArray(values.nodes) && values.nodes.includes(node))
      await cluster.cmsh(`configurationoverlay; use ${name}; removefrom nodes ${node}; commit`);
  await cluster.pass(BCM_S);
}

/** Stops etcd on a node that answers, and has BCM give up on it. */
export async function stopForGood(cluster: MemoryCluster, node: string): Promise<void> {
  const setGivesUp = (givesUp: boolean): Promise<unknown> =>
    cluster.bcm.update(({ faults }) => Object.assign(faults, { givesUp }) !== undefined);
  await setGivesUp(true);
  cluster.machine(node).stop(ETCD_UNIT);
  await cluster.pass(10);
  await setGivesUp(false);
}

/** As with a new disk: BCM starts etcd there again and again, and it dies. */
export async function loseData(cluster: MemoryCluster, node: string): Promise<void> {
  const machine = cluster.machine(node);
  machine.stop(ETCD_UNIT);
  machine.disk.remove('/var/lib/etcd/member');
  await cluster.pass(30);
}

/** Returns the path of a snapshot on the shared storage. */
export function saveSnapshot(cluster: MemoryCluster): string {
  const { disk } = cluster.machine('headnode');
  const { database } = leadingServer(cluster).data;
  const path = `/cm/shared/backup/etcd/etcd-by-hand-${database.revision}`;
  disk.makeDirectory('/cm/shared/backup/etcd', 0o700);
  disk.write(path, { kind: 'snapshot', database });
  return path;
}
