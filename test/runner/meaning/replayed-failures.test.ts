// A resume keeps the recorded results, so it gets past a failure that follows from them only if it renews them.

import { expect, test } from 'vitest';
import { adviceOf, commandFor, NEW_RUN, typeCommand, waysOf } from './advice.ts';
import { change, failing, playOf, since, warningsOf } from './scenes.ts';
import { trial } from './trial.ts';

const [PREPARE, START] = [change('prepare'), change('start')];
const PROBE = {
  name: 'probe',
  command: '/opt/probe',
  changed_when: false,
  check_mode: false,
  failed_when: false,
  register: 'gate',
};
const ASSERT = { assert: { that: 'gate.rc == 0' } };
const FAIL = { fail: { msg: 'closed' } };
const CLOSED = failing(/probe/);

test.each<[string, object[], object?]>([
  ['an assert', [ASSERT]],
  ['an assert under any_errors_fatal', [ASSERT], { any_errors_fatal: true }],
  ['an assert under no_log', [{ ...ASSERT, no_log: true }]],
  ['an assert on a variable', [{ assert: { that: 'is_open' } }], { vars: { is_open: '{{ gate.rc == 0 }}' } }],
  ['an assert on a fact', [{ set_fact: { is_open: '{{ gate.rc == 0 }}' } }, { assert: { that: 'is_open' } }]],
  ['an assert on hostvars', [{ assert: { that: "hostvars['one'].gate.rc == 0" } }]],
  ['an assert in a loop', [{ assert: { that: 'item == 0' }, loop: ['{{ gate.rc }}'] }]],
  ['a conditional fail', [{ ...FAIL, when: 'gate.rc != 0' }]],
  ['a fail in a conditional include', [{ include_tasks: 'fail.yml', when: 'gate.rc != 0' }]],
  ['an assert whose `rescue` fails', [{ block: [ASSERT], rescue: [FAIL] }]],
])('after %s on a recorded result, the advised resume reads again, and repeats no change', async (_, gate, play) => {
  const plan = await playOf([PROBE, PREPARE, ...gate, START], play, { 'fail.yml': [FAIL] });
  const failed = await trial(plan, undefined, CLOSED);
  expect(waysOf(failed)).toEqual([
    expect.stringMatching(/^When the cause is repaired, read “probe” again and .*--repeat p0.t0/),
  ]);
  const resumed = await typeCommand(plan, failed, adviceOf(failed));
  expect([resumed.end.outcome, since(failed, resumed), warningsOf(failed, resumed)]).toEqual(['done', 'start', []]);
});

test('a task that the old result has skipped runs after the new reading', async () => {
  const plan = await playOf([PROBE, change('mount', { when: 'gate.rc == 0' }), PREPARE, ASSERT, START]);
  const failed = await trial(plan, undefined, CLOSED);
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe('mount start');
});

test.each([
  ['has decided on that change', { when: 'before.rc == 0' }],
  ['is compared with the new one', {}],
])('a reading from before a change that %s is renewed only by a second choice', async (_, condition) => {
  const before = { ...PROBE, name: 'before', command: '/opt/list', register: 'before' };
  const stop = change('stop', condition);
  const plan = await playOf([before, stop, PROBE, { assert: { that: 'before.rc != 0 or gate.rc == 0' } }]);
  expect(waysOf(await trial(plan, undefined, CLOSED))).toEqual([
    'When the cause is repaired, read “probe” again and continue the run: --repeat p0.t2',
    'If the earlier result of “before” is outdated, renew it: --repeat p0.t0 --repeat p0.t2',
  ]);
});

test.each([
  ['a change', [change('migrate', { register: 'gate', ignore_errors: true })], /migrate/, 'migrate start'],
  ['a reading that a change has written', [PROBE, { command: '/opt/change rc{{ gate.rc }}' }], /probe/, 'rc0 start'],
])('after a check on the result of %s, the advised resume goes back to it', async (_, tasks, pattern, expected) => {
  const plan = await playOf([PREPARE, ...tasks, ASSERT, START]);
  const failed = await trial(plan, undefined, failing(pattern));
  expect(adviceOf(failed)).toBe('quorate resume r1 --from p0.t1');
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe(expected);
});

test('hosts that have failed at different checks all get their new readings', async () => {
  const second = { ...PROBE, name: 'second', command: '/opt/list', register: 'other' };
  const plan = await playOf([PREPARE, PROBE, second, ASSERT, { assert: { that: 'other.rc == 0' } }, START], {
    hosts: 'one,two',
  });
  const failed = await trial(plan, undefined, failing(/^one.*probe|^two.*list/));
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe('start start');
});

