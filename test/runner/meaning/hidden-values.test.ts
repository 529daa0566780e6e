// Which hidden values a resume obtains again, and which it names as lost.

import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { tasksToRepeat } from './differences.ts';
import { planOf, type State, trial } from './trial.ts';

const hidden = (task: object): object => ({ name: 'First', ...task, register: 'first', no_log: true });
const use = (expression: string): object => ({ command: `/opt/change use {{ ${expression} }}` });
const fact = (expression: string): object => hidden({ set_fact: { fact: `{{ ${expression} }}`, user: 'root' } });
const GATE = { name: 'Gate', command: '/opt/change gate' };
const CHANGE = hidden({ command: '/opt/change make' });
const WRITE = { write: { path: '/srv/key', text: 'new' } };
const READ = hidden({ read: { path: '/srv/key' } });
const PASSWORD = fact("lookup('password', '/dev/null length=12 chars=digits')");
const linesOf = ({ changes }: State): readonly string[] => changes.map(change => change.slice(2).join(' '));

/** Runs the tasks, and resumes a run that was killed at the gate between them. */
async function resumeBetween(before: readonly object[], after: object) {
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', gather_facts: false, tasks: [...before, GATE, after] }] });
  const whole = await trial(plan);
  const killed = whole.kills[before.length];
  return { plan, whole, killed, resumed: await trial(plan, killed) };
}

test.each([
  ['the status of a command', [CHANGE], 'first is changed'],
  ['the statuses in a loop', [{ ...CHANGE, loop: [1, 2] }], "first.results | selectattr('changed') | list | length"],
  ['the exit status of a command that has succeeded', [CHANGE], 'first.rc'],
  ['the status and the state of a file', [hidden(WRITE)], 'first.changed ~ first.stdout'],
  ['a read', [WRITE, READ, GATE], 'first.stdout'],
  ['a command that reads', [WRITE, hidden({ command: 'cat /srv/key' })], 'first.stdout'],
  ['a fact from a read', [WRITE, READ, fact('first.stdout | upper')], 'fact'],
  ['a fact beside a password', [PASSWORD], 'user'],
])('a resume still has %s', async (_, before, expression) => {
  const { whole, resumed } = await resumeBetween(before, use(expression));
  expect(resumed.end.error).toBeUndefined();
  expect(linesOf(resumed)).toEqual(linesOf(whole));
});

test.each([
  ['the output of a change', [CHANGE], use("first.stdout | default('')")],
  ['a whole result', [CHANGE], { debug: { var: 'first' } }],
  ['a fact from such output', [CHANGE, fact('first.stdout')], use('hostvars.one.fact')],
  ['a password', [PASSWORD], use('fact')],
  [
    'a password that only a rescue needs',
    [PASSWORD],
    { block: [GATE], rescue: [use('ansible_failed_result.rc }} {{ fact')] },
  ],
  ['the time', [fact('now().timestamp()')], use('fact')],
  ['a read of a file that has been written since', [READ, WRITE], use('first.stdout')],
])('a resume names %s as lost before any change, and its command leads on', async (_, before, after) => {
  const { plan, killed, resumed } = await resumeBetween(before, after);
  expect(resumed.end).toMatchObject({ outcome: 'refused', next: ['quorate resume r1 --repeat p0.t0'] });
  expect(resumed.end.error.message).toContain('the result of “First” on one');
  expect(resumed.changes).toEqual(killed.changes);
  expect((await trial(plan, resumed)).changes).toEqual(killed.changes);
  expect((await trial(plan, resumed, tasksToRepeat(resumed))).end.outcome).toBe('done');
});

test('the output of a command that changes nothing is lost if it differs each time', async () => {
  const { resumed } = await resumeBetween([{ ...CHANGE, changed_when: false }], use('first.stdout'));
  expect(tasksToRepeat(resumed)).toEqual(['p0.t0']);
});

test.each([
  ['first is changed', 1],
  ['first.stdout', 2],
])('for `%s`, a repeatable command runs %d times', async (expression, times) => {
  const repeatable = hidden({ command: { cmd: '/opt/change make', repeatable: true } });
  const { resumed } = await resumeBetween([repeatable], use(expression));
  expect(resumed.end.outcome).toBe('done');
  expect(linesOf(resumed).filter(line => line === 'make')).toHaveLength(times);
});

test('the search for lost values makes no lookup for a task that may never run', async () => {
  const rescue = [use("first[lookup('env', 'FIELD') or 'stdout']")];
  const { resumed } = await resumeBetween([CHANGE], { block: [GATE], rescue });
  expect(resumed.end.outcome).toBe('done');
});

test('a journal that has the items of a hidden include in clear is resumed', async () => {
  const planWith = (no_log: boolean) =>
    planOf({
      'site.yml': [{ hosts: 'one', tasks: [{ include_tasks: 'item.yml', loop: ['a', 'b', 'c'], no_log }] }],
      'item.yml': [use('item'), GATE],
    });
  const older = await trial(await planWith(false));
  const resumed = await trial(await planWith(true), older.kills[3]);
  expect(linesOf(resumed)).toEqual(linesOf(older));
  expect(resumed.journal.findLast(event => event.type === 'ended').where.within).toEqual(['#3']);
});

test('a resume whose dry run fails takes the earlier changes back', async () => {
  const guarded = { systemd_service: { name: 'etcd', state: 'restarted' }, when: false };
  const tasks = [{ block: [GATE], undo: [use("'undo'")] }, guarded, { fail: { msg: 'on purpose' } }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }] });
  const { kills } = await trial(plan);
  expect(linesOf(await trial(plan, kills.at(-1)))).toEqual(['gate', 'use undo']);
});

test('without a terminal, a resume ends although two hosts need a decision', async () => {
  const plan = await planOf({ 'site.yml': [{ hosts: 'one,two', tasks: [GATE] }] });
  const whole = await trial(plan);
  const journal = whole.journal.filter(({ type }) => type !== 'ended' && type !== 'run-ended');
  expect((await trial(plan, { ...whole, journal })).end.error.code).toBe('outcome-unknown');
});

test.each(['bcm', 'systemd', 'kubeadm'])(
  'under %s, a hidden reading of the members is lost once they restart',
  async platform => {
    const tasks = [
      hidden({ etcd_status: {} }),
      { include_procedure: 'rolling-restart' },
      { name: 'Gate', debug: { var: 'first.leader' } },
    ];
    const cluster = await memoryCluster({ voters: 3, platform });
    const playbook = `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, tasks }])}\n`;
    const at = ({ event }) => (event?.type === 'task-started' && event.name === 'Gate' ? 'kill' : undefined);
    const killed = await runOn(cluster, playbook, {}, { at });
    expect((await killed.resume()).error.message).toContain('is lost: the result of “First”');
  },
);
