import { expect, test } from 'vitest';
import { Cancelled, Unreachable } from '../../src/core/failure.ts';
import { computeOnce, newClusterCache } from '../../src/core/survey/cluster-cache.ts';
import * as downHosts from '../../src/host/down-hosts.ts';
import {
  cachedOutput,
  cachedRead,
  invalidateReads,
  longCachedRead,
  noteChange,
  withReadCache,
} from '../../src/host/read-cache.ts';
import { pause } from '../../src/host/retry.ts';
import { withCacheInvalidation } from '../../src/runner/interpreter/prompts.ts';

const MAX_AGE_MS = 1000;

/** The probes of a dry run and of a real run, and a read that returns how often it was made. */
function run() {
  const clock = { ms: 0, now: () => clock.ms };
  const real = { clock, clusterCache: newClusterCache(), signal: new AbortController().signal };
  let count = 0;
  const ask = (probe, read = async () => ++count) => cachedRead(probe, { key: 'question', topic: 'members' }, read);
  return { clock, real, dry: { ...real, readPolicy: 'dry-run' }, ask };
}

test('real tasks share only the reads that they make simultaneously', async () => {
  const { clock, real, ask } = run();
  expect(await Promise.all([ask(real), ask(real)])).toEqual([1, 1]);
  const slow = ask(real);
  clock.ms += 100;
  expect(await Promise.all([slow, ask(real)])).toEqual([2, 3]);
});

test('a dry run reads the members once, and a real task reads them again', async () => {
  const { clock, real, dry, ask } = run();
  expect([await ask(dry), await ask(dry)]).toEqual([1, 1]);
  clock.ms += MAX_AGE_MS;
  expect([await ask(dry), await ask(real)]).toEqual([1, 2]);
});

test('a read that began before a change is not shared after it', async () => {
  const { real, dry, ask } = run();
  const before = ask(dry);
  invalidateReads(real.clusterCache);
  expect([await before, await ask(dry)]).toEqual([1, 2]);
});

test('the cancellation of one task does not end the read of another', async () => {
  const { real, ask } = run();
  const cancelled = ask(real, () => Promise.reject(new Cancelled('timeout'))).catch(error => error.message);
  expect(await Promise.all([cancelled, ask(real)])).toEqual(['timeout', 1]);
});

test('a task may reuse a recent cached result, but a guard neither reuses nor stores one', async () => {
  const { clock, real: guard, ask } = run();
  const task = { ...guard, readPolicy: 'recent' };
  expect([await ask(task), await ask(task), await ask(guard), await ask(guard), await ask(task)]).toEqual([
    1, 1, 2, 3, 4,
  ]);
  clock.ms += MAX_AGE_MS;
  expect(await ask(task)).toBe(5);
});

const COMMAND = { argv: ['uname'] };

/** Like `run`, with hosts whose command prints how often it was run there. `check` makes one observation. */
function runWithHosts() {
  const { clock, real: base, ask } = run();
  const hostNamed = name => {
    const key = Symbol();
    let count = 0;
    return {
      ...base,
      name,
      clock: { now: () => clock.ms, sleep: async () => {} },
      memo: async () => key,
      read: async () => ++count,
    };
  };
  const real = hostNamed('node001');
  const check = (probe, takesDryRun = true) => withReadCache(probe, { takesDryRun }).read(COMMAND);
  return { clock, real, other: hostNamed('node002'), dry: { ...real, readPolicy: 'dry-run' }, check, ask };
}

test("setup checks share a cached result, which a guard's fresh read replaces", async () => {
  const { real, check } = runWithHosts();
  expect([await check(real), await check(real)]).toEqual([1, 1]);
  expect([await cachedOutput(real, 'setup', COMMAND), await check(real)]).toEqual([2, 2]);
});

test('a result cached by the dry run is reused by a real check, but never by a change', async () => {
  const { real, dry, check } = runWithHosts();
  expect([await check(dry), await check(dry), await check(real), await check(real, false)]).toEqual([1, 1, 1, 2]);
});

test.each([
  ['a change of its host', ({ real }) => noteChange(real.clusterCache, 'node001', 'host')],
  ['a command elsewhere that may reach any host', ({ real }) => noteChange(real.clusterCache, 'headnode', 'site')],
  ['a wait', ({ real }) => pause(real, 1)],
  ['a prompt', ({ real }) => withCacheInvalidation({ prompt: async () => '' }, real.clusterCache).prompt('Go on?')],
  ['ten seconds', ({ clock }) => Object.assign(clock, { ms: 10_000 })],
])('a cached setup result is invalidated by %s', async (_, happen) => {
  const scene = runWithHosts();
  await scene.check(scene.real);
  await happen(scene);
  expect(await scene.check(scene.real)).toBe(2);
});

test('a file change on one host keeps the cached results of other hosts', async () => {
  const { real, other, check } = runWithHosts();
  await Promise.all([check(real), check(other)]);
  noteChange(real.clusterCache, 'node001', 'host');
  expect([await check(real), await check(other)]).toEqual([2, 1]);
});

