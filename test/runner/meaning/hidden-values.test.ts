// Results of `no_log` tasks are not journaled. A resume either obtains such a hidden value again, or reports it as lost
// and refuses to continue.

import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { planOf, type State, tasksToRepeat, trial } from './trial.ts';

/** Makes the task whose result is hidden. It is named "First", and registers `first`. */
const noLogTask = (task: object): object => ({ name: 'First', ...task, register: 'first', no_log: true });
/** Makes a task that needs the expression, and records its value as a change. */
const taskUsing = (expression: string): object => ({ command: `/opt/change use {{ ${expression} }}` });
const noLogFact = (expression: string): object =>
  noLogTask({ set_fact: { fact: `{{ ${expression} }}`, user: 'root' } });
const OTHER_CHANGE = { name: 'Gate', command: '/opt/change gate' };
const NO_LOG_CHANGE = noLogTask({ command: '/opt/change make' });
const WRITE = { write: { path: '/srv/key', text: 'new' } };
const NO_LOG_READ = noLogTask({ read: { path: '/srv/key' } });
const NO_LOG_CAT = noLogTask({ command: 'cat /srv/key' });
const NO_LOG_PASSWORD = noLogFact("lookup('password', '/dev/null length=12 chars=digits')");
const changesMade = ({ changes }: State): readonly string[] => changes.map(change => change.slice(2).join(' '));

/**
 * Runs `before`, OTHER_CHANGE and `after`. Returns the uninterrupted run, the state of a run that was killed at
 * OTHER_CHANGE, and the resume of that run.
 */
async function resumeBetween(before: readonly object[], after: object) {
  const plan = await planOf({
    'site.yml': [{ hosts: 'one', gather_facts: false, tasks: [...before, OTHER_CHANGE, after] }],
  });
  const uninterrupted = await trial(plan);
  const killed = uninterrupted.kills[before.length];
  return { plan, uninterrupted, killed, resumed: await trial(plan, killed) };
}

test.each([
  ['the status of a command', [NO_LOG_CHANGE], 'first is changed'],
  [
    'the statuses in a loop',
    [{ ...NO_LOG_CHANGE, loop: [1, 2] }],
    "first.results | selectattr('changed') | list | length",
  ],
  ['the exit status of a command that has succeeded', [NO_LOG_CHANGE], 'first.rc'],
  ['the status and the state of a file', [noLogTask(WRITE)], 'first.changed ~ first.stdout'],
  ['a read', [WRITE, NO_LOG_READ], 'first.stdout'],
  [
    'a read before a change on another host',
    [WRITE, NO_LOG_READ, { ...OTHER_CHANGE, delegate_to: 'two' }],
    'first.stdout',
  ],
  [
    'a read before a change of another file',
    [WRITE, NO_LOG_CAT, { write: { path: '/srv/keys', text: 'a' } }],
    'first.stdout',
  ],
  ['a command that reads', [WRITE, NO_LOG_CAT], 'first.stdout'],
  ['a fact from a read', [WRITE, NO_LOG_READ, noLogFact('first.stdout | upper')], 'fact'],
  ['a fact beside a password', [NO_LOG_PASSWORD], 'user'],
])('despite no_log, a resume can still use %s', async (_, before, expression) => {
  const { uninterrupted, resumed } = await resumeBetween(before, taskUsing(expression));
  expect(resumed.end.error).toBeUndefined();
  expect(changesMade(resumed)).toEqual(changesMade(uninterrupted));
});

test.each([
  ['the output of a change', [NO_LOG_CHANGE], taskUsing("first.stdout | default('')")],
  ['a whole result', [NO_LOG_CHANGE], { debug: { var: 'first' } }],
  [
    'a fact made from the output of a change',
    [NO_LOG_CHANGE, noLogFact('first.stdout')],
    taskUsing('hostvars.one.fact'),
  ],
  ['a password', [NO_LOG_PASSWORD], taskUsing('fact')],
  [
    'a password that only a rescue needs',
    [NO_LOG_PASSWORD],
    { block: [OTHER_CHANGE], rescue: [taskUsing('ansible_failed_result.rc }} {{ fact')] },
  ],
  ['the time', [noLogFact('now().timestamp()')], taskUsing('fact')],
])(
  'a resume that needs %s from a no_log task is refused before any change, and the advised --repeat finishes it',
  async (_, before, after) => {
    const { plan, killed, resumed } = await resumeBetween(before, after);
    expect(resumed.end).toMatchObject({ outcome: 'refused', next: ['quorate resume r1 --repeat p0.t0'] });
    expect(resumed.end.error.message).toContain('the result of “First” on one');
    expect(resumed.changes).toEqual(killed.changes);
    expect((await trial(plan, resumed)).changes).toEqual(killed.changes);
    expect((await trial(plan, resumed, { repeat: tasksToRepeat(resumed) })).end.outcome).toBe('done');
  },
);

