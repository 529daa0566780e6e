import { describe, expect, test } from 'vitest';
import type { MemberChange } from '../../../src/etcd/model/quorum-impact.ts';
import { assessChange } from '../../../src/etcd/model/quorum-impact.ts';
import type { MemberState } from '../../../src/etcd/model/quorum-status.ts';
import { quorumStatusOf } from '../../../src/etcd/model/quorum-status.ts';
import { clustersUpTo } from './enumerate.ts';
import { membersIn, rowsOf } from './notation.ts';
import type { MembershipStep, Situation } from './recovery-plan.ts';
import { afterStep, nextStep, recoveryPlan, wantedVoters } from './recovery-plan.ts';

const inWords = (step: MembershipStep): string => {
  switch (step.kind) {
    case 'add-learner':
      return 'add';
    case 'promote':
    case 'remove':
      return `${step.kind} ${step.id}`;
    case 'start':
      return `start ${step.ids.join(',')}`;
    case 'move-leader':
      return `lead ${step.to}`;
  }
};

// Members are called a, b, c … in order. V is a voter and L a learner; + is healthy, - unhealthy and ? unknown.
// The last column has the expected steps. `add` adds a learner (new-1, new-2 …), and `lead a` moves leadership to a.
const table = `
  members                | leader | course
  -----------------------|--------|-------
  V+                     | a      |
  V+ V+ V+               | b      |
  V+ V+                  | a      | add; start new-1; promote new-1
  V+ L+                  | a      | promote b; add; start new-1; promote new-1
  V+ L?                  | a      | start b; promote b; add; start new-1; promote new-1
  V+ L-                  | a      | remove b
  V+ V+ L+               | a      | promote c
  V+ V+ L?               | a      | start c; promote c
  V+ V+ L-               | a      | remove c; add; start new-1; promote new-1
  V+ V+ V+ L+            | a      | remove d
  V+ V+ V+ L-            | a      | remove d
  V+ V+ V-               | a      | remove c; add; start new-1; promote new-1
  V+ V+ V-               | c      | lead a; remove c; add; start new-1; promote new-1
  V+ V+ V- L+            | a      | remove c; promote d
  V+ V+ V- L?            | a      | remove c; start d; promote d
  V+ V+ V- L-            | a      | remove d; remove c; add; start new-1; promote new-1
  V+ V+ V+ V- V-         | a      | remove d; remove e; add; start new-1; promote new-1; add; start new-2; promote new-2
  V+ V-                  |        | start b; add; start new-1; promote new-1
  V+ V- V-               |        | start b,c
  V+ V- V- L+            |        | start b,c; remove d
  V-                     |        | start a
`;

/** An empty `leader` means that the cluster has no leader. */
const situation = (members: readonly MemberState[], leader: string): Situation =>
  leader === '' ? { members } : { members, leaderId: leader };

describe('the planned changes to full health', () => {
  test.each(rowsOf(table))('are the expected ones for %s, led by %s', (members = '', leader = '', course = '') => {
    const legs = recoveryPlan(situation(membersIn(members), leader));
    expect(legs.map(leg => inWords(leg.step)).join('; ')).toBe(course);
  });
});

/** Converts a step into the change that the guard assesses. */
function guarded(step: Exclude<MembershipStep, { kind: 'move-leader' }>): MemberChange {
  return step.kind === 'start' ? { kind: 'restart', ids: step.ids, together: true } : step;
}

const alive = (members: readonly MemberState[], role: MemberState['role']): number =>
  members.filter(m => m.role === role && m.health === 'healthy').length;
const all = (members: readonly MemberState[], role: MemberState['role']): number =>
  members.filter(m => m.role === role).length;
const hasQuorum = (members: readonly MemberState[]): boolean => alive(members, 'voter') * 2 > all(members, 'voter');

/**
 * True if etcd accepts the step (measured on 3.4 to 3.6): one learner at a time, and only while all voters are
 * connected.
 */
function etcdTakes(members: readonly MemberState[], step: MembershipStep): boolean {
  if (step.kind === 'start') return true;
  if (!hasQuorum(members)) return false;
  const target = 'id' in step ? members.find(m => m.id === step.id) : undefined;
  switch (step.kind) {
    case 'add-learner':
      return alive(members, 'voter') === all(members, 'voter') && all(members, 'learner') === 0;
    case 'promote':
      return target?.role === 'learner' && target.health === 'healthy';
    case 'remove': {
      if (!target) return false;
      const rest = members.filter(m => m !== target);
      return target.role === 'learner' || target.health !== 'healthy' || hasQuorum(rest);
    }
    case 'move-leader':
      return members.some(m => m.id === step.to && m.role === 'voter' && m.health === 'healthy');
  }
}

