// How the guard tells the user's cluster from other clusters on the same hosts.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { withKey } from '../../../src/memory-cluster/database.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { removeMember } from '../../../src/memory-cluster/membership.ts';
import { enableAndStart, setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { restoreByHand } from '../../identity/lost-majority.ts';
import { startDebianEtcd, startEtcd, startStrayCluster } from '../../support/cluster-events.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import {
  added,
  ask,
  type Event,
  guard,
  joined,
  membership,
  type Row,
  type Scene,
  service,
  stopped,
  verdictIs,
} from './in-memory.ts';

const MEMBERS = ['node001', 'node002', 'node003'];

const checked: Event = cluster => statusOn(cluster);
const stray: Event = async cluster => {
  startStrayCluster(cluster, 'node004');
  await cluster.pass(5);
};
const strayPair: Event = async cluster => {
  const machines = [cluster.machine('node004'), cluster.machine('node005')];
  for (const machine of machines) cluster.platform.installMember?.(machine, machines);
  for (const machine of machines) enableAndStart(machine);
  await cluster.pass(5);
};
const strayWritten: Event = cluster =>
  cluster.etcd.write(cluster.machine('node004').server, database => withKey(database, 'a', 'b'));
const bootstrapped: Event = async cluster => {
  for (const node of MEMBERS) emptyDisk(cluster, node);
  startEtcd(cluster, ...MEMBERS);
  await cluster.pass(5);
};

describe('while the cluster has no quorum', () => {
  const withoutQuorum = (...events: readonly Event[]): Scene => ({
    cluster: { version: '3.5.31' },
    events: [checked, ...events, stopped('node002', 'node003')],
  });
  const empty = withoutQuorum(stray);
  const written = withoutQuorum(stray, strayWritten);

  test.each<Row>([
    ['an empty etcd on a spare host may be wiped', service('wipe', 'node004'), empty, 'safe'],
    ['an empty etcd on a spare host is not restarted', service('restart', 'node004'), empty, 'unseen'],
    ['an etcd with keys on a spare host is not stopped', service('stop', 'node004'), written, 'unseen'],
    ['an etcd with keys on a spare host is not wiped', service('wipe', 'node004'), written, 'unseen'],
    [
      'an empty cluster on two spare hosts may be stopped',
      service('stop', 'node004 node005'),
      withoutQuorum(strayPair),
      'safe',
    ],
    [
      'so it may under etcd 3.4, whose members are listed without a quorum',
      service('stop', 'node004 node005'),
      { ...withoutQuorum(strayPair), cluster: { version: '3.4.23' } },
      'safe',
    ],
    ['a member is not stopped because an empty etcd runs elsewhere', service('stop', 'node001'), empty, 'unseen'],
    ['a member is not wiped together with an empty etcd', service('wipe', 'node001 node004'), empty, 'unseen'],
    [
      'an empty etcd is not stopped by a command that may reach other hosts too',
      service('stop', 'node004', { anyHost: true }),
      empty,
      'unseen',
    ],
    ['a stop that names no host is refused', service('stop', ''), empty, 'unseen'],
    [
      'a member is not wiped even if the cluster has no keys yet',
      service('wipe', 'node001'),
      { cluster: { version: '3.5.31' }, events: [bootstrapped, stopped('node002', 'node003')] },
      'unseen',
    ],
  ])('%s', verdictIs);
});

describe('the stop of an etcd that is not a member', () => {
  const removedWhileStarting: Event = async cluster => {
    const machine = cluster.machine('node003');
    const { memberId } = machine.server.data.log;
    cluster.slowDownStarts(60);
    machine.stop();
    machine.start();
    removeMember(cluster.etcd, leadingServer(cluster), memberId);
    await cluster.pass(2);
  };
  const namesNoPeer: Event = async cluster => {
    const machine = cluster.machine('node003');
    setFlags(machine, { 'initial-cluster': 'etcd3=https://10.141.0.3:2380' });
    machine.stop();
    machine.start();
    await cluster.pass(10);
  };

  test.each<Row>([
    [
      'is refused if it has a peer, even if their cluster is empty',
      service('stop', 'node004'),
      { events: [strayPair] },
      'unseen',
    ],
    [
      'is refused if it has keys, even if it has no peer',
      service('stop', 'node004'),
      { events: [stray, strayWritten] },
      'unseen',
    ],
    [
      'is permitted for a removed member that is still starting',
      service('stop', 'node003'),
      { events: [removedWhileStarting] },
      'safe',
    ],
    [
      'is permitted after a removal that a dry run has skipped, even if its settings name no peer',
      service('stop', 'node003'),
      { events: [namesNoPeer], assumed: [membership('remove', 'node003')] },
      'safe',
    ],
  ])('%s', verdictIs);
});

