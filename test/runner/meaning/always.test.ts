// What a resume does after the `always` section of an unfinished block has made a change.

import { expect, test } from 'vitest';
import type { Plan } from '../../../src/core/plan.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { after } from '../../playbooks/midway/operator.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { typeCommand } from './advice.ts';
import { change, commandsOf, failing, playOf, since } from './scenes.ts';
import { planOf, type Trial, type TrialOptions, trial } from './trial.ts';

const [DRAIN, PREPARE, PATCH, UNDRAIN] = ['drain', 'prepare', 'patch', 'undrain'].map(name => change(name));
const BLOCK = { block: [DRAIN, PATCH], always: [UNDRAIN] };
const failAtPatch = (plan: Plan): Promise<Trial> => trial(plan, undefined, failing(/patch/));

test.each<[string, TrialOptions]>([
  ['a failure', failing(/patch/)],
  ['Ctrl-C', { interrupts: ({ type }) => type === 'ended' }],
])(
  'after %s, the change made by `always` is named, and both --repeat and --assume-done let the resume finish',
  async (_, options) => {
    const plan = await playOf([BLOCK]);
    const stopped = await trial(plan, undefined, options);
    expect(stopped.end.next.join()).not.toContain('resume');
    expect(stopped.end.error.hint).toContain('has run “undrain”, and may have reversed “drain” (p0.t0.b0) on one');
    expect(commandsOf(stopped)).toEqual(['--repeat p0.t0.b0', '--assume-done p0.t0.b0']);

    const refused = await trial(plan, stopped);
    expect(refused.end).toMatchObject({ outcome: 'refused', next: [], choices: stopped.end.choices });
    expect(since(stopped, refused)).toBe('');
    expect(since(refused, await trial(plan, refused, { repeat: ['drain'] }))).toBe('drain patch undrain');
    expect(since(refused, await trial(plan, refused, { assumeDone: ['p0.t0.b0'] }))).toBe('patch undrain');
  },
);

test.each([
  ['`always` only prints', { always: [{ debug: { msg: 'over' } }] }],
  ['`always` runs a command that only reads', { always: [{ command: 'cat /srv/log', loop: [1] }] }],
  [
    '`always` declares that it changes nothing',
    { always: [{ command: '/opt/list', changed_when: false, check_mode: false }] },
  ],
  ['`always` finds nothing to change', { always: [{ write: { path: '/srv/a', text: '' } }] }],
  ['the run had only read before', { block: [{ command: 'cat /srv/log' }, PATCH] }],
  ['the block was finished', { block: [DRAIN], always: [PREPARE, PATCH] }],
])('a resume after `always` needs neither --repeat nor --assume-done if %s', async (_, sections) => {
  const plan = await playOf([{ ...BLOCK, ...sections }]);
  const failed = await failAtPatch(plan);
  expect(failed.end.next).toContain('quorate resume r1');
  expect((await trial(plan, failed)).end.outcome).toBe('done');
});

test('changes before the unfinished block and in earlier plays each need --repeat or --assume-done', async () => {
  const plays = [
    { hosts: 'two', tasks: [DRAIN] },
    { hosts: 'one', tasks: [PREPARE, { ...BLOCK, block: [PATCH] }] },
  ];
  const plan = await planOf({ 'site.yml': plays });
  const refused = await trial(plan, await failAtPatch(plan), { repeat: ['drain'] });
  expect(commandsOf(refused)).toEqual(['--repeat drain --repeat p1.t0', '--repeat drain --assume-done p1.t0']);
  expect(since(refused, await trial(plan, refused, { repeat: ['drain'], assumeDone: ['p1'] }))).toBe(
    'drain patch undrain',
  );
});

test('a mistyped --repeat stops the resume, although --assume-done covers the play', async () => {
  const plan = await playOf([PREPARE, PREPARE, PREPARE, PREPARE, BLOCK]);
  const refused = await trial(plan, await failAtPatch(plan), { repeat: ['drian'], assumeDone: ['p0'] });
  expect(refused.end.error.hint).toContain('--repeat drian names no task');
  expect(commandsOf(refused)).toEqual(['--repeat p0.t0 --assume-done p0', '--repeat p0', '--assume-done p0']);
});

const ONCE = { block: [change('drain', { run_once: true }), PATCH], always: [change('undrain', { run_once: true })] };
const ELSEWHERE = { ...BLOCK, block: [{ include_tasks: { file: 'drain.yml', play_on: 'two' } }, PATCH] };

test.each([
  ['a finished host', [BLOCK], { hosts: 'one,two', serial: 1 }, /two.*patch/, 'drain patch undrain'],
  ['a finished host under no_log', [BLOCK], { hosts: 'one,two', no_log: true }, /two.*patch/, 'drain patch undrain'],
  ['a finished item', [{ include_tasks: 'block.yml', loop: [1, 2] }], {}, /patch2/, 'drain2 patch2 undrain2'],
  ['run_once', [ONCE], { hosts: 'one,two' }, /two.*patch/, 'drain patch undrain'],
  ['play_on', [ELSEWHERE], {}, /patch/, 'drain patch undrain'],
])('with %s, --repeat runs only what the unfinished block needs', async (_, tasks, play, pattern, expected) => {
  const plan = await playOf(tasks, play, { 'block.yml': [BLOCK], 'drain.yml': [DRAIN] });
  const failed = await trial(plan, undefined, failing(pattern));
  expect(since(failed, await trial(plan, failed, { repeat: ['drain'] }))).toBe(expected);
});

