// Changes whose member or host is not plainly known, and what the guard assumes about them.
import { describe, expect, test } from 'vitest';
import { Cancelled } from '../../../src/core/failure.ts';
import type { MembershipRisk } from '../../../src/core/guard.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { addMember } from '../../../src/memory-cluster/membership.ts';
import { single, three } from '../../support/run-events.ts';
import {
  added,
  ask,
  type Event,
  guard,
  judge,
  membership,
  outOfSpace,
  type Row,
  service,
  start,
  stopped,
  verdictIs,
  verdictOn,
} from './in-memory.ts';

const unnamed = (change: MembershipRisk['change']): MembershipRisk => ({
  kind: 'membership',
  change,
  member: {},
  access: {},
});

describe('a command that does not say which member it changes', () => {
  test.each<Row>([
    ['is taken to promote the learner', unnamed('promote'), { events: [added('node004')] }, 'learner-down'],
    ...['node002', 'node003'].map(
      (down): Row => [
        `is taken to remove a healthy voter while ${down} is down`,
        unnamed('remove'),
        { events: [stopped(down)] },
        'quorum-lost',
      ],
    ),
  ])('%s', verdictIs);

  test('explains any later difference of the members, unlike one that names another member', () => {
    expect(guard.drift({ view: three, since: [unnamed('remove')] }, single)).toEqual([]);
    expect(guard.drift({ view: three, since: [membership('remove', 'node005')] }, single)).not.toEqual([]);
  });
});

describe('a stop on a host that the inventory lacks', () => {
  const addedElsewhere: Event = cluster =>
    addMember(cluster.etcd, leadingServer(cluster), ['https://10.9.0.9:2380'], true);

  test.each<Row>([
    ['is refused if its name cannot be resolved', service('stop', 'elsewhere'), {}, 'unseen'],
    ["is refused if its name is only that of another host's member", service('stop', 'etcd3'), {}, 'unseen'],
    ['is judged by the member that has its address', service('stop', '10.9.0.9'), { events: [addedElsewhere] }, 'safe'],
  ])('%s', verdictIs);
});

describe('a restore on node001, which sees no quorum, with the other nodes declared lost', () => {
  const restore = service('restore', 'node001', { lost: ['node002', 'node003'], access: { via: ['node001'] } });

  test.each<Row>([
    ['is refused if they serve clients again', restore, { events: [stopped('node001')] }, 'has-quorum'],
    ['is permitted if they answer, but have no quorum', restore, { events: [stopped('node001', 'node002')] }, 'safe'],
    ['is permitted if no etcd runs there', restore, { events: [stopped('node001', 'node002', 'node003')] }, 'safe'],
    [
      'is permitted in a dry run that would have stopped them',
      restore,
      { events: [stopped('node001')], assumed: [service('stop', 'node002 node003')] },
      'safe',
    ],
  ])('%s', verdictIs);
});

describe('just after a voter has connected', () => {
  const reconnected: Event = cluster => {
    cluster.machine('node002').stop();
    cluster.machine('node002').start();
  };

  test.each([
    ['the addition of a learner waits', membership('add-learner', 'node004'), [reconnected], true],
    ['the addition of a voter waits', membership('add-voter', 'node004'), [reconnected], true],
    ['a removal does not wait', membership('remove', 'node003'), [reconnected], false],
    [
      'an addition that is refused anyway does not wait',
      membership('add-learner', 'node004'),
      [stopped('node003'), reconnected],
      false,
    ],
  ])('%s', async (_, risk, events, waits) => {
    expect((await judge(risk, { events })).waitedMs >= 5000).toBe(waits);
  });
});

test('a healthy voter is not removed during an alarm', async () => {
  expect(await verdictOn(membership('remove', 'node003'), { events: [outOfSpace] })).toBe('alarm');
});

test('the members of a cluster that does not answer are unknown, which is not an error', async () => {
  const events = [stopped('node001', 'node002', 'node003')];
  expect((await ask({ events }, host => guard.membership(host, host.cluster.access))).value).toBeUndefined();
});

test('an interruption of the run is passed on, and does not count as a cluster that cannot be read', async () => {
  const interrupt = (): never => {
    throw new Cancelled('stopped');
  };
  const judging = ask({}, host => {
    const probe = { ...host, read: interrupt, peer: interrupt };
    return guard.judge({ ...unnamed('remove'), access: host.cluster.access }, { probe, evidence: [], nowMs: 0 });
  });
  await expect(judging).rejects.toBeInstanceOf(Cancelled);
  const reading = ask({}, host => guard.membership({ ...host, read: interrupt, peer: interrupt }, host.cluster.access));
  await expect(reading).rejects.toBeInstanceOf(Cancelled);
});

test('the wait before an addition ends as soon as a voter fails', async () => {
  const { value, waitedMs } = await ask({}, async (probe, cluster) => {
    cluster.machine('node002').stop();
    cluster.machine('node002').start();
    const failure = probe.clock.sleep(1000, probe.signal).then(() => cluster.machine('node003').stop());
    const addition = { ...membership('add-learner', 'node004'), access: probe.cluster.access };
    const [judgement] = await Promise.all([guard.judge(addition, { probe, evidence: [], nowMs: 0 }), failure]);
    return judgement.verdict.allowName;
  });
  expect([value, waitedMs < 5000]).toEqual(['voters-down', true]);
});

test('a learner that the same change adds and starts is not asked whether it is in sync', async () => {
  const assumed = [membership('add-learner', 'node004'), start('node004')];
  const { value } = await ask({}, async host => {
    const probe = { ...host, assumed };
    const promotion = { ...membership('promote', 'node004'), access: host.cluster.access };
    return await guard.judge(promotion, { probe, evidence: [], nowMs: 0 });
  });
  expect(value.verdict.kind).toBe('safe');
});
