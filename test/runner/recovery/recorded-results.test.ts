// Which recorded results a resume trusts, decided on journals that are written out.
import { describe, expect, test } from 'vitest';
import { executionKey } from '../../../src/core/event.ts';
import { newClusterCache } from '../../../src/core/survey/cluster-cache.ts';
import { compareData, isRestorePending } from '../../../src/runner/recovery/resume/compare-data.ts';
import { findCompletedAction } from '../../../src/runner/recovery/resume/completed-action.ts';
import { Resumption } from '../../../src/runner/recovery/resume/resumption.ts';
import { isUnverifiedStart } from '../../../src/runner/recovery/resume/unverified-start.ts';
import { lit, plan, play, task } from '../../support/world.ts';

const NOW_MS = 1_000_000;
const SHIPPED = { phase: 'Add node002' };

const whereOf = (id: string, more = {}) => ({
  task: id,
  name: id,
  module: id,
  host: 'one',
  on: 'one',
  within: [],
  ...more,
});
const recordOf = (id: string, more = {}) => ({
  where: whereOf(id),
  status: 'changed',
  changes: [],
  endedAtMs: NOW_MS,
  ...more,
});

function resumptionOf(recordedRun: object, options = {}): Resumption {
  const deps = {
    prompts: {},
    recordedRun: { interrupted: [], ...recordedRun },
    options,
    mask: (value: unknown) => value,
    clock: { now: () => NOW_MS },
  };
  return new Resumption({ deps, kind: { name: 'real' }, connections: { clusterCache: newClusterCache() }, emit() {} });
}

const SNAPSHOT = { kind: 'act', proves: () => [] };
const [COMMAND, READ, CONVERGE, CONTROL] = ['act', 'observe', 'converge', 'control'].map(kind => ({ kind }));
const HIDDEN = { withheld: true };
const agedBy = (ms: number) => ({ endedAtMs: NOW_MS - ms });

test.each<[string, boolean, object, object]>([
  ['a snapshot of five minutes ago', false, SNAPSHOT, agedBy(300_000)],
  ['an older snapshot', true, SNAPSHOT, agedBy(300_001)],
  ['an old command', false, COMMAND, agedBy(900_000)],
  ['a hidden snapshot', true, SNAPSHOT, HIDDEN],
  ['a hidden snapshot that was skipped', false, SNAPSHOT, { ...HIDDEN, status: 'skipped' }],
  ['a hidden command', false, COMMAND, HIDDEN],
  ['a hidden read', false, READ, HIDDEN],
  ['a hidden fact', false, CONTROL, HIDDEN],
  ['a hidden add_host', true, { ...CONTROL, addsHosts: true }, HIDDEN],
  ['a hidden include_vars', true, { ...CONTROL, readsVars: () => '' }, HIDDEN],
  ['an add_host that is not hidden', false, { ...CONTROL, addsHosts: true }, {}],
  ["a user's task with check_mode", false, CONVERGE, { notMade: true }],
  ['a hidden task with check_mode', true, CONVERGE, { notMade: true, ...HIDDEN }],
  ['a shipped step with check_mode', true, CONVERGE, { notMade: true, where: whereOf('a', SHIPPED) }],
])('whether %s runs again: %s', (_, runsAgain, module, fields) => {
  const record = recordOf('a', fields);
  expect(resumptionOf({ ended: [record] }).recall(record.where, task(module))).toEqual({ record, runsAgain });
});

test('of two old snapshots, only the later one is taken again', () => {
  const ended = ['a', 'b'].map(id => recordOf(id, { where: whereOf(id, { module: 'snapshot' }), ...agedBy(900_000) }));
  const resumption = resumptionOf({ ended });
  expect(ended.map(({ where }) => resumption.recall(where, task(SNAPSHOT)).runsAgain)).toEqual([false, true]);
});

