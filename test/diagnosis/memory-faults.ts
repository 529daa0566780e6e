// What can go wrong with the in-memory cluster, and what a person does about it when `quorate status` asks for that.
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import { API_SERVER_UNIT } from '../support/memory-cluster/api-server.ts';
import { leadingServer, memberOn, peerUrlOf, stopForGood } from '../support/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../support/memory-cluster/cluster.ts';
import { withKey } from '../support/memory-cluster/database.ts';
import { ETCD_UNIT, type Machine } from '../support/memory-cluster/machine.ts';
import { addMember, removeMember } from '../support/memory-cluster/membership.ts';
import { SNAPSHOTS } from '../support/memory-cluster/status.ts';

export interface Fault {
  /** It needs a quorum, so it comes first. etcd may refuse it. */
  readonly isEarly?: true;
  strike(cluster: MemoryCluster, machine: Machine): unknown;
  /** The findings that make a person call `repair`. Without `repair`, the node never comes back. */
  readonly shownAs?: readonly FindingKind[];
  repair?(machine: Machine): void;
}

/** Every file of the directory becomes garbage. */
function damage(machine: Machine, part: 'snap' | 'wal'): void {
  const directory = machine.dataPaths[part];
  machine.stop(ETCD_UNIT);
  for (const name of machine.disk.find(directory) ? machine.disk.names(directory) : [])
    machine.disk.write(`${directory}/${name}`, { kind: 'text', text: 'garbage' });
}

/** On that node if it is free, else on a host that BCM does not know. */
function announce(cluster: MemoryCluster, node: string, isLearner: boolean): void {
  const url = cluster.machine(node).server ? `https://old-${node}:2380` : peerUrlOf(cluster, node);
  addMember(cluster.etcd, leadingServer(cluster), [url], isLearner);
}

const AWAY: readonly FindingKind[] = ['node-off', 'node-unreachable'];

export const faults: Readonly<Record<string, Fault>> = {
  'over its quota': {
    isEarly: true,
    strike(cluster) {
      const server = leadingServer(cluster);
      cluster.etcd.update(server, database => ({ ...database, historyBytes: server.settings.quotaBytes }));
      cluster.write();
    },
  },
  'with a spoilt value': {
    isEarly: true,
    strike(_, { server, name }) {
      if (!server) return;
      server.data = { ...server.data, database: { ...server.data.database, flaw: name } };
      server.host.save(server.data);
    },
  },
  'with a key in the place of the lock': {
    isEarly: true,
    strike: cluster => cluster.etcd.update(leadingServer(cluster), database => withKey(database, 'quorate/lock', 'x')),
  },
  'with a forgotten learner': { isEarly: true, strike: cluster => announce(cluster, 'node005', true) },
  removed: {
    isEarly: true,
    strike: (cluster, { name }) => removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, name).id),
  },
  'with a voter that never started': {
    isEarly: true,
    strike: cluster => announce(cluster, 'node004', false),
  },
  'with a hanging API server': {
    strike(cluster) {
      cluster.hungApiServerPid = cluster.machine('headnode').pids.get(API_SERVER_UNIT);
    },
  },
  'with an empty snapshot': {
    strike: cluster =>
      cluster.machine('headnode').disk.write(`${SNAPSHOTS}/etcd-node001-20300101010101`, { kind: 'text', text: '' }),
  },
  'out of the overlay': {
    strike: (cluster, { name }) =>
      cluster.cmsh(`configurationoverlay; use kube-default-etcd; removefrom nodes ${name}; commit`),
  },
  stopped: { strike: (cluster, { name }) => stopForGood(cluster, name) },
  'with a damaged database': { strike: (_, machine) => damage(machine, 'snap') },
  'with a damaged log': { strike: (_, machine) => damage(machine, 'wal') },
  'with a new disk': {
    strike(_, machine) {
      machine.stop(ETCD_UNIT);
      machine.disk.remove('/var/lib/etcd/member');
    },
  },
  'with a full disk': {
    strike(_, machine) {
      machine.isFull = true;
      machine.stop(ETCD_UNIT);
    },
    shownAs: ['disk-full'],
    repair: machine => Object.assign(machine, { isFull: false }),
  },
  'cut off': { strike: (_, machine) => machine.setCut(true), shownAs: AWAY, repair: machine => machine.setCut(false) },
  off: { strike: (_, machine) => machine.powerOff(), shownAs: AWAY, repair: machine => machine.powerOn() },
  'off for good': { strike: (_, machine) => machine.powerOff(), shownAs: AWAY },
};
