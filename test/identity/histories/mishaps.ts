// What may happen between two commands of a recovery under BCM. None of it gives up a write.
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addVoter, removeNode } from '../../support/changes-by-hand.ts';
import { forgetCluster } from '../../support/memory-cluster/record.ts';
import { checkStatusOn, lastKnownSiteOf, SNAPSHOTS } from '../../support/memory-cluster/status.ts';
import { servingClusters } from '../../support/whereabouts.ts';

type Random = () => number;

/** Returns what has happened, or undefined if the state does not allow it. */
type Mishap = (cluster: MemoryCluster, random: Random) => Promise<string | undefined>;

const pick = <T>(choices: readonly T[], random: Random): T | undefined =>
  choices[Math.floor(random() * choices.length)];

export const deviceOf = (cluster: MemoryCluster, node: string) =>
  cluster.bcm.state.objects.device.find(({ name }) => name === node).values;

export const hasRole = (cluster: MemoryCluster, node: string): boolean =>
  cluster.bcm.state.objects.configurationoverlay.some(({ values }) => values.nodes.includes(node));

/** With `isEarly`, CMDaemon is already down when the inventory is read. */
export async function checkWithoutCmsh(cluster: MemoryCluster, { isEarly = true, isForMonitoring = false } = {}) {
  const setDown = (notConnected: boolean): Promise<unknown> =>
    cluster.bcm.update(({ faults }) => Object.assign(faults, { notConnected }) !== undefined);
  const site = isEarly ? lastKnownSiteOf(cluster) : {};
  await setDown(true);
  await checkStatusOn(cluster, { ...site, isForMonitoring });
  await setDown(false);
}

export async function checkWithoutHost(cluster: MemoryCluster, node: string, isForMonitoring = false): Promise<void> {
  cluster.machine(node).login = 'refused';
  await checkStatusOn(cluster, { isForMonitoring });
  cluster.machine(node).login = 'root';
}

/** The ways in which people move data aside, as the old and the new name. */
export const MOVES = [
  ['/var/lib/etcd', '/var/lib/etcd.old'],
  ['/var/lib/etcd/member', '/var/lib/etcd/member.bak'],
  ['/var/lib/etcd/member', '/var/lib/etcd-member'],
] as const;

export const MISHAPS = {
  async 'cmsh cannot be read'(cluster, random) {
    await checkWithoutCmsh(cluster, { isEarly: random() < 0.7, isForMonitoring: random() < 0.5 });
    return 'a check while CMDaemon is down';
  },

  async 'a host cannot be read'(cluster, random) {
    const { name } = pick(cluster.nodes.slice(0, 3), random);
    await checkWithoutHost(cluster, name, random() < 0.5);
    return `a check while ${name} refuses the login`;
  },

  async 'the storage cannot be read'(cluster, random) {
    const hanging = { hanging: [SNAPSHOTS], use: async () => [] };
    const records = { storage: hanging, snapshots: () => undefined, restores: [] };
    for (const { disk } of cluster.nodes) disk.hasSharedStorage = false;
    await checkStatusOn(cluster, { records, isForMonitoring: random() < 0.5 });
    for (const { disk } of cluster.nodes) disk.hasSharedStorage = true;
    return 'a check without the shared storage';
  },

  async 'members change by hand'(cluster) {
    const [serving, ...others] = servingClusters(cluster);
    // BCM gives a new member all nodes with the role as its peers.
    const isOrderly = cluster.nodes.every(({ name }) => hasRole(cluster, name) === serving?.nodes.includes(name));
    if (!isOrderly || others.length > 0) return undefined;
    // Nor can it join while a member is down, or has etcd's default peer URL.
    const { members } = leadingServer(cluster).data.log;
    if (members.length > serving.nodes.length || String(members[0].peerUrls).includes('localhost')) return undefined;
    const isMember = serving.nodes.includes('node005');
    await (isMember ? removeNode : addVoter)(cluster, 'node005');
    return `node005 is ${isMember ? 'removed' : 'added'} by hand`;
  },

  async 'data are moved aside'(cluster, random) {
    const node = cluster.nodes.find(
      ({ name, isOn, server, data }) => isOn && !server && data && deviceOf(cluster, name).installmode === 'NOSYNC',
    );
    const [from, to] = pick(MOVES, random);
    if (!node || node.disk.find(to)) return undefined;
    node.disk.move(from, to);
    return `${from} on ${node.name} is moved to ${to}`;
  },

  async 'the record is lost'(cluster) {
    forgetCluster(cluster);
    return 'the state directory is deleted';
  },
} satisfies Record<string, Mishap>;

export type MishapName = keyof typeof MISHAPS;