describe('after --repeat of a change', () => {
  const wait = { until: [lit(true)], register: 'result' };
  const reading = { changedWhen: [lit(false)] };

  test.each<[string, boolean, object, object, object?]>([
    ['a check', true, READ, {}],
    ['a wait with a register', true, READ, wait],
    ['a read whose result later tasks have used', false, READ, { register: 'result' }],
    ['the gathering of facts', false, { ...READ, setsFacts: true }, {}],
    ['a command that only reads', true, COMMAND, reading],
    ['a command in the background', false, COMMAND, { ...reading, poll: lit(0) }],
    ['a command that has found its work done', false, COMMAND, {}],
    ['a command that counts as changed, but has only read', true, COMMAND, {}, { status: 'changed' }],
    ['a pause', true, { ...CONTROL, awaitsOthers: true }, {}],
    ['a fact', false, CONTROL, {}],
    ['a state that was right', false, CONVERGE, {}],
    ['a skipped check', false, READ, {}, { status: 'skipped' }],
    ['a shipped check', false, READ, {}, { where: whereOf('next', SHIPPED) }],
  ])('whether %s behind it runs again: %s', (_, runsAgain, module, keywords, fields) => {
    const [change, next] = [recordOf('change'), recordOf('next', { status: 'ok', ...fields })];
    const changes = [{ where: change.where, doubts: [{ kind: 'always', by: whereOf('undrain') }] }];
    const resumption = resumptionOf({ ended: [change, next], changes }, { repeat: ['change'] });
    expect(resumption.recall(change.where, task(COMMAND)).runsAgain).toBe(true);
    expect(resumption.recall(next.where, task(module, keywords)).runsAgain).toBe(runsAgain);
  });
});

test('a step with run_once stays with the host that has done or begun it, for the same items', () => {
  const on = (host: string, item: string) => whereOf('once', { host, within: [item] });
  const ended = [
    recordOf('other'),
    recordOf('once', { where: on('one', 'a'), status: 'skipped' }),
    recordOf('once', { where: on('two', 'a'), status: 'failed' }),
    recordOf('once', { where: on('three', 'a') }),
  ];
  const resumption = resumptionOf({ ended, interrupted: [{ where: on('two', 'b') }] });
  expect(['a', 'b', 'c'].map(item => resumption.hostOf('once', [item]))).toEqual(['three', 'two', undefined]);
});

describe('an interrupted command', () => {
  const interrupted = { where: whereOf('a'), job: { id: 'job', directory: 'd' }, begunAtMs: 0 };
  const exited = (code: number) => ({ code });

  test.each<[unknown, unknown]>([
    [exited(0), exited(0)],
    [exited(123), exited(123)],
    ['never', 'again'],
    // A time limit or a signal may have cut it short, so the user's answer counts.
    [exited(124), 'done'],
    [undefined, 'done'],
  ])('whose host reports %j has the outcome %j', async (found, outcome) => {
    const resumption = resumptionOf({ ended: [], interrupted: [interrupted] }, { assumeDone: ['a'] });
    const connections = { to: async () => ({ recover: async () => found }), clusterCache: newClusterCache() };
    const connectionOptions = {
      connections,
      clock: { now: () => 0 },
      ofTask: true,
      signal: new AbortController().signal,
    };
    const attempt = { task: task({ ...COMMAND, isOneJob: true }), where: whereOf('a'), connectionOptions };
    expect(await resumption.outcomeOf(interrupted, attempt)).toEqual(outcome);
    // The host keeps its records as long as they may be needed.
    expect([...resumption.unsettledHosts]).toEqual(outcome === 'done' ? ['one'] : []);
  });
});

describe('a shipped step that starts etcd', () => {
  const started = { changes: [{ after: 'started' }] };
  const start = recordOf('start', { where: whereOf('start', SHIPPED), ...started });
  const unchanged = { ...start, changes: [] };
  const stopped = { history: [{ type: 'run-ended' }], interrupted: [] };
  const withParameter = (name: string) => ({ args: { entries: [['other'], [name]] } });

  test.each<[string, boolean, object, (readonly object[])?, object?, object?]>([
    ['the run has ended after it', true, start],
    [
      'only checks and other starts have followed',
      true,
      start,
      [recordOf('b', { status: 'ok' }), recordOf('c', started)],
    ],
    ['its own loop has ended', true, start, [recordOf('start')]],
    ['another change has followed', false, start, [recordOf('b', { status: 'ok' }), recordOf('c')]],
    ['the run was killed', false, start, [], { history: [{ type: 'ended' }] }],
    ['a change was interrupted', false, start, [], { interrupted: [{}] }],
    ["it is a user's task", false, recordOf('start', started)],
    ['it was skipped', false, { ...start, status: 'skipped' }],
    ['it is a command', false, start, [], {}, { module: COMMAND }],
    ['it has BCM start a node', true, { ...unchanged, status: 'ok' }, [], {}, withParameter('started')],
    ['it has started nothing', false, { ...unchanged, status: 'ok' }, [], {}, withParameter('name')],
  ])('is checked again if %s: %s', (_, isChecked, record, later = [], run = {}, keywords = {}) => {
    const recordedRun = { ...stopped, ended: [recordOf('earlier'), record, ...later], ...run };
    expect(isUnverifiedStart(record, { ...task(CONVERGE), ...keywords }, recordedRun)).toBe(isChecked);
  });
});