test.each([
  ['a write of its file', NO_LOG_CAT, WRITE],
  ['a write of its folder', NO_LOG_CAT, { write: { path: '/srv/', text: 'new' } }],
  ['a write of a relative path', NO_LOG_CAT, { write: { path: 'key', text: 'new' } }],
  ['a command that names no file', NO_LOG_CAT, OTHER_CHANGE],
  ['any write, if its own path is unknown', NO_LOG_READ, { write: { path: '/etc/motd', text: 'new' } }],
  [
    'a change, although it is repeatable',
    noLogTask({ command: { cmd: 'cat /srv/key', repeatable: true } }),
    OTHER_CHANGE,
  ],
])(
  'a resume does not repeat a no_log read after %s, but is refused without advising a command',
  async (_, read, change) => {
    const { plan, killed, resumed } = await resumeBetween(
      [read, { ...change, name: 'Rotate' }],
      taskUsing('first.stdout'),
    );
    expect(resumed.end).toMatchObject({ outcome: 'refused', next: [] });
    expect(resumed.end.error.message).toContain('“First” on one (“Rotate” may have changed it since)');
    expect(resumed.end.error.hint).toContain('the task would now see the present value');
    expect(resumed.changes).toEqual(killed.changes);
    expect((await trial(plan, resumed, { repeat: tasksToRepeat(resumed) })).end.outcome).toBe('done');
  },
);

// Each call removes its item from the list that the `pipe` lookup returns, so a resume finds a shorter list.
const CONSUME_ITEM = { command: '/opt/take item one {{ item }}', no_log: true };

test.each([
  ['a task', CONSUME_ITEM],
  ['an include', { include_tasks: 'take.yml' }],
])('the no_log loop of %s is resumed only if its list still has the same length', async (_, step) => {
  const tasks = [{ ...step, loop: "{{ lookup('pipe', 'one').split() }}" }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }], 'take.yml': [CONSUME_ITEM] });
  const failed = await trial(plan, undefined, { fails: line => !line.endsWith('x') });
  const refused = await trial(plan, failed);
  expect(refused.end).toMatchObject({ outcome: 'refused', next: [] });
  expect(refused.end.error.message).toContain('had 3 hidden items and now has 2');
  expect(refused.changes).toEqual(failed.changes);
  expect(JSON.stringify(refused.journal)).not.toContain('value-');
  expect(changesMade(await trial(plan, { ...refused, changes: [] }))).toEqual(['item one value-y', 'item one value-z']);
});

test.each([
  ['finishes', {}, 'done'],
  ['stops if its result is registered', { register: 'taken' }, 'refused'],
])('a resume after a no_log loop that has emptied its list %s', async (_, keywords, outcome) => {
  const loop = { ...CONSUME_ITEM, ...keywords, loop: "{{ lookup('pipe', 'one').split() }}" };
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks: [loop, { command: '/opt/change last' }] }] });
  const failed = await trial(plan, undefined, { fails: line => line.endsWith('last') });
  expect((await trial(plan, failed)).end.outcome).toBe(outcome);
});

test.each([
  ['a task', CONSUME_ITEM],
  ['an include', { include_tasks: 'take.yml' }],
])('--assume-done skips the changed no_log loop of %s, and a further resume repeats nothing', async (_, step) => {
  const loop = { ...step, loop: "{{ lookup('pipe', 'one').split() }}" };
  const tasks = [loop, OTHER_CHANGE, { command: '/opt/change last' }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }], 'take.yml': [CONSUME_ITEM] });
  const refused = await trial(plan, await trial(plan, undefined, { fails: line => line.endsWith('z') }));
  expect(refused.end.error.hint).toContain('--assume-done p0.t0');

  const assumeDone = ['p0.t0'];
  const failedLater = await trial(plan, refused, { assumeDone, fails: line => line.endsWith('last') });
  expect((await trial(plan, failedLater)).changes).toEqual(failedLater.changes);
  const finished = await trial(plan, failedLater, { assumeDone });
  expect(changesMade(finished)).toEqual(['item one value-x', 'item one value-y', 'gate', 'last']);
});