const GUARDED = [PREPARE, change('patch')];

test.each([
  ['only reports it', [FAIL], 'patch start'],
  ['has rolled the block back', [change('rollback'), FAIL], 'prepare patch start'],
])('after a failure whose `rescue` %s, the advised resume returns to the block', async (_, rescue, expected) => {
  const plan = await playOf([change('first'), { block: GUARDED, rescue }, START]);
  const failed = await trial(plan, undefined, failing(/patch/));
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe(expected);
  expect(since(failed, await typeCommand(plan, failed, commandFor(failed, 'by hand')))).toBe('start');
});

test('after a `rescue` on one host, the advised resume repeats nothing on a host that got through', async () => {
  const plan = await playOf([{ block: GUARDED, rescue: [change('rollback'), FAIL] }, START], { hosts: 'one,two' });
  const failed = await trial(plan, undefined, failing(/^one.*prepare/));
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe('prepare patch start');
});

test('after an assert on a lookup, the advice is a plain resume, which looks again', async () => {
  const check = { assert: { that: "lookup('pipe', 'one') == ''" } };
  const plan = await playOf([PREPARE, PROBE, check, START]);
  const failed = await trial(plan);
  expect(adviceOf(failed)).toBe('quorate resume r1');
  failed.changes.push(...['x', 'y', 'z'].map(item => ['one', '/opt/take', 'by-hand', 'one', `value-${item}`]));
  expect(since(failed, await trial(plan, failed))).toBe('start');
});

test('a fact with a lookup is read again for a check', async () => {
  const fact = { set_fact: { left: "{{ lookup('pipe', 'one') }}" } };
  const plan = await playOf([PREPARE, fact, { assert: { that: "left == ''" } }, START]);
  const failed = await trial(plan);
  failed.changes.push(...['x', 'y', 'z'].map(item => ['one', '/opt/take', 'by-hand', 'one', `value-${item}`]));
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe('start');
});

test('if an expression fails a second time, one choice reads its result again', async () => {
  const plan = await playOf([PREPARE, PROBE, { command: '/opt/change {{ [0][gate.rc] }}' }]);
  const failed = await trial(plan, undefined, CLOSED);
  expect(adviceOf(failed)).toBe('quorate resume r1');
  const again = await trial(plan, failed);
  expect(since(again, await typeCommand(plan, again, commandFor(again, 'is outdated')))).toBe('0');
});

test('a check that fails before any change owes nothing, so the advice is a new run', async () => {
  const failed = await trial(await playOf([PROBE, ASSERT, START]), undefined, CLOSED);
  expect([adviceOf(failed), waysOf(failed)]).toEqual([NEW_RUN, []]);
});

test('a read that fails before any change is followed by a new run', async () => {
  const plan = await playOf([{ ...PROBE, failed_when: 'gate.rc != 0' }, START]);
  expect(adviceOf(await trial(plan, undefined, CLOSED))).toBe(NEW_RUN);
});

test('--repeat of a task that only reads leaves the hosts alone that have finished', async () => {
  const plan = await playOf([PROBE, ASSERT, START], { hosts: 'one,two' });
  const failed = await trial(plan, undefined, failing(/^two/));
  const resumed = await trial(plan, failed, { repeat: ['probe'] });
  const probes = resumed.journal.filter(({ type, where }) => type === 'ended' && where.name === 'probe');
  expect(probes.map(({ where }) => where.host)).toEqual(['one', 'two', 'two']);
});

test.each([
  [
    { repeat: ['prepare'] },
    '--repeat prepare has no effect: that work is completed and not in doubt; --from runs it again, with everything after it',
  ],
  [{ repeat: ['prepair'] }, '--repeat prepair has no effect: it names no task that has run'],
  [{ assumeDone: ['prepare'] }, '--assume-done prepare has no effect: that task has not failed, and is not in doubt'],
  [{ assumeDone: ['strat'] }, '--assume-done strat has no effect: it names no task that has run'],
  [
    { assumeDone: ['p0'] },
    '--assume-done p0 has no effect: it needs the name or position of a task that has failed, and does not apply to a refusal',
  ],
])('a resume warns that %j has no effect', async (options, warning) => {
  const plan = await playOf([PREPARE, START]);
  const failed = await trial(plan, undefined, failing(/start/));
  const resumed = await trial(plan, failed, options);
  expect([since(failed, resumed), warningsOf(failed, resumed)]).toEqual(['start', [warning]]);
});