describe('another cluster that the run has found', () => {
  const emptied: Event = cluster => emptyDisk(cluster, 'node004');
  const reinstalled: Event = cluster => cluster.platform.installMember?.(cluster.machine('node004'), cluster.nodes);
  const replacedByDebian: Event = cluster => {
    const machine = cluster.machine('node004');
    machine.disk.remove(machine.unit(machine.etcdUnit).path);
    startDebianEtcd(cluster, 'node004');
  };
  /** A member that is started with `--force-new-cluster` also keeps the ID of its cluster. */
  const withSameId: Event = async cluster => {
    const { clusterId } = cluster.machine('node001').server.data.log;
    const machine = cluster.machine('node004');
    const { log, database } = machine.server.data;
    machine.stop();
    machine.save({ log: { ...log, clusterId }, database });
    machine.start();
    await cluster.pass(5);
  };

  test.each<[string, Scene, readonly Event[], readonly string[]]>([
    ['is reported if it still serves', { events: [stray] }, [], ['node004']],
    [
      'is reported if it has as many members as the right one',
      { cluster: { voters: 1 }, events: [checked, stray] },
      [],
      ['node004'],
    ],
    ['is reported if it has the ID of the right one', { events: [checked, stray, withSameId] }, [], ['node004']],
    ['is not reported once it has stopped', { events: [stray] }, [stopped('node004')], []],
    [
      'is not reported once its host has joined the right one',
      { events: [stray] },
      [emptied, reinstalled, added('node004', 'voter'), joined('node004')],
      [],
    ],
    ['is not reported once its host serves only on localhost', { events: [stray] }, [emptied, replacedByDebian], []],
  ])('%s', async (_, scene, duringRun, hosts) => {
    const { value } = await ask(scene, async (host, cluster) => {
      await guard.membership(host, host.cluster.access);
      for (const event of duringRun) await event(cluster);
      await cluster.pass(5);
      await guard.membership(host, host.cluster.access);
      return await guard.conflictingClusters(host, host.cluster.access);
    });
    expect(value).toEqual(hosts.map(host => expect.stringContaining(host)));
  });
});

describe('members that serve with new data directories after a command', () => {
  const restored: Event = cluster => restoreByHand(cluster);

  test.each<[string, readonly Event[], boolean, number]>([
    ['are a new cluster if they have started empty', [bootstrapped], true, 1],
    ['are not a new cluster if they were restored from a snapshot', [restored], true, 0],
    ['are a first installation if no cluster was seen until after the command', [bootstrapped, checked], false, 0],
  ])('%s', async (_, events, wasSeen, count) => {
    const { value } = await ask({}, async (host, cluster) => {
      const sinceMs = cluster.clock.now();
      for (const event of events) await event(cluster);
      return await guard.clustersBootstrappedSince(host, host.cluster.access, { hosts: MEMBERS, sinceMs, wasSeen });
    });
    expect(value).toHaveLength(count);
  });
});

test('half of the members that have started empty are not a new cluster, because they have no quorum', async () => {
  const hosts = [...MEMBERS, 'node004'];
  const { value } = await ask({ cluster: { voters: 4 } }, async (host, cluster) => {
    const sinceMs = cluster.clock.now();
    for (const node of hosts) emptyDisk(cluster, node);
    startEtcd(cluster, ...MEMBERS);
    await cluster.pass(5);
    await stopped('node003')(cluster);
    return await guard.clustersBootstrappedSince(host, host.cluster.access, { hosts, sinceMs, wasSeen: true });
  });
  expect(value).toEqual([]);
});