test('the tasks after a completed no_log include stay completed if --assume-done skips its loop', async () => {
  const loop = { include_tasks: 'take.yml', loop: "{{ lookup('pipe', 'one').split() }}" };
  const tasks = [loop, OTHER_CHANGE, { command: '/opt/change last' }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }], 'take.yml': [CONSUME_ITEM] });
  const fails = line => line.endsWith('last');
  const failedTwice = await trial(plan, await trial(plan, undefined, { fails }), { fails, assumeDone: ['p0.t0'] });
  expect(changesMade(await trial(plan, failedTwice)).slice(3)).toEqual(['gate', 'last']);
});

test('an --assume-done that answers a doubt after `always` does not skip the rest of a changed loop', async () => {
  const block = [{ ...CONSUME_ITEM, loop: "{{ lookup('pipe', 'one').split() }}" }];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks: [{ block, always: [OTHER_CHANGE] }] }] });
  const failed = await trial(plan, undefined, { fails: line => line.endsWith('z') });
  expect((await trial(plan, failed, { assumeDone: ['p0.t0.b0'] })).end.outcome).toBe('refused');
});

test('a resume needs --repeat for the no_log output of an unknown command, despite `changed_when: false`', async () => {
  const { resumed } = await resumeBetween([{ ...NO_LOG_CHANGE, changed_when: false }], taskUsing('first.stdout'));
  expect(tasksToRepeat(resumed)).toEqual(['p0.t0']);
});

test.each([
  ['first is changed', 1],
  ['first.stdout', 2],
])('if a resume needs `%s`, a repeatable no_log command runs %d times in all', async (expression, times) => {
  const repeatable = noLogTask({ command: { cmd: '/opt/change make', repeatable: true } });
  const { resumed } = await resumeBetween([repeatable], taskUsing(expression));
  expect(resumed.end.outcome).toBe('done');
  expect(changesMade(resumed).filter(line => line === 'make')).toHaveLength(times);
});

test('the search for lost values makes no lookup for a task that may never run', async () => {
  const rescue = [taskUsing("first[lookup('env', 'FIELD') or 'stdout']")];
  const { resumed } = await resumeBetween([NO_LOG_CHANGE], { block: [OTHER_CHANGE], rescue });
  expect(resumed.end.outcome).toBe('done');
});

test.each(['bcm', 'systemd', 'kubeadm'])(
  'under %s, a resume reports a no_log result of etcd_status as lost once the members have restarted',
  async platform => {
    const tasks = [
      noLogTask({ etcd_status: {} }),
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

const NO_LOG_SETUP = { name: 'First', setup: {}, no_log: true };

test.each([
  ['are lost after a change', [NO_LOG_SETUP, OTHER_CHANGE], taskUsing("ansible_hostname | default('')"), 'refused'],
  ['are read again if nothing has changed', [NO_LOG_SETUP], taskUsing('ansible_facts.hostname'), 'done'],
  [
    'are not missed if they are gathered anew',
    [NO_LOG_SETUP, OTHER_CHANGE],
    { block: [NO_LOG_SETUP, taskUsing('ansible_hostname')] },
    'done',
  ],
])('in a resume, facts that were gathered with no_log %s', async (_, before, after, outcome) => {
  const { uninterrupted, killed, resumed } = await resumeBetween(before, after);
  expect(resumed.end.outcome).toBe(outcome);
  expect(changesMade(resumed)).toEqual(changesMade(outcome === 'done' ? uninterrupted : killed));
});

test.each([
  ['/etc/key', 'refused'],
  ['/etc/other', 'done'],
])('after a hidden `slurp` of /etc/key and a `copy` to %s, a resume is %s', async (dest, outcome) => {
  const tasks = [
    { copy: { dest: '/etc/key', content: 'old' } },
    noLogTask({ slurp: { src: '/etc/key' } }),
    { copy: { dest, content: 'new' } },
    { name: 'Gate', debug: { var: 'first.content' } },
  ];
  const playbook = `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, tasks }])}\n`;
  const at = ({ event }) => (event?.type === 'task-started' && event.name === 'Gate' ? 'kill' : undefined);
  const killed = await runOn(await memoryCluster({ voters: 1 }), playbook, {}, { at });
  expect((await killed.resume()).outcome).toBe(outcome);
});