test('a repeated change is followed by its wait', async () => {
  const plan = await playOf([
    { ...BLOCK, block: [DRAIN, change('wait', { changed_when: false, check_mode: false }), PATCH] },
  ]);
  const failed = await failAtPatch(plan);
  expect(since(failed, await trial(plan, failed, { repeat: ['drain'] }))).toBe('drain wait patch undrain');
});

test('if the repetition fails, `always` runs again, and the later tasks stay completed', async () => {
  const plan = await playOf([{ ...BLOCK, block: [DRAIN, PREPARE, PATCH] }]);
  const answers = { repeat: ['drain'], assumeDone: ['prepare'] };
  const failed = await failAtPatch(plan);
  const again = await trial(plan, failed, { ...answers, ...failing(/ drain/) });
  expect(since(failed, again)).toBe('undrain');
  expect(again.end.choices).toEqual(failed.end.choices);
  expect(since(again, await trial(plan, again, answers))).toBe('drain patch undrain');
});

test('--repeat and --assume-done are remembered if the resume is killed', async () => {
  const plan = await playOf([{ ...BLOCK, block: [DRAIN, PREPARE, PATCH] }]);
  const { kills } = await trial(plan, await failAtPatch(plan), { repeat: ['drain'], assumeDone: ['prepare'] });
  expect(since(kills[1], await trial(plan, kills[1]))).toBe('patch undrain');
});

test('a kill during `always` leaves the change in doubt, also in a journal of format 10', async () => {
  const plan = await playOf([BLOCK]);
  const failed = await failAtPatch(plan);
  const events = failed.journal.filter(({ type }) => type !== 'block-unfinished');
  const killed = {
    ...failed,
    journal: events.slice(
      0,
      events.findLastIndex(({ type }) => type === 'ended'),
    ),
  };
  expect((await trial(plan, killed)).end.choices).toEqual(failed.end.choices);
  expect(since(killed, await trial(plan, killed, { repeat: ['drain'] }))).toBe('drain patch undrain');
});

test.each([
  ['a command', PREPARE],
  ['the list of a loop', { ...PREPARE, loop: "{{ [1] if lookup('pipe', 'one') == '' else lookup('pipe', 'one') }}" }],
])('after %s has failed, a resume does not return to a block that `rescue` has rolled back', async (_, gate) => {
  const plan = await playOf([{ block: [DRAIN, gate, PATCH], rescue: [UNDRAIN, { fail: { msg: 'rolled back' } }] }]);
  const failed = await trial(plan, undefined, failing(/prepare/));
  failed.changes.push(...['x', 'y', 'z'].map(item => ['one', '/opt/take', 'by-hand', 'one', `value-${item}`]));
  const resumed = await trial(plan, failed);
  expect(resumed.end.error.message).toContain('rolled back');
  expect(since(failed, resumed)).toBe('');
});

test('a forced handler that has failed is left to the resume, and so succeeds only once', async () => {
  const play = { force_handlers: true, handlers: [PATCH], post_tasks: [UNDRAIN] };
  const plan = await playOf([change('drain', { notify: 'patch' })], play);
  let attempts = 0;
  const failed = await trial(plan, undefined, { fails: line => line.includes('patch') && attempts++ === 0 });
  expect(attempts).toBe(1);
  expect(since(failed, await trial(plan, failed))).toBe('patch undrain');
});

test('a resume needs no decision if the command of `always` never reached its host', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  const playbook = `- hosts: node005
  tasks:
    - { name: First, directory: { path: /srv/new } }
    - block: [{ ping: {} }]
      always: [{ command: mkdir -p /srv/done }]
`;
  const failed = await runOn(
    cluster,
    playbook,
    {},
    { at: after('First', () => void cluster.machine('node005').powerOff()) },
  );
  expect(failed.error?.code).toBe('unreachable');
  cluster.machine('node005').powerOn();
  await cluster.pass(60);
  expect((await failed.resume()).error).toBeUndefined();
});

test.each([2, 5])('one printed command repeats all of %i changes in doubt', async count => {
  const names = Array.from({ length: count }, (_, index) => `drain${index}`);
  const plan = await playOf([{ ...BLOCK, block: [...names.map(name => change(name)), PATCH] }]);
  const failed = await failAtPatch(plan);
  expect(since(failed, await typeCommand(plan, failed, failed.end.choices[1].command))).toBe(
    `${names.join(' ')} patch undrain`,
  );
});

test('the printed --assume-done does not also answer for a host on which that task was interrupted', async () => {
  const plan = await playOf([{ ...BLOCK, block: [DRAIN, PATCH] }], { hosts: 'one,two', strategy: 'free', forks: 1 });
  const failed = await failAtPatch(plan);
  const drainOfTwo = failed.journal.findIndex(({ type, where }) => type === 'changing' && where.host === 'two');
  const refused = await trial(plan, { ...failed, journal: failed.journal.slice(0, drainOfTwo + 1) });
  const resumed = await typeCommand(plan, refused, refused.end.choices[1].command);
  expect(resumed.end.error.message).toContain('“drain” on two must run only once');
});

test('after Ctrl-C between two attempts of a command, the resume tries it again without a question', async () => {
  const plan = await playOf([{ command: '/opt/flaky start', register: 'start', until: 'start is succeeded' }]);
  const stopped = await trial(plan, undefined, { interrupts: ({ type }) => type === 'retry' });
  expect(since(stopped, await trial(plan, stopped))).toBe('start');
});

test('`fetch` in `always` is not a change of its host, even if it has made a copy', async () => {
  const plan = await playOf([BLOCK]);
  const failed = await failAtPatch(plan);
  const journal = failed.journal.map(event =>
    event.where?.name === 'undrain' ? { ...event, where: { ...event.where, module: 'fetch' } } : event,
  );
  expect((await trial(plan, { ...failed, journal })).end.outcome).toBe('done');
});