/** Every cluster of up to seven members, without a leader and with each voter as the leader. */
function* situations(): Generator<Situation> {
  for (const members of clustersUpTo(7)) {
    yield { members };
    for (const m of members) if (m.role === 'voter') yield { members, leaderId: m.id };
  }
}

test('the recovery plan leads every cluster with a quorum to full health by changes that the guard permits', () => {
  const wrong: string[] = [];
  let courses = 0;
  for (const start of situations()) {
    if (!hasQuorum(start.members)) continue;
    courses += 1;
    const wanted = wantedVoters(start);
    let now = start;
    let steps = 0;
    for (let step = nextStep(now, wanted); step; step = nextStep(now, wanted)) {
      const { kind } =
        step.kind === 'move-leader'
          ? { kind: 'safe' }
          : assessChange(now.members, guarded(step), { snapshotFresh: false });
      const removesLeader = step.kind === 'remove' && step.id === now.leaderId;
      if (kind === 'refused' || removesLeader || !etcdTakes(now.members, step))
        wrong.push(`${JSON.stringify(now)} ${inWords(step)}: ${kind}`);
      now = afterStep(now, step);
      if (quorumStatusOf(now.members).spareVoters < 0)
        wrong.push(`${JSON.stringify(start)}: no quorum after ${inWords(step)}`);
      steps += 1;
      if (steps > 40) throw new Error(`no end from ${JSON.stringify(start)}`);
    }
    const done = now.members.every(m => m.role === 'voter' && m.health === 'healthy');
    if (!done || now.members.length !== wanted || wanted % 2 === 0) wrong.push(`ends ill: ${JSON.stringify(start)}`);
  }
  expect(wrong.slice(0, 5)).toEqual([]);
  expect(courses).toBeGreaterThan(500);
});

test('without a quorum, the recovery plan begins by starting members, which the guard never refuses', () => {
  let seen = 0;
  for (const start of situations()) {
    if (hasQuorum(start.members)) continue;
    seen += 1;
    const step = nextStep(start, wantedVoters(start));
    if (step?.kind !== 'start') throw new Error(`${JSON.stringify(start)}: ${JSON.stringify(step)}`);
    expect(assessChange(start.members, guarded(step), { snapshotFresh: false }).kind).toBe('safe');
    // Starting the members one at a time is safe too.
    for (const id of step.ids)
      expect(
        assessChange(start.members, { kind: 'restart', ids: [id], together: false }, { snapshotFresh: false }).kind,
      ).toBe('safe');
  }
  expect(seen).toBeGreaterThan(500);
});

/** Lists all possible steps on a cluster. Among interchangeable members, it picks the first. */
function stepsFrom(members: readonly MemberState[]): readonly Exclude<MembershipStep, { kind: 'move-leader' }>[] {
  const firsts = members.filter((m, i) => members.findIndex(o => o.role === m.role && o.health === m.health) === i);
  return [
    ...(members.length < 7 ? [{ kind: 'add-learner' } as const] : []),
    ...firsts.flatMap(m => [{ kind: 'remove', id: m.id } as const, { kind: 'promote', id: m.id } as const]),
    // A learner can be started; a voter that is down is taken not to come back.
    ...firsts.filter(m => m.role === 'learner').map(m => ({ kind: 'start', ids: [m.id] }) as const),
  ];
}

/**
 * Finds the clusters that can reach healthy voters and no learner by the steps that `may` permits. Clusters are
 * identified by their kinds of members.
 */
function healable(
  may: (members: readonly MemberState[], step: Exclude<MembershipStep, { kind: 'move-leader' }>) => boolean,
): ReadonlySet<string> {
  const keyOf = (members: readonly MemberState[]) =>
    members
      .map(m => `${m.role}:${m.health}`)
      .sort()
      .join(' ');
  const states = new Map([...clustersUpTo(7)].map(members => [keyOf(members), members] as const));
  const next = new Map(
    [...states].map(([key, members]) => [
      key,
      stepsFrom(members)
        .filter(step => etcdTakes(members, step) && may(members, step))
        .map(step => keyOf(afterStep({ members }, step).members)),
    ]),
  );
  const well = new Set(
    [...states].filter(([, ms]) => ms.every(m => m.role === 'voter' && m.health === 'healthy')).map(([key]) => key),
  );
  for (let grown = true; grown;) {
    grown = false;
    for (const [key, after] of next)
      if (!well.has(key) && after.some(k => well.has(k))) {
        well.add(key);
        grown = true;
      }
  }
  return well;
}

test('every cluster that etcd can heal can also be healed without a refused change', () => {
  const byEtcd = healable(() => true);
  const byUs = healable(
    (members, step) => assessChange(members, guarded(step), { snapshotFresh: false }).kind !== 'refused',
  );
  expect([...byEtcd].filter(key => !byUs.has(key))).toEqual([]);
  expect(byEtcd.size).toBeGreaterThan(150);
});
