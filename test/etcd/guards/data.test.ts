// The refusals that protect data: only-copy, shared-data, new-cluster and small-quota.
import { describe, expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { writeData } from '../../../src/memory-cluster/settings.ts';
import { foundAgain, rollBack } from '../../identity/lost-majority.ts';
import { unmountDisk } from '../../support/cluster-events.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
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
} from './in-memory.ts';

const emptied =
  (...nodes: readonly string[]): Event =>
  async cluster => {
    for (const node of nodes) emptyDisk(cluster, node);
    await cluster.pass(5);
  };
const flagsOn =
  (node: string, flags: Readonly<Record<string, string>>): Event =>
  cluster =>
    setFlags(cluster.machine(node), flags);
const checked: Event = cluster => statusOn(cluster);
const ALL = ['node001', 'node002', 'node003'];
const JOINS = '--initial-cluster-state=existing';

describe('after node002 and node003 have founded the cluster again without the data of node001', () => {
  const refounded = { events: [foundAgain] };
  const unread = fails('node001', 'read-member-data');

  test.each<Row>([
    ['the start of node001', start('node001'), refounded, 'only-copy'],
    ['its restart', service('restart', 'node001'), refounded, 'only-copy'],
    ['its wipe', service('wipe', 'node001'), refounded, 'only-copy'],
    ['its removal', membership('remove', 'node001'), refounded, 'only-copy'],
    [
      'its removal while it is off',
      membership('remove', 'node001'),
      { events: [checked, foundAgain, poweredOff('node001')] },
      'only-copy',
    ],
    [
      'its removal while its data cannot be read',
      membership('remove', 'node001'),
      { events: [checked, foundAgain], failing: unread },
      'only-copy',
    ],
    ['its stop', service('stop', 'node001'), refounded, 'safe'],
    ['the wipe of a host without data', service('wipe', 'node004'), refounded, 'safe'],
    [
      'its wipe after a restore in the same dry run',
      service('wipe', 'node001'),
      { ...refounded, assumed: [service('stop', 'node004'), service('restore', 'node004')] },
      'safe',
    ],
    [
      'its wipe after other skipped changes',
      service('wipe', 'node001'),
      { ...refounded, assumed: [service('stop', 'node004'), start('node005')] },
      'only-copy',
    ],
    [
      'its start after a dry run has restored it',
      start('node001'),
      { ...refounded, assumed: [service('restore', 'node001')] },
      'safe',
    ],
    [
      'the start of a founder',
      start('node002'),
      { events: [checked, foundAgain, checked, stopped('node002', 'node003')] },
      'only-copy',
    ],
    ['the start of a founder that runs already', start('node002'), { events: [checked, foundAgain, checked] }, 'safe'],
  ])('%s is judged by what it does to that copy', verdictIs);

  test('the refusal names the founders, the copy, and how to accept its loss', async () => {
    expect((await judge(service('wipe', 'node001'), refounded)).value.verdict).toMatchObject({
      reason: expect.stringMatching(/^node001 may have the only copy .* node002, node003 started without data/),
      next: expect.stringMatching(/add --allow only-copy\. /),
    });
  });
});

describe('a stopped member', () => {
  const down = { events: [stopped('node003')] };
  const unread = { ...down, failing: fails('node003', 'read-member-data') };
  const off = { events: [poweredOff('node003')] };
  const damaged: Event = cluster => {
    const { disk, dataPaths } = cluster.machine('node003');
    disk.writeText(`${dataPaths.snap}/db`, 'garbage', 0o600, 'etcd');
  };

  test.each<Row>([
    ['with old data may be started', start('node003'), down, 'safe'],
    ['with old data may be wiped', service('wipe', 'node003'), down, 'safe'],
    ['with old data may be removed', membership('remove', 'node003'), down, 'safe'],
    ['whose data cannot be read is not started', start('node003'), unread, 'unseen'],
    ['whose data cannot be read is not wiped', service('wipe', 'node003'), unread, 'unseen, unseen'],
    [
      'whose data cannot be read may be removed, which leaves them on the disk',
      membership('remove', 'node003'),
      unread,
      'safe',
    ],
    [
      'whose database is damaged may be wiped',
      service('wipe', 'node003'),
      { events: [stopped('node003'), damaged] },
      'safe',
    ],
    ['whose host is off may be removed', membership('remove', 'node003'), off, 'safe'],
    ['whose host is off may be started, because nothing starts there', start('node003'), off, 'safe'],
    ['whose host is off may be wiped', service('wipe', 'node003'), off, 'safe'],
    [
      'with writes that the others have lost is not wiped',
      service('wipe', 'node001'),
      { events: [rollBack] },
      'only-copy',
    ],
    ['with writes that the others have lost is not started', start('node001'), { events: [rollBack] }, 'only-copy'],
    [
      'is not wiped while there is no quorum',
      service('wipe', 'node003'),
      { events: [stopped('node002', 'node003')] },
      'only-copy',
    ],
  ])('%s', verdictIs);
});