test("taking the lock invalidates the cached cluster state, but not a host's cached settings", async () => {
  const { real, dry, check, ask } = runWithHosts();
  expect([await check(dry), await ask(dry)]).toEqual([1, 1]);
  noteChange(real.clusterCache, 'node001', 'own-keys');
  expect([await check(dry), await ask(dry)]).toEqual([1, 2]);
});

test("a member's data are not cached even for a setup check, because the result includes the host's time", async () => {
  const probe = withReadCache(runWithHosts().real, { takesDryRun: true });
  expect([await cachedOutput(probe, 'data', COMMAND), await cachedOutput(probe, 'data', COMMAND)]).toEqual([1, 2]);
});

test('a simulation reads the cluster once, however long it waits', async () => {
  const { clock, real, ask } = run();
  const frozen = { ...real, readPolicy: 'frozen', memo: (key, read) => computeOnce(real.clusterCache, key, read) };
  await ask(frozen);
  clock.ms += 60_000;
  invalidateReads(real.clusterCache);
  expect(await ask(frozen)).toBe(1);
});

test('a cached result about several hosts is invalidated by a file change on any host', async () => {
  const { dry } = run();
  const survey = answer => cachedRead(dry, { key: 'survey', topic: 'setup' }, async () => answer);
  await survey('before');
  noteChange(dry.clusterCache, 'node002', 'host');
  expect(await survey('after')).toBe('after');
});

function hostWithMemo() {
  const { clock, real } = runWithHosts();
  return { clock, probe: { ...real, memo: (key, read) => computeOnce(real.clusterCache, key, read) } };
}

test.each([
  ['a wait', [], ({ probe }) => pause(probe, 1)],
  ['a change of another host', [], ({ probe }) => noteChange(probe.clusterCache, 'node002', 'site')],
  ['a change of the host', ['installation'], ({ probe }) => noteChange(probe.clusterCache, 'node001', 'host')],
  [
    'a prompt',
    ['layout', 'installation'],
    ({ probe }) => withCacheInvalidation({ prompt: async () => '' }, probe.clusterCache).prompt('Go on?'),
  ],
  ['ten minutes', ['layout', 'installation'], ({ clock }) => Object.assign(clock, { ms: 600_000 })],
])('%s invalidates the long-lived cache topics %j', async (_, expected, happen) => {
  const scene = hostWithMemo();
  async function topicsRead() {
    const topics = [];
    for (const topic of ['constant', 'layout', 'installation'])
      await longCachedRead(scene.probe, topic, 'question', async () => topics.push(topic));
    return topics;
  }
  expect(await topicsRead()).toHaveLength(3);
  await happen(scene);
  expect(await topicsRead()).toEqual(expected);
});

test('a failed read is not stored in the long-lived cache', async () => {
  const ask = longCachedRead.bind(undefined, hostWithMemo().probe, 'constant', 'question');
  await expect(ask(() => Promise.reject(new Error('no answer')))).rejects.toThrow('no answer');
  expect(await ask(async () => 'an answer')).toBe('an answer');
});

test('a cached setup result lasts for a whole slow dry run, but is not reused by the real run', async () => {
  const { clock, real, dry, check } = runWithHosts();
  await check(dry);
  clock.ms += 60_000;
  expect([await check(dry), await check(real)]).toEqual([1, 2]);
});

test.each([
  ['the next task', 'silent', () => {}],
  ['the task after that', 'back', ({ logIn }) => logIn()],
  ['a guard', 'back', ({ task }) => Object.assign(task, { readPolicy: 'anew' })],
  ['a task after a change', 'back', ({ task }) => noteChange(task.clusterCache, 'headnode', 'site')],
  ['a task after a wait', 'back', ({ task }) => pause(task, 1)],
  ['a task after ten seconds', 'back', ({ clock }) => Object.assign(clock, { ms: clock.ms + 10_000 })],
])('if a host returns right after a slow login failure, %s sees the host as %s', async (_, expected, happen) => {
  const { clock, real } = runWithHosts();
  const task = { ...real, readPolicy: 'recent' };
  const logIn = (connect = async () => 'back') => downHosts.logIn(task, 'login', connect).catch(() => 'silent');
  await logIn(async () => {
    clock.ms += 3000;
    throw new Unreachable('node001', 'no route');
  });
  await happen({ clock, task, logIn });
  expect(await logIn()).toBe(expected);
});

test('each login attempt receives the previous failure, until one succeeds', async () => {
  const { real } = runWithHosts();
  const failure = new Unreachable('node001', 'no route');
  const logIn = (connect = async last => last) => downHosts.logIn(real, 'login', connect);
  await expect(logIn(() => Promise.reject(failure))).rejects.toBe(failure);
  expect(await logIn(async last => [last])).toEqual([failure]);
  expect(await logIn()).toBeUndefined();
});

test.each(['busy', 'locked'])('a host that is %s is not taken to be off', async presence => {
  const { real } = runWithHosts();
  const failure = new Unreachable('node001', 'no login', undefined, presence);
  await expect(downHosts.logIn(real, 'login', () => Promise.reject(failure))).rejects.toBe(failure);
  expect(await downHosts.logIn(real, 'login', async last => last)).toBeUndefined();
});
