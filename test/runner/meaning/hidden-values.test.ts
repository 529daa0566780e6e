// Which hidden values a resume obtains again, and which it names as lost.

import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { planOf, type State, tasksToRepeat, trial } from './trial.ts';

const hidden = (task: object): object => ({ name: 'First', ...task, register: 'first', no_log: true });
const use = (expression: string): object => ({ command: `/opt/change use {{ ${expression} }}` });
const fact = (expression: string): object => hidden({ set_fact: { fact: `{{ ${expression} }}`, user: 'root' } });
const GATE = { name: 'Gate', command: '/opt/change gate' };
const CHANGE = hidden({ command: '/opt/change make' });
const WRITE = { write: { path: '/srv/key', text: 'new' } };
const READ = hidden({ read: { path: '/srv/key' } });
const CAT = hidden({ command: 'cat /srv/key' });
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
  ['a read', [WRITE, READ], 'first.stdout'],
  ['a read before a change on another host', [WRITE, READ, { ...GATE, delegate_to: 'two' }], 'first.stdout'],
  ['a read before a change of another file', [WRITE, CAT, { write: { path: '/srv/keys', text: 'a' } }], 'first.stdout'],
  ['a command that reads', [WRITE, CAT], 'first.stdout'],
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
])('a resume names %s as lost before any change, and its command leads on', async (_, before, after) => {
  const { plan, killed, resumed } = await resumeBetween(before, after);
  expect(resumed.end).toMatchObject({ outcome: 'refused', next: ['quorate resume r1 --repeat p0.t0'] });
  expect(resumed.end.error.message).toContain('the result of “First” on one');
  expect(resumed.changes).toEqual(killed.changes);
  expect((await trial(plan, resumed)).changes).toEqual(killed.changes);
  expect((await trial(plan, resumed, { repeat: tasksToRepeat(resumed) })).end.outcome).toBe('done');
});

test.each([
  ['a write of its file', CAT, WRITE],
  ['a write of its folder', CAT, { write: { path: '/srv/', text: 'new' } }],
  ['a write of a relative path', CAT, { write: { path: 'key', text: 'new' } }],
  ['a command that names no file', CAT, GATE],
  ['any write, if its own path is unknown', READ, { write: { path: '/etc/motd', text: 'new' } }],
  ['a change, although it is repeatable', hidden({ command: { cmd: 'cat /srv/key', repeatable: true } }), GATE],
])('a hidden read is lost after %s, and no command is advised', async (_, read, change) => {
  const { plan, killed, resumed } = await resumeBetween([read, { ...change, name: 'Rotate' }], use('first.stdout'));
  expect(resumed.end).toMatchObject({ outcome: 'refused', next: [] });
  expect(resumed.end.error.message).toContain('“First” on one (“Rotate” may have changed it since)');
  expect(resumed.end.error.hint).toContain('both --repeat and a new run would see the present value');
  expect(resumed.changes).toEqual(killed.changes);
  expect((await trial(plan, resumed, { repeat: tasksToRepeat(resumed) })).end.outcome).toBe('done');
});

const TAKE = { command: '/opt/take item one {{ item }}', no_log: true };

test.each([
  ['a task', TAKE],
  ['an include', { include_tasks: 'take.yml' }],
])('the hidden loop of %s is resumed only with a list of the same length', async (_, step) => {
  const tasks = [{ ...step, loop: "{{ lookup('pipe', 'one').split() }}" }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }], 'take.yml': [TAKE] });
  const failed = await trial(plan, undefined, { fails: line => !line.endsWith('x') });
  const refused = await trial(plan, failed);
  expect(refused.end).toMatchObject({ outcome: 'refused', next: [] });
  expect(refused.end.error.message).toContain('had 3 items and now has 2');
  expect(refused.changes).toEqual(failed.changes);
  expect(JSON.stringify(refused.journal)).not.toContain('value-');
  expect(linesOf(await trial(plan, { ...refused, changes: [] }))).toEqual(['item one value-y', 'item one value-z']);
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

const SETUP = { name: 'First', setup: {}, no_log: true };

test.each([
  ['are lost after a change', [SETUP, GATE], use("ansible_hostname | default('')"), 'refused'],
  ['are read again if nothing has changed', [SETUP], use('ansible_facts.hostname'), 'done'],
  ['are not missed if they are gathered anew', [SETUP, GATE], { block: [SETUP, use('ansible_hostname')] }, 'done'],
])('hidden facts %s', async (_, before, after, outcome) => {
  const { whole, killed, resumed } = await resumeBetween(before, after);
  expect(resumed.end.outcome).toBe(outcome);
  expect(linesOf(resumed)).toEqual(linesOf(outcome === 'done' ? whole : killed));
});

test.each([
  ['/etc/key', 'refused'],
  ['/etc/other', 'done'],
])('after a hidden `slurp` of /etc/key and a `copy` to %s, a resume is %s', async (dest, outcome) => {
  const tasks = [
    { copy: { dest: '/etc/key', content: 'old' } },
    hidden({ slurp: { src: '/etc/key' } }),
    { copy: { dest, content: 'new' } },
    { name: 'Gate', debug: { var: 'first.content' } },
  ];
  const playbook = `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, tasks }])}\n`;
  const at = ({ event }) => (event?.type === 'task-started' && event.name === 'Gate' ? 'kill' : undefined);
  const killed = await runOn(await memoryCluster({ voters: 1 }), playbook, {}, { at });
  expect((await killed.resume()).outcome).toBe(outcome);
});
