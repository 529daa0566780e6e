// What a resume does if the run has gone on after a host had failed.

import { expect, test } from 'vitest';
import type { Plan } from '../../../src/core/plan.ts';
import { adviceOf, typeCommand } from './advice.ts';
import { change, commandsOf, failing, since } from './scenes.ts';
import { planOf, type State, type Trial, trial } from './trial.ts';

const [PAUSE, PREPARE, PATCH, RELEASE] = ['pause', 'prepare', 'patch', 'release'].map(name => change(name));
const NODES = 'one,two';
const ONCE = { run_once: true };
const ON_THREE = { delegate_to: 'three' };

const on = (hosts: string, ...tasks: object[]): object => ({ hosts, gather_facts: false, tasks });
const planWith = (plays: readonly object[], files = {}): Promise<Plan> => planOf({ 'site.yml': plays, ...files });
const failOnTwo = (plan: Plan): Promise<Trial> => trial(plan, undefined, failing(/^two/));
const SCHEDULER = [on('three', PAUSE), on(NODES, PATCH), on('three', RELEASE)];

test('a change that a later play may have reversed stops the resume until the user decides', async () => {
  const plan = await planWith(SCHEDULER);
  const failed = await failOnTwo(plan);
  expect(failed.end.next).toEqual(['quorate status']);
  expect(failed.end.error.hint).toContain(
    'a later play has run “release”, and may have reversed “pause” (p0.t0) on three',
  );
  expect(commandsOf(failed)).toEqual(['--repeat p0.t0', '--assume-done p0.t0']);

  const refused = await trial(plan, failed);
  expect(refused.end).toMatchObject({ outcome: 'refused', choices: failed.end.choices });
  expect(since(failed, refused)).toBe('');
  expect(since(refused, await trial(plan, refused, { repeat: ['pause'] }))).toBe('pause patch release');
  expect(since(refused, await trial(plan, refused, { assumeDone: ['pause'] }))).toBe('patch');
});

const pauseOnce = change('pause', ONCE);
const releaseOnce = change('release', ONCE);

test.each<[string, object[], string]>([
  ['the host has failed before the pause', [on(NODES, PREPARE), ...SCHEDULER], 'prepare pause patch release'],
  [
    'a play was skipped',
    [on('two', PREPARE), on('three', PAUSE), on('two', PATCH), on('three', RELEASE)],
    'prepare pause patch release',
  ],
  [
    'the scheduler is on one of the nodes',
    [on('one', PAUSE), on(NODES, PATCH), on('one', RELEASE)],
    'pause patch release',
  ],
  [
    'the release is delegated',
    [on('three', PAUSE), on(NODES, PATCH), on('one', change('release', ON_THREE))],
    'pause patch release',
  ],
  [
    'the release is a handler',
    [
      on('three', PAUSE),
      on(NODES, PATCH),
      { ...on('three', change('prepare', { notify: 'release' })), handlers: [RELEASE] },
    ],
    'pause patch prepare release',
  ],
  ['both have run_once', [on(NODES, pauseOnce, PATCH, releaseOnce)], 'pause patch release'],
  [
    'both have run_once, in plays of their own',
    [on(NODES, pauseOnce), on(NODES, PATCH), on(NODES, releaseOnce)],
    'pause patch release',
  ],
  [
    'only the release has run_once',
    [on('three', PAUSE), on(NODES, PATCH, change('release', { ...ONCE, ...ON_THREE }))],
    'pause patch release',
  ],
  [
    'the pause has a handler',
    [{ ...on('three', change('pause', { notify: 'prepare' })), handlers: [PREPARE] }, ...SCHEDULER.slice(1)],
    'pause prepare patch release',
  ],
])('--repeat of a pause lets the late host work between it and a new release if %s', async (_, plays, expected) => {
  const plan = await planWith(plays);
  const failed = await failOnTwo(plan);
  expect((await trial(plan, failed)).end.outcome).toBe('refused');
  expect(since(failed, await trial(plan, failed, { repeat: ['pause'] }))).toBe(expected);
  expect(since(failed, await typeCommand(plan, failed, adviceOf(failed)))).toBe(expected);
});

