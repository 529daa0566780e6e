// The procedures of the sweep, and the faults that strike after each of their changes.

import { executionKey } from '../../../src/core/event.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { operatorAt, rollBackCommand } from './operator.ts';

const SITES = {
  'BCM 9': { platform: 'bcm' },
  'BCM 11': { platform: 'bcm', bcm: '11' },
  systemd: { platform: 'systemd' },
  kubeadm: { platform: 'kubeadm' },
};

/** `nodes` are the new node, the old one and the leader, as far as they differ. */
const JOBS = {
  'extend-to-three': {
    voters: 1,
    nodes: ['node002', 'node003', 'node001'],
    prepare: () => 'quorate run extend-to-three -e nodes=node001,node002,node003',
  },
  'migrate-member': {
    voters: 3,
    nodes: ['node004', 'node003', 'node001'],
    prepare: () => 'quorate run migrate-member -e from=node003 -e to=node004',
  },
  'replace-failed-member': {
    voters: 3,
    nodes: ['node004', 'node001'],
    prepare(cluster) {
      cluster.machine('node003').powerOff();
      return 'quorate run replace-failed-member -e node=node003 -e replacement=node004';
    },
  },
  'replace-online-member': {
    voters: 3,
    nodes: ['node003', 'node001'],
    only: 'bcm',
    prepare: cluster =>
      `quorate run replace-online-member -e node=node003 -e boot=${cluster.machine('node003').bootId}`,
  },
  'restore-cluster': {
    voters: 3,
    nodes: ['node003', 'node001'],
    discardsWrites: true,
    prepare: rollBackCommand,
  },
};

const powerLoss = (node: string) => ({
  name: `${node} loses power`,
  shownAs: new RegExp(`${node}[^.;\\n]* (off|do(es)? not answer|No route to host)`),
  set: (cluster, isBroken) => cluster.machine(node)[isBroken ? 'powerOff' : 'powerOn'](),
});

const fullDisk = (node: string) => ({
  name: `the disk of ${node} fills`,
  shownAs: new RegExp(`${node} (is full|has 0 MB)|no space left`, 'i'),
  set(cluster, isFull) {
    cluster.machine(node).isFull = isFull;
    cluster.machine(node).disk.freeMb = isFull ? 0 : 40_000;
  },
});

const CLOSED_PORT = {
  name: 'the peer port of node001 closes',
  shownAs: /port 2380|peer port at/,
  set: (cluster, isBroken) => void cluster.etcd.closedPeerPorts[isBroken ? 'add' : 'delete']('node001'),
};

const CHANGE_OF_MIND = { name: 'the operator wants to go back', set: () => 'stop', goesBack: true };

export const PROCEDURES = Object.entries(SITES).flatMap(([place, site]) =>
  Object.entries(JOBS)
    .filter(([, { only = site.platform }]) => only === site.platform)
    .map(([playbook, job]) => ({
      ...job,
      name: `${place}, ${playbook}`,
      site,
      faults: [...job.nodes.map(powerLoss), fullDisk(job.nodes[0]), CLOSED_PORT, CHANGE_OF_MIND],
    })),
);

/**
 * Runs a procedure while a client writes after each change. The fault strikes after the change with this number, or
 * with `strikesAtChange` between its verdict and its first command.
 */
export async function runWithFault(procedure, fault?, change?: number) {
  const cluster = await memoryCluster({ ...procedure.site, voters: procedure.voters });
  const operator = operatorAt(cluster);
  cluster.write();
  const command = await procedure.prepare(cluster);
  await cluster.pass(30);
  const votersBefore = cluster.healthyVoters.map(({ host }) => host.name);
  const changes: string[] = [];
  const soleCopies: string[] = [];
  const begun = new Set<string>();
  let hasStruck = false;
  const at = ({ event }) => {
    if (event?.type === 'changing') begun.add(executionKey(event.where));
    if (event?.type === 'changing' && fault?.strikesAtChange && !hasStruck && changes.length + 1 === change) {
      hasStruck = true;
      return fault.set(cluster, true);
    }
    // The end of a loop is reported as a change too, but none has begun for it.
    if (event?.type !== 'ended' || event.status !== 'changed' || !begun.has(executionKey(event.where)))
      return undefined;
    if (!procedure.discardsWrites) cluster.write();
    if (changes.push(event.where.name) !== change || hasStruck) return undefined;
    const action = fault.set(cluster, true);
    const isLeft = key => cluster.machines.some(({ isOn, data }) => isOn && data?.database.keys.has(key));
    // The first write is in the run's snapshot.
    soleCopies.push(...cluster.acknowledged.slice(1).filter(key => !isLeft(key)));
    return action;
  };
  const run = await operator.type(command, at, fault?.connect, fault?.prompts?.(cluster));
  return { cluster, operator, command, run, changes, votersBefore, soleCopies };
}