test.each<[string, boolean, object, object?]>([
  ['a command', true, COMMAND],
  ['a restart', true, { ...CONVERGE, remembersState: () => true }],
  ['a state that can be read', false, CONVERGE],
  ['a read', false, { ...READ, remembersState: () => true }],
  ['a snapshot', false, SNAPSHOT],
  ['a hidden command', false, COMMAND, HIDDEN],
  ['a failed command', false, COMMAND, { status: 'failed' }],
])('whether the repeated checks use the recorded result of %s: %s', (_, isUsed, module, fields) => {
  const record = recordOf('a', fields);
  const completed = new Map([[executionKey(record.where), record]]);
  expect(findCompletedAction(completed, { task: task(module), where: record.where })).toBe(isUsed ? record : undefined);
});

describe('the resume of a restore', () => {
  const withReader = plan(play([task({ ...READ, name: 'data', readsData: true }), task({ ...READ, name: 'other' })]));
  const withoutReader = plan(play([task({ ...READ, name: 'other' })]));
  const restore = { kind: 'service', effect: 'restore', hosts: ['restored'] };
  const restored = { risks: [{ kind: 'opaque' }, restore], starts: [] };
  const start = { risks: [], starts: ['one'], module: 'unit', on: 'one' };

  test.each<[string, boolean, object, readonly object[], object?]>([
    ['a restore is still to come', true, withoutReader, [], { assumed: [{ kind: 'opaque' }, restore] }],
    ['only a stop is still to come', false, withoutReader, [], { assumed: [{ ...restore, effect: 'stop' }] }],
    ['the playbook examines data, and has restored nothing yet', true, withReader, [start]],
    ['nothing has been started since the restore', true, withoutReader, [start, restored]],
    ['the restored member has been started', false, withReader, [restored, start]],
    ['that start was only announced', true, withReader, [restored, start], { assumedAt: [{ on: 'two' }, start] }],
    [
      "only another host's start remains",
      false,
      withReader,
      [restored, start],
      { assumedAt: [{ ...start, on: 'two' }] },
    ],
    [
      'only another task remains there',
      false,
      withReader,
      [restored, start],
      { assumedAt: [{ ...start, module: 'x' }] },
    ],
  ])('compares the data if %s: %s', (_, isPending, playbook, changes, remaining) => {
    const dryRun = { assumed: [], assumedAt: [], ...remaining };
    expect(isRestorePending(playbook, dryRun, { history: { changes } })).toBe(isPending);
  });

  const read = (on: string, revision: unknown, module = 'data') => ({ where: { module, on }, result: { revision } });

  test.each<[string, readonly object[], number, RegExp | undefined, (readonly object[])?]>([
    ['nothing is newer', [read('one', 7)], 7, undefined],
    [
      'a host has newer data',
      [read('one', 7), read('two', 8)],
      0,
      /^there are newer data \(revision 8 instead of 7\)$/,
    ],
    ['the cluster has newer data', [read('one', 7)], 8, /newer data/],
    ['only a host that the run has restored has', [read('restored', 9)], 0, undefined],
    ['another module reports a revision', [read('one', 9, 'other'), read('two', '9')], 0, undefined],
    ['a host is back whose data cannot be read', [read('two', -1)], 0, /^two has data that the run has not checked$/],
    ['a host is back with an empty disk', [read('two', 0)], 0, undefined],
    ['the run knew that a host cannot be read', [read('one', -1)], 0, undefined],
    ['such a host is back before the first change', [read('two', -1)], 0, undefined, []],
  ])(
    'finds out whether it would discard writes if %s',
    (_, results, liveRevision, difference, changes = [restored]) => {
      const history = { changes, expectedRevision: (recorded: number) => recorded, at: () => undefined };
      const deps = { recordedRun: { ended: [read('one', 7), read('three', 5)] }, clusters: [{}] };
      const { differences } = compareData(withReader, results, liveRevision, { deps, history });
      expect(differences).toEqual(difference ? [expect.stringMatching(difference)] : []);
    },
  );
});