test.each<[string, object[], string]>([
  [
    'the other hosts do their own work',
    [on(NODES, PREPARE), on(NODES, PATCH), on(NODES, RELEASE)],
    'prepare patch release',
  ],
  ['they delegate it', [on(NODES, PATCH, change('prepare', ON_THREE)), on('three', RELEASE)], 'patch prepare'],
  ['a later play changes another host', [on('one', PAUSE), on(NODES, PATCH), on('three', RELEASE)], 'patch'],
  [
    'a later play only reads',
    [on('three', PAUSE), on(NODES, PATCH), on('three', { command: 'cat /srv/log' })],
    'patch',
  ],
  [
    'the late host has no work between two later plays',
    [on(NODES, PATCH), on('three', PAUSE), on('three', RELEASE)],
    'patch',
  ],
  ['a task with run_once only reads', [on(NODES, PATCH, { command: 'cat /srv/log', ...ONCE })], 'patch'],
  ['a task with run_once is in a play for other hosts', [on(NODES, PATCH), on('three', releaseOnce)], 'patch'],
])('a resume needs no decision if %s', async (_, plays, expected) => {
  const plan = await planWith(plays);
  const failed = await failOnTwo(plan);
  expect(adviceOf(failed)).toBe('quorate resume r1');
  expect(since(failed, await trial(plan, failed))).toBe(expected);
});

test('the later play still runs again if the resume is killed after the repetition', async () => {
  const plan = await planWith(SCHEDULER);
  const { kills } = await trial(plan, await failOnTwo(plan), { repeat: ['pause'] });
  expect(since(kills[1], await trial(plan, kills[1]))).toBe('patch release');
});

test('if the late host fails again, the scheduler is released, and the pause is in doubt again', async () => {
  const plan = await planWith(SCHEDULER);
  const failed = await failOnTwo(plan);
  const again = await trial(plan, failed, { repeat: ['pause'], ...failing(/^two/) });
  expect(since(failed, again)).toBe('pause release');
  expect(again.end.choices).toEqual(failed.end.choices);
});

test('a release that was cut off runs again after the repeated pause', async () => {
  const plan = await planWith(SCHEDULER);
  const failed = await failOnTwo(plan);
  const end = failed.journal.findLastIndex(({ type }) => type === 'ended');
  const killed: State = { ...failed, journal: failed.journal.slice(0, end) };
  expect(since(killed, await trial(plan, killed, { repeat: ['pause'] }))).toBe('pause patch release');
});

test('--assume-done keeps one task of the later play from running again', async () => {
  const plan = await planWith([on('three', PAUSE), on(NODES, PATCH), on('three', change('mail'), RELEASE)]);
  const failed = await failOnTwo(plan);
  const resumed = await trial(plan, failed, { repeat: ['pause'], assumeDone: ['mail'] });
  expect(since(failed, resumed)).toBe('pause patch release');
});

const FILES = { 'publish.yml': [change('publish')] };
const PUBLISHERS: [string, object][] = [
  ['a task', change('publish', ONCE)],
  ['an include', { name: 'publish', include_tasks: 'publish.yml', ...ONCE }],
];

test.each(PUBLISHERS)('%s with run_once that has missed the failed host is in doubt', async (_, publish) => {
  const plan = await planWith([on(NODES, PATCH, publish)], FILES);
  for (const host of ['one', 'two']) {
    const failed = await trial(plan, undefined, failing(new RegExp(`^${host}`)));
    expect((await trial(plan, failed)).end.error.message).toContain(`without ${host}`);
    expect(since(failed, await trial(plan, failed, { repeat: ['publish'] }))).toBe('patch publish');
    expect(since(failed, await trial(plan, failed, { assumeDone: ['publish'] }))).toBe('patch');
  }
});

test.each(PUBLISHERS)('%s with run_once runs again as a handler that the late host notifies', async (_, publish) => {
  const plan = await planWith([{ ...on(NODES, change('patch', { notify: 'publish' })), handlers: [publish] }], FILES);
  const failed = await failOnTwo(plan);
  const resumed = await trial(plan, failed);
  expect(since(failed, resumed)).toBe('patch publish');
  const beforeHandler = resumed.kills.at(-1);
  expect(since(beforeHandler, await trial(plan, beforeHandler))).toBe('publish');
});

test('a handler with run_once does not run again if the late host does not notify it', async () => {
  const prepare = change('prepare', { notify: 'publish', when: "inventory_hostname == 'one'" });
  const plan = await planWith([{ ...on(NODES, PATCH, prepare), handlers: [change('publish', ONCE)] }]);
  const failed = await failOnTwo(plan);
  expect(since(failed, await trial(plan, failed))).toBe('patch');
});
