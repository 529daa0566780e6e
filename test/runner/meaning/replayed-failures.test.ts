// A resume keeps the recorded results, so it cannot get past a failure that follows from them.

import { expect, test } from 'vitest';
import { adviceOf, NEW_RUN, typeCommand } from './advice.ts';
import { change, failing, playOf, since, warningsOf } from './scenes.ts';
import { trial } from './trial.ts';

const [PREPARE, START] = [change('prepare'), change('start')];
const PROBE = { name: 'probe', command: '/opt/probe', changed_when: false, failed_when: false, register: 'gate' };
const ASSERT = { assert: { that: 'gate.rc == 0' } };
const FAIL = { fail: { msg: 'closed' } };
const CLOSED = failing(/probe/);

test.each<[string, object[], object?]>([
  ['an assert', [PROBE, ASSERT]],
  ['an assert under any_errors_fatal', [PROBE, ASSERT], { any_errors_fatal: true }],
  ['an assert under no_log', [PROBE, { ...ASSERT, no_log: true }]],
  ['an assert on a variable', [PROBE, { assert: { that: 'is_open' } }], { vars: { is_open: '{{ gate.rc == 0 }}' } }],
  ['an assert on a fact', [PROBE, { set_fact: { is_open: '{{ gate.rc == 0 }}' } }, { assert: { that: 'is_open' } }]],
  ['an assert in a loop', [PROBE, { assert: { that: 'item == 0' }, loop: ['{{ gate.rc }}'] }]],
  ['a conditional fail', [PROBE, { ...FAIL, when: 'gate.rc != 0' }]],
  ['a fail in a conditional include', [PROBE, { include_tasks: 'fail.yml', when: 'gate.rc != 0' }]],
  ['a fail in `rescue`', [{ block: [{ command: '/opt/probe' }], rescue: [change('rollback'), FAIL] }]],
])('after %s that rests on a recorded result, the advice is a new run', async (_, gate, play) => {
  const plan = await playOf([PREPARE, ...gate, START], play, { 'fail.yml': [FAIL] });
  const failed = await trial(plan, undefined, CLOSED);
  expect(failed.end.next).toEqual(['quorate status', NEW_RUN]);
  expect(failed.end.error.hint).toContain('a resume would fail again');
  expect(since(failed, await typeCommand(plan, failed, NEW_RUN))).toBe('prepare start');
});

test('after an assert on a lookup, the advice is a resume, which looks again', async () => {
  const check = { assert: { that: "lookup('pipe', 'one') == ''", fail_msg: '{{ gate.rc }}' } };
  const plan = await playOf([PREPARE, PROBE, check, START]);
  const failed = await trial(plan);
  expect(adviceOf(failed)).toBe('quorate resume r1');
  failed.changes.push(...['x', 'y', 'z'].map(item => ['one', '/opt/take', 'by-hand', 'one', `value-${item}`]));
  expect(since(failed, await trial(plan, failed))).toBe('start');
});

test('if an expression fails in the resume as it did in the run, the advice is a new run', async () => {
  const plan = await playOf([PREPARE, PROBE, { command: '/opt/change {{ [0][gate.rc] }}' }]);
  const failed = await trial(plan, undefined, CLOSED);
  expect(adviceOf(failed)).toBe('quorate resume r1');
  expect(adviceOf(await trial(plan, failed))).toBe(NEW_RUN);
});

test('--repeat of a task that only reads gives the check a new result, and repeats no change', async () => {
  const plan = await playOf([PROBE, PREPARE, ASSERT, START]);
  const failed = await trial(plan, undefined, CLOSED);
  const resumed = await trial(plan, failed, { repeat: ['probe'] });
  expect([resumed.end.outcome, since(failed, resumed), warningsOf(failed, resumed)]).toEqual(['done', 'start', []]);
});

test('--repeat of a task that only reads leaves the hosts alone that have finished', async () => {
  const plan = await playOf([PROBE, ASSERT, START], { hosts: 'one,two' });
  const failed = await trial(plan, undefined, failing(/^two/));
  const resumed = await trial(plan, failed, { repeat: ['probe'] });
  const probes = resumed.journal.filter(({ type, where }) => type === 'ended' && where.name === 'probe');
  expect(probes.map(({ where }) => where.host)).toEqual(['one', 'two', 'two']);
});

test.each([
  ['prepare', '--repeat prepare has no effect: that work is completed and not in doubt, so only a new run repeats it'],
  ['prepair', '--repeat prepair has no effect: it names no task that has run'],
])('a resume warns that --repeat %s has no effect', async (name, warning) => {
  const plan = await playOf([PREPARE, START]);
  const failed = await trial(plan, undefined, failing(/start/));
  const resumed = await trial(plan, failed, { repeat: [name] });
  expect([since(failed, resumed), warningsOf(failed, resumed)]).toEqual(['start', [warning]]);
});
