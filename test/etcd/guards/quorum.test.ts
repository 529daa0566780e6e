// The verdicts that depend on more than the list of members: on starts, on connections, and on other clusters.
import { describe, expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { withKey } from '../../../src/memory-cluster/database.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { startDebianEtcd, startStrayCluster } from '../../support/cluster-events.ts';
import {
  added,
  type Event,
  fails,
  joined,
  judge,
  membership,
  poweredOff,
  type Row,
  type Scene,
  service,
  start,
  stopped,
  verdictIs,
  verdictOn,
  warningsOn,
} from './in-memory.ts';

const restart = service('restart', 'node003');
const stop = service('stop', 'node003');
const withoutData: Event = cluster => cluster.machine('node003').disk.remove('/var/lib/etcd/member');
const BCM = { platform: 'bcm' } as const;

test.each<Risk>([
  { kind: 'leadership', to: 'a1', access: {} },
  { kind: 'compaction', revision: 5, access: {} },
  { kind: 'file', host: 'node001', paths: ['/etc/motd'] },
  { kind: 'configuration', overlay: 'workers' },
])('a change of the kind $kind is safe, and the cluster is not read for it', async risk => {
  expect(await judge(risk)).toMatchObject({
    value: { verdict: { kind: 'safe', risk, reason: expect.any(String) } },
    commands: [],
  });
});

test.each<[string, Risk, Scene, string]>([
  ['a new learner', membership('add-learner', 'node004'), {}, 'a learner has no vote'],
  [
    'the removal of a learner',
    membership('remove', 'node004'),
    { events: [added('node004')] },
    'the change affects no voter',
  ],
  ['the addition of a member that is listed', membership('add-voter', 'node003'), {}, 'the change affects no member'],
  [
    'the wipe of the disks of a spare host',
    service('wipe', 'node004', { wipesDisks: true }),
    {},
    'node004 is not a member by then',
  ],
  ['the stop of a spare host', service('stop', 'node004'), {}, 'the change affects no member'],
  [
    'a new peer URL at which the member answers',
    { ...membership('update', 'node003'), answers: true },
    {},
    'answers at its new URL',
  ],
  ['the stop of one of three voters', stop, {}, 'falls from 1 to 0: one more failure'],
  ['the stop of one of five voters', stop, { cluster: { voters: 5 } }, 'fault tolerance falls from 2 to 1'],
  [
    'the removal of one of four voters',
    membership('remove', 'node004'),
    { cluster: { voters: 4 } },
    'fault tolerance stays at 1',
  ],
  [
    'a third voter',
    membership('promote', 'node003'),
    { cluster: { voters: 2 }, events: [added('node003'), joined('node003')] },
    'fault tolerance rises from 0 to 1',
  ],
  [
    'the stop of a dead voter without a quorum',
    stop,
    { events: [stopped('node002', 'node003')] },
    'the quorum is already lost',
  ],
  [
    'the removal of the last voter',
    membership('remove', 'node001'),
    { cluster: { voters: 1 } },
    'etcd1 is the last voter',
  ],
  [
    'the stop of two of three voters',
    service('stop', 'node003 node002'),
    {},
    '1 of 3 voters would be healthy, but the quorum is 2',
  ],
  [
    'their restart without a snapshot',
    service('restart', 'node003 node002'),
    {},
    'during the restart of etcd2, etcd3, and no snapshot',
  ],
])('the verdict on %s gives its reason', async (_, risk, scene, reason) => {
  expect((await judge(risk, scene)).value.verdict.reason).toContain(reason);
});

describe('a pause of the writes', () => {
  const snapshot = { kind: 'snapshot', takenAtMs: 0, path: '', membership: '', assumedAfter: 1 } as const;
  const change: Risk = { kind: 'file', host: 'node001', paths: [] };
  const withSnapshot = (...assumed: Risk[]): Scene => ({ assumed, context: { evidence: [snapshot] } });
  const slowStart: Event = async cluster => {
    cluster.slowDownStarts(20);
    cluster.machine('node002').stop();
    cluster.machine('node002').start();
    await cluster.pass(30);
  };
  const all = service('restart', 'node001 node002 node003');

  test.each<[string, Risk, Scene, RegExp]>([
    [
      'names the time of the slowest last start',
      all,
      { events: [slowStart] },
      /^etcd1, etcd2, etcd3 restart together: .*last start took 20 s/,
    ],
    [
      'of a single member is at least a second',
      service('restart', 'node001'),
      { cluster: { voters: 1 } },
      /^etcd1 restarts: .*took 1 s/,
    ],
    [
      'for a defragmentation names no start',
      service('restart', 'node001', { keepsProcess: true }),
      { cluster: { voters: 1 } },
      /^etcd1 does not answer meanwhile: .*depends on database size/,
    ],
  ])('%s', async (_, risk, scene, reason) => {
    const { verdict } = (await judge(risk, { ...scene, ...withSnapshot(change) })).value;
    expect(verdict).toMatchObject({ kind: 'interrupts', reason: expect.stringMatching(reason) });
  });

  const addition = membership('add-learner', 'node004');

  test.each<Row>([
    [
      'is covered by an assumed snapshot from after the last change of the members',
      all,
      withSnapshot(addition, change),
      'interrupts',
    ],
    ['is not covered by one from before it', all, withSnapshot(change, change, addition), 'no-snapshot'],
  ])('%s', verdictIs);
});

describe('while voters are starting', () => {
  const starting =
    (...nodes: readonly string[]): Event =>
    async cluster => {
      cluster.slowDownStarts(30);
      for (const node of nodes) cluster.machine(node).stop();
      for (const node of nodes) cluster.machine(node).start();
      await cluster.pass(2);
    };
  const five = { voters: 5 };

  test.each<[string, Risk, Scene, string, boolean]>([
    ['a stop waits for the end of the start', stop, { events: [starting('node002')] }, 'fragile', true],
    [
      'an addition waits for a quorum',
      membership('add-learner', 'node004'),
      { events: [starting('node001', 'node002', 'node003')] },
      'safe',
      true,
    ],
    [
      'nothing is waited for if the user has accepted the risk',
      stop,
      { events: [starting('node002')], context: { allows: () => true } },
      'quorum-lost',
      false,
    ],
    [
      'nothing is waited for if another voter is simply down',
      stop,
      { cluster: five, events: [stopped('node004'), starting('node002')] },
      'quorum-lost',
      false,
    ],
    [
      'nothing is waited for if the change is about the starting member',
      service('stop', 'node002 node003'),
      { events: [starting('node002')] },
      'quorum-lost',
      false,
    ],
    [
      'nothing is waited for if the change is permitted anyway',
      service('stop', 'node004'),
      { events: [starting('node002')] },
      'safe',
      false,
    ],
  ])('%s', async (_, risk, scene, kindOrRefusal, waits) => {
    const { value, waitedMs } = await judge(risk, scene);
    expect([value.verdict.allowName ?? value.verdict.kind, waitedMs > 25_000]).toEqual([kindOrRefusal, waits]);
  });
});

describe('a healthy voter whose peer port a firewall has closed since it connected', () => {
  const closed =
    (node: string): Event =>
    cluster =>
      cluster.etcd.closedPeerPorts.add(node);
  const cutOff = { events: [closed('node003')] };
  const withNewSetting: Event = cluster => setFlags(cluster.machine('node003'), { 'snapshot-count': '5000' });

  test.each<Row>([
    ['is not restarted', restart, cutOff, 'cannot-start'],
    ['is not stopped', stop, cutOff, 'cannot-start'],
    [
      'may be stopped if it is leaving',
      stop,
      { ...cutOff, context: { leavingHosts: new Set(['node003']) } },
      'fragile',
    ],
    [
      'is not restarted even if it is leaving',
      restart,
      { ...cutOff, context: { leavingHosts: new Set(['node003']) } },
      'cannot-start',
    ],
    ['may be defragmented', { ...restart, keepsProcess: true }, cutOff, 'fragile'],
    ['may be restarted by a change of its settings', { ...restart, changesSettings: true }, cutOff, 'fragile'],
    [
      'may be restarted with the options of a new role',
      { ...restart, roleOptions: { node003: [] } },
      cutOff,
      'fragile',
    ],
    [
      'may be restarted if its files have other settings by now',
      restart,
      { events: [closed('node003'), withNewSetting] },
      'fragile',
    ],
    ['may be restarted to undo a change', restart, { ...cutOff, context: { isUndo: true } }, 'fragile'],
    [
      'may be restarted if the run has just seen it connect',
      restart,
      { ...cutOff, context: { hasProvenConnections: () => true } },
      'fragile',
    ],
    [
      'may be restarted in a dry run that has skipped changes on its peers',
      restart,
      { ...cutOff, context: { hasSkippedChanges: host => host !== 'node003' } },
      'fragile',
    ],
  ])('%s', verdictIs);

  test('gets a warning in the plan if BCM may restart it', async () => {
    const risk = service('stop', 'node002', { mayRestart: { by: 'BCM', hosts: ['node003'], withinMs: 1 } });
    expect(await warningsOn(risk, { events: [withoutData], assumed: [] })).toEqual([
      expect.stringMatching(/^BCM may restart the remaining voters, and etcd on node003 would not start again/),
    ]);
    expect(await warningsOn(risk, { events: [withoutData] })).toEqual([]);
  });
});

describe('a member that would not start again', () => {
  const withoutCertificate: Event = cluster => {
    const machine = cluster.machine('node003');
    machine.disk.remove(machine.etcdFlags.get('cert-file') ?? '');
  };
  const broken = { events: [withoutCertificate] };
  const upgradedTo =
    (installedVersion: string): Event =>
    cluster =>
      Object.assign(cluster.machine('node003'), { installedVersion });

  test.each<Row>([
    ['is not stopped', stop, broken, 'cannot-start'],
    ['may be wiped', service('wipe', 'node003'), broken, 'fragile'],
    ['does not keep another one from being stopped', service('stop', 'node002'), { events: [withoutData] }, 'fragile'],
    ['is not named if its stop costs the quorum anyway', service('stop', 'node002 node003'), broken, 'quorum-lost'],
    [
      'is left to the real run if a dry run has skipped changes there',
      stop,
      { ...broken, context: { hasSkippedChanges: () => true } },
      'fragile',
    ],
    ['may be stopped under BCM, which issues its certificate anew', stop, { ...broken, cluster: BCM }, 'fragile'],
    ['is not restarted two minor versions later', restart, { events: [upgradedTo('3.6.1')] }, 'version-change'],
    ['is not restarted with the next minor version', restart, { events: [upgradedTo('3.5.31')] }, 'unplanned-update'],
    [
      'may be restarted with the next minor version in an update',
      restart,
      { events: [upgradedTo('3.5.31')], context: { updatesEtcd: true } },
      'fragile',
    ],
    [
      'is not started if its version cannot be checked',
      start('node003'),
      { events: [stopped('node003')], failing: fails('node003', 'inspect-start', 'timeout') },
      'unseen',
    ],
    [
      'is started without that check in a restored cluster',
      start('node003'),
      {
        events: [stopped('node003')],
        failing: fails('node003', 'inspect-start', 'timeout'),
        context: { restoredClusters: new Set(['a']) },
      },
      'safe',
    ],
  ])('%s', verdictIs);
});

describe('the stop of an etcd on the spare host node004', () => {
  const stopStray = service('stop', 'node004', { access: { group: 'etcd' } });
  const stray: Event = async cluster => {
    startStrayCluster(cluster, 'node004');
    await cluster.pass(5);
  };
  const written: Event = cluster =>
    cluster.etcd.write(cluster.machine('node004').server, database => withKey(database, 'a', 'b'));
  const noQuorum = stopped('node002', 'node003');

  test.each<Row>([
    ['is permitted if it is empty', stopStray, { events: [stray] }, 'safe'],
    ['is refused if it has data, because its own quorum is unknown', stopStray, { events: [stray, written] }, 'unseen'],
    [
      "is permitted for the empty etcd of Debian's package",
      stopStray,
      { events: [cluster => startDebianEtcd(cluster, 'node004')] },
      'safe',
    ],
    [
      'is permitted without a quorum if it is empty',
      stopStray,
      { cluster: { version: '3.5.31' }, events: [stray, noQuorum] },
      'safe',
    ],
    [
      'is refused if it runs and its settings cannot be read',
      stopStray,
      { events: [stray], failing: fails('node004', 'read-settings') },
      'unseen',
    ],
    [
      'is permitted if its settings cannot be read, but no etcd runs there',
      stopStray,
      { failing: fails('node004', 'read-settings') },
      'safe',
    ],
    ['is permitted if the host is off', stopStray, { events: [poweredOff('node004')] }, 'safe'],
  ])('%s', verdictIs);
});

describe('a restore', () => {
  const restore = service('restore', 'node001');
  const cutOff: Event = async cluster => {
    cluster.machine('node002').setCut(true);
    cluster.machine('node003').setCut(true);
    await cluster.pass(5);
  };

  test.each<Row>([
    [
      'is permitted if the members answer and have no quorum',
      restore,
      { events: [stopped('node001', 'node002', 'node003')] },
      'safe',
    ],
    [
      'is refused if most hosts may only be cut off',
      restore,
      { events: [cutOff, poweredOff('node004'), stopped('node001')] },
      'unseen',
    ],
    [
      'is refused if they may only be cut off from a member of etcd 3.4, which lists them without a quorum',
      restore,
      { cluster: { version: '3.4.23' }, events: [cutOff, poweredOff('node004')] },
      'unseen, quorum-lost',
    ],
    [
      'is permitted if those hosts are declared lost',
      { ...restore, lost: ['node002', 'node003'] },
      { events: [cutOff, poweredOff('node004'), stopped('node001')] },
      'safe',
    ],
  ])('%s', verdictIs);

  test('shows the stored numbers of voters in a plan, although no member answers', async () => {
    const { verdict } = (await judge(restore, { events: [stopped('node001', 'node002', 'node003')], assumed: [] }))
      .value;
    expect(verdict).toMatchObject({ before: { voters: 3, healthy: 0 }, after: { voters: 3, healthy: 0 } });
  });

  test('shows in a plan that the restored members serve after their start', async () => {
    const events = [stopped('node001', 'node002', 'node003')];
    const assumed = [service('restore', 'node001 node002 node003')];
    const { verdict } = (
      await judge(service('restore', 'node001'), { events, assumed: [...assumed, start('node002 node003')] })
    ).value;
    expect(verdict).toMatchObject({ before: { healthy: 2 }, after: { healthy: 2 } });
  });

  test.each([
    ['a refused change', service('stop', 'node002 node003'), 'quorum-lost, restored-cluster'],
    ['a permitted change', stop, 'fragile'],
  ])('makes %s of the new cluster need an --allow of its own only if it is refused', async (_, risk, verdict) => {
    const restoredClusters = new Set<string>();
    const note: Event = cluster => restoredClusters.add(leadingServer(cluster).data.log.clusterId);
    expect(await verdictOn(risk, { events: [note], context: { restoredClusters } })).toBe(verdict);
  });
});
