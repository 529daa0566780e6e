// The events that can hit the in-memory cluster between the interruption of a run and its resume.

import { leadingServer, peerUrlOf } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, NODES } from '../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../src/memory-cluster/events.ts';
import type { Machine } from '../../src/memory-cluster/machine.ts';
import { pick } from '../campaigns/random.ts';
import { addLearner, addVoter, announceLearner, removeNode } from '../support/changes-by-hand.ts';

export interface Disturbance {
  readonly name: string;
  /** Returns the nodes that the disturbance can hit now. */
  nodes(cluster: MemoryCluster): readonly string[];
  /** May throw `EtcdError` if etcd refuses the administrator. */
  happen(cluster: MemoryCluster, nodes: readonly string[], random: () => number): Promise<string>;
}

const running = (cluster: MemoryCluster): readonly string[] =>
  NODES.filter(node => cluster.machine(node).isReachable && cluster.machine(node).server);
const voting = (cluster: MemoryCluster): readonly string[] => cluster.healthyVoters.map(({ host }) => host.name);

/** A folder of `local` is always there, so it counts as away if its member was ended. */
const isAway = ({ isReachable, folder, server, enabledUnits }: Machine): boolean =>
  folder === undefined ? !isReachable : enabledUnits.size > 0 && !server;

const membersReturn: Disturbance = {
  name: 'members return',
  nodes: ({ nodes }) => nodes.filter(isAway).map(({ name }) => name),
  happen: async (cluster, nodes) => {
    bringBack(cluster, ...nodes);
    return `${nodes.join(' and ')} returned`;
  },
};

const memberDies: Disturbance = {
  name: 'a member dies',
  nodes: running,
  happen: async (cluster, nodes, random) => {
    const machine = cluster.machine(pick(nodes, random));
    if (random() < 0.5 || machine.folder !== undefined) takeAway(cluster, machine.name);
    else machine.setCut(true);
    return `${machine.name} ${machine.isCut ? 'was cut off' : 'went down'}`;
  },
};

const writesArrive: Disturbance = {
  name: 'writes arrive',
  nodes: voting,
  happen: async cluster => {
    cluster.write();
    return 'a client wrote';
  },
};

const memberIsAdded: Disturbance = {
  name: 'another administrator adds a member',
  nodes: cluster => {
    if (voting(cluster).length === 0) return [];
    const urls = leadingServer(cluster).data.log.members.flatMap(({ peerUrls }) => peerUrls);
    const isFree = (node: string): boolean => !urls.includes(peerUrlOf(cluster, node)) && !cluster.machine(node).server;
    return NODES.filter(node => cluster.machine(node).isReachable && isFree(node));
  },
  happen: async (cluster, nodes, random) => {
    const node = pick(nodes, random);
    const add = pick([addVoter, addVoter, addLearner, announceLearner], random);
    await add(cluster, node);
    return `${add.name} ${node} by hand`;
  },
};

const memberIsRemoved: Disturbance = {
  name: 'another administrator removes a member',
  nodes: cluster => (voting(cluster).length > 1 ? running(cluster) : []),
  happen: async (cluster, nodes, random) => {
    const node = pick(nodes, random);
    await removeNode(cluster, node);
    return `${node} was removed by hand`;
  },
};

export const disturbances: readonly Disturbance[] = [
  membersReturn,
  memberDies,
  writesArrive,
  memberIsAdded,
  memberIsRemoved,
];