describe('the wipe of a data directory on node004', () => {
  const copyOfNode003 =
    (directory: string): Event =>
    cluster => {
      const paths = { directory, snap: `${directory}/member/snap`, wal: `${directory}/member/wal` };
      writeData(cluster.machine('node004').disk, paths, cluster.machine('node003').server.data);
    };

  test.each<Row>([
    [
      'that holds the data of the member on node003',
      service('wipe', 'node004'),
      { events: [copyOfNode003('/var/lib/etcd')] },
      'shared-data',
    ],
    [
      'that the task names, with those data',
      service('wipe', 'node004', { path: '/mnt/etcd' }),
      { events: [copyOfNode003('/mnt/etcd')] },
      'shared-data',
    ],
    ['that is empty', service('wipe', 'node004'), {}, 'safe'],
    ['that cannot be read', service('wipe', 'node004'), { failing: fails('node004', 'read-member-data') }, 'unseen'],
  ])('%s is judged by whose data it has', verdictIs);
});

describe('the start of node003 without data', () => {
  const alone = flagsOn('node003', { 'initial-cluster': 'etcd3=https://10.141.0.3:2380' });

  test.each<Row>([
    ['is refused while the others run', start('node003'), { events: [emptied('node003')] }, 'new-cluster'],
    [
      'is refused while the others are stopped with their data',
      start('node003'),
      { events: [stopped(...ALL), emptied('node003')] },
      'new-cluster',
    ],
    [
      'is refused if its settings name no peer',
      start('node003'),
      { events: [emptied('node003'), alone] },
      'new-cluster',
    ],
    [
      'is refused if the others are empty too, but the cluster was seen before',
      start('node003'),
      { events: [checked, emptied(...ALL)] },
      'new-cluster',
    ],
    [
      'is refused if a host that may have the data is off',
      start('node003'),
      { events: [emptied(...ALL), poweredOff('node002')] },
      'new-cluster',
    ],
    ['is refused as part of a restart', service('restart', 'node003'), { events: [emptied('node003')] }, 'new-cluster'],
    [
      'is refused as part of a start on unknown hosts',
      { kind: 'start', hosts: [], anyHost: true },
      { events: [emptied('node003')] },
      'new-cluster',
    ],
    ['is permitted if nothing shows an earlier cluster', start('node003'), { events: [emptied(...ALL)] }, 'safe'],
    [
      'is permitted if it would join',
      start('node003'),
      { events: [emptied('node003'), flagsOn('node003', { 'initial-cluster-state': 'existing' })] },
      'safe',
    ],
    [
      'is left to the real run if a dry run has skipped changes there',
      start('node003'),
      { events: [emptied('node003')], context: { hasSkippedChanges: host => host === 'node003' } },
      'safe',
    ],
    [
      'is permitted after a restore that a dry run has skipped',
      start('node003'),
      { events: [emptied('node003')], assumed: [service('restore', 'node003')] },
      'safe',
    ],
  ])('%s', verdictIs);

  test.each([
    ['one other founder waits', ['node001']],
    ['the other founders have a quorum', ['node001', 'node002']],
  ])('is permitted in a new installation in which %s', async (_, founders) => {
    const begun: Event = async cluster => {
      for (const node of founders) cluster.machine(node).start();
      await cluster.pass(5);
    };
    expect(await verdictOn(start('node003'), { events: [emptied(...ALL), begun] })).toBe('safe');
  });

  test('is refused with the name of a file system that is not mounted', async () => {
    const { verdict } = (await judge(start('node003'), { events: [cluster => unmountDisk(cluster, 'node003')] })).value;
    expect(verdict.reason).toMatch(
      /has no data \(\S+ is not mounted\), although the cluster has data on node001, node002$/,
    );
  });

  describe('by a reboot', () => {
    const reboot = service('restart', 'node003', { reboots: true });
    const disabled: Event = cluster => cluster.machine('node003').enabledUnits.clear();

    test.each<Row>([
      ['is refused if its unit is enabled', reboot, { events: [emptied('node003')] }, 'new-cluster'],
      ['does not happen if its unit is disabled', reboot, { events: [emptied('node003'), disabled] }, 'safe'],
      [
        'is assumed if its unit cannot be read',
        reboot,
        { events: [emptied('node003'), disabled], failing: fails('node003', 'systemctl') },
        'new-cluster',
      ],
    ])('%s', verdictIs);

    const commit = (module: string, risks: readonly Risk[], starts: readonly string[] = []) => ({
      module,
      on: 'headnode',
      changes: [],
      risks,
      starts,
    });
    const takesRole = commit('cmsh_overlay', [{ kind: 'configuration', overlay: 'a' }, service('stop', 'node003')]);

    test.each([
      ['is refused while it has the role', [], 'new-cluster'],
      ['does not happen once the run has taken its role away', [takesRole], 'safe'],
      [
        'is refused if the run has given the role back',
        [takesRole, commit('cmsh_overlay', [], ['node003'])],
        'new-cluster',
      ],
      ['is refused if the run has only stopped its unit', [commit('systemd_service', takesRole.risks)], 'new-cluster'],
      [
        'is refused if the run has taken the role from another node',
        [commit('cmsh_overlay', [service('stop', 'node002'), service('restart', 'node003')])],
        'new-cluster',
      ],
    ])('under BCM %s', async (_, ownChanges, verdict) => {
      const givesUp: Event = cluster =>
        cluster.bcm.update(({ faults }) => Object.assign(faults, { givesUp: true }).givesUp);
      expect(
        await verdictOn(reboot, {
          cluster: { platform: 'bcm' },
          events: [givesUp, emptied('node003'), disabled],
          context: { ownChanges },
        }),
      ).toBe(verdict);
    });
  });
});

