import { expect, test } from 'vitest';
import type { Where } from '../../../../src/core/event.ts';
import type { Risk } from '../../../../src/core/guard.ts';
import type { RecordedResult } from '../../../../src/core/recorded-run.ts';
import { Unknown } from '../../../../src/core/value.ts';
import type { SkippedChange } from '../../../../src/runner/interpreter/parts.ts';
import {
  type CrashState,
  crashStateKey,
  crashStatesOf,
  freshState,
} from '../../../../src/runner/recovery/simulation/crash-state.ts';
import type { Entry } from '../../../../src/runner/recovery/simulation/pass-log.ts';

const access = {};
const add: Risk = { kind: 'membership', change: 'add-learner', member: { name: 'node002' }, access };
const stop: Risk = { kind: 'service', effect: 'stop', hosts: ['node003'], together: false, access };
const overlay: Risk = { kind: 'configuration', overlay: 'o' };
const opaque: Risk = { kind: 'opaque', command: 'x' };

const where = (name: string, more: Partial<Where> = {}): Where => ({
  ...{ task: name, name, module: 'm', host: 'h', on: 'h', within: [] },
  ...more,
});
const change = (name: string, risks: readonly Risk[], more: Partial<SkippedChange> = {}): Entry => ({
  kind: 'change-skipped',
  change: {
    where: where(name),
    changes: [{ what: name }],
    risks,
    once: false,
    observable: true,
    starts: false,
    ...more,
  },
  atMs: 0,
});
const record = (at: Where, more: Partial<RecordedResult> = {}): RecordedResult => ({
  ...{ where: at, status: 'changed', changes: [], result: {}, facts: {}, withheld: false, endedAtMs: 0 },
  ...more,
});
const ended = (name: string): Entry => ({ kind: 'ended', record: record(where(name)), open: false });

/**
 * Describes a crash state, such as "made c: add-learner; still stop", with the pending change and whether it was made.
 */
const told = (all: readonly CrashState[]) =>
  all.map(({ killed, made, pendingEffects, interrupted, reallyDone, ended }) =>
    [
      `${killed.moment} ${killed.where?.name ?? ''}`.trim(),
      made
        .map(risk => `${risk.kind}${risk.kind === 'membership' && risk.started === false ? ' unstarted' : ''}`)
        .join(' '),
      pendingEffects.map(risk => `then ${risk.kind}`).join(' '),
      interrupted.map(it => `open ${it.where.name}${reallyDone.size > 0 ? ' (done)' : ''}`).join(' '),
      ended.map(it => it.where.name).join(' '),
    ]
      .filter(Boolean)
      .join(' | '),
  );

test('adding a member yields crash states before, during and after the change, with the member unstarted', () => {
  expect(told(crashStatesOf([change('a', [add]), ended('a'), ended('b')], freshState(0)))).toEqual([
    'begun',
    'announced a | open a',
    'made a | membership unstarted | open a',
    'ended a | membership unstarted | a',
    'ended b | membership unstarted | a b',
  ]);
});

test('in crash states, a member counts as started once the starting change is made, not when it is announced', () => {
  const log: Entry[] = [change('a', [add]), ended('a'), change('s', [overlay], { starts: true }), { kind: 'started' }];
  expect(told(crashStatesOf(log, freshState(0))).slice(-2)).toEqual([
    'announced s | membership unstarted | open s | a',
    'made s | membership configuration | open s | a',
  ]);
  const waited: Entry[] = [change('a', [add]), { kind: 'started' }, ended('w')];
  expect(told(crashStatesOf(waited, freshState(0))).at(-1)).toBe('ended w | membership | open a | w');
});

test('in every crash state, BCM applies a committed configuration before the next change', () => {
  const first = crashStatesOf([change('c', [stop, overlay]), ended('c')], freshState(0));
  expect(told(first)).toEqual([
    'begun',
    'announced c | open c',
    'in part c | configuration | then service | open c',
    'made c | service configuration | open c',
    'ended c | service configuration | c',
  ]);
  const inPart = first.find(({ killed }) => killed.moment === 'in part');
  if (!inPart) throw new Error('it is not there');
  expect(told(crashStatesOf([ended('c'), change('a', [add]), ended('a')], inPart))).toEqual([
    'in part c | configuration | then service | open c',
    'ended c | configuration | then service | c',
    'announced a | configuration | then service | open a | c',
    'made a | configuration service membership unstarted | open a | c',
    'ended a | configuration service membership unstarted | c a',
  ]);
});

test('an observable change needs no crash state between made and ended, but a non-repeatable one does', () => {
  expect(told(crashStatesOf([change('f', []), ended('f')], freshState(0)))).toEqual([
    'begun',
    'announced f | open f',
    'ended f | f',
  ]);
  expect(told(crashStatesOf([change('x', [opaque], { once: true, observable: false })], freshState(0)))).toEqual([
    'begun',
    'announced x | open x',
    'made x | opaque | open x (done)',
  ]);
});

test('a resume that is killed during replay keeps the later recorded results, but drops them once it does new work', () => {
  const [a, b, c] = ['a', 'b', 'c'].map(name => record(where(name)));
  if (!a || !b || !c) throw new Error('they are there');
  const from = { ...freshState(0), ended: [a, b, c] };
  const recalled: Entry = { kind: 'recalled', record: a, again: false, atMs: 0 };
  expect(told(crashStatesOf([recalled], from)).at(-1)).toBe('ended a | a b c');
  expect(told(crashStatesOf([recalled, ended('d')], from)).at(-1)).toBe('ended d | a d');
  // A repeated read does not count as new work.
  const again: Entry = { kind: 'recalled', record: a, again: true, atMs: 0 };
  expect(told(crashStatesOf([again, ended('a')], from)).at(-1)).toBe('ended a | a b c');
});

test('journal lines that change nothing share one crash state', () => {
  const line: Entry = { kind: 'line', atMs: 5 };
  const all = crashStatesOf([line, line, change('a', [add]), line], freshState(0));
  expect(all.map(({ lines }) => lines)).toEqual([2, 1, 2]);
});

test('crash states that do not differ for a resume have the same key', () => {
  const one = (more: Partial<RecordedResult>, atMs = 0) =>
    crashStateKey({ ...freshState(atMs), ended: [record(where('a'), more)] });
  expect(one({})).toBe(one({}, 60_000));
  expect(one({})).not.toBe(one({ status: 'ok' }));
  expect(one({ result: 'x' })).not.toBe(one({ result: new Unknown('x') }));
  const proved = [{ kind: 'snapshot', takenAtMs: 0, path: '', membership: '' } as const];
  expect(one({ proved })).toBe(one({ proved }, 60_000));
  // A proof is taken again once it is old.
  expect(one({ proved })).not.toBe(one({ proved }, 3_600_000));
});