describe('the first start of the learner node004', () => {
  const withQuota = (bytes: string): Scene => ({
    events: [
      added('node004'),
      joined('node004'),
      emptied('node004'),
      flagsOn('node004', { 'quota-backend-bytes': bytes }),
    ],
  });
  const byRole = (...options: string[]): Risk => ({
    kind: 'configuration',
    overlay: 'learners',
    starts: ['node004'],
    roleOptions: { node004: options },
  });
  const bcm = { cluster: { platform: 'bcm' }, events: [added('node004')] } as const;
  const assumedLearner = {
    cluster: bcm.cluster,
    assumed: [{ ...membership('add-learner', 'node004'), started: false }],
  };

  test.each<Row>([
    ['is refused if the database exceeds its quota', start('node004'), withQuota('1000'), 'small-quota'],
    ['is permitted with a quota that is large enough', start('node004'), withQuota('1000000000'), 'safe'],
    ['is permitted with the quota 0, which is the default', start('node004'), withQuota('0'), 'safe'],
    ['is permitted with a negative quota, which is none', start('node004'), withQuota('-1'), 'safe'],
    ['is refused if its role has too small a quota', byRole(JOINS, '--quota-backend-bytes=1000'), bcm, 'small-quota'],
    ['is permitted with a role that joins', byRole(JOINS), bcm, 'safe'],
    ['is refused with a role that does not join', byRole(), bcm, 'new-cluster'],
    ['is refused in a dry run with a role that does not join', byRole(), assumedLearner, 'new-cluster'],
    ['is permitted in a dry run with a role that joins', byRole(JOINS), assumedLearner, 'safe'],
  ])('%s', verdictIs);

  test('does not make the guard refuse a small quota for a voter that has run before', async () => {
    const flags = { 'initial-cluster-state': 'existing', 'quota-backend-bytes': '1000' };
    const events = [added('node004'), emptied('node003'), flagsOn('node003', flags)];
    expect(await verdictOn(start('node003'), { events })).toBe('safe');
  });
});
