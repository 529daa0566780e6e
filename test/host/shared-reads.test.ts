import { expect, test } from 'vitest';
import { Cancelled } from '../../src/core/failure.ts';
import { pause } from '../../src/host/retry.ts';
import {
  forgetLiveReads,
  forgetSharedReads,
  handOverReads,
  reusingReads,
  sharedOutput,
  sharedRead,
} from '../../src/host/shared-reads.ts';

const MAX_AGE_MS = 1000;

/** The probes of a dry run and of a real run, and a question whose answer counts how often it was asked. */
function run() {
  const clock = { ms: 0, now: () => clock.ms };
  const real = { clock, check: false, clusterCache: {}, signal: new AbortController().signal };
  let count = 0;
  const ask = (probe, read = async () => ++count) => sharedRead(probe, 'question', MAX_AGE_MS, read);
  return { clock, real, dry: { ...real, check: true }, ask };
}

test('real tasks share only the reads that they make simultaneously', async () => {
  const { clock, real, ask } = run();
  expect(await Promise.all([ask(real), ask(real)])).toEqual([1, 1]);
  const slow = ask(real);
  clock.ms += 100;
  expect(await Promise.all([slow, ask(real)])).toEqual([2, 3]);
});

test('a dry run reuses an answer until it is too old, and a real task never does', async () => {
  const { clock, real, dry, ask } = run();
  expect([await ask(dry), await ask(dry)]).toEqual([1, 1]);
  clock.ms += MAX_AGE_MS;
  expect([await ask(dry), await ask(real)]).toEqual([2, 3]);
});

test('a read that began before a change is not shared after it', async () => {
  const { real, dry, ask } = run();
  const before = ask(dry);
  forgetSharedReads(real.clusterCache);
  expect([await before, await ask(dry)]).toEqual([1, 2]);
});

test('the cancellation of one task does not end the read of another', async () => {
  const { real, ask } = run();
  const cancelled = ask(real, () => Promise.reject(new Cancelled('timeout'))).catch(error => error.message);
  expect(await Promise.all([cancelled, ask(real)])).toEqual(['timeout', 1]);
});

test('a task may take a reading that has just ended, but a guard neither takes nor leaves one', async () => {
  const { clock, real: guard, ask } = run();
  const task = { ...guard, takesRecentReadings: true };
  expect([await ask(task), await ask(task), await ask(guard), await ask(guard), await ask(task)]).toEqual([
    1, 1, 2, 3, 4,
  ]);
  clock.ms += 250;
  expect(await ask(task)).toBe(5);
});

const COMMAND = { argv: ['uname'] };

/** Like `run`, with a host whose command prints how often it was run. `check` makes one observation. */
function runWithHost() {
  const { clock, real: base, ask } = run();
  const key = Symbol();
  let count = 0;
  const real = {
    ...base,
    clock: { ...clock, now: () => clock.ms, sleep: async () => {} },
    memo: async () => key,
    read: async () => ++count,
  };
  const check = (probe, takesDryRun = true) => reusingReads(probe, { takesDryRun }).read(COMMAND);
  return { clock, real, dry: { ...real, check: true }, check, ask };
}

test('one observation asks a host once, and the next one asks again', async () => {
  const { real, check } = runWithHost();
  const probe = reusingReads(real, { takesDryRun: true });
  expect([await probe.read(COMMAND), await sharedOutput(probe, COMMAND, 0), await check(real)]).toEqual([1, 1, 2]);
});

test('an answer of the dry run serves a real check only after the hand-over, and never a guard or a change', async () => {
  const { real, dry, check } = runWithHost();
  expect([await check(dry), await check(dry), await check(real)]).toEqual([1, 1, 2]);
  handOverReads(real.clusterCache);
  expect([await check(real), await check(real, false)]).toEqual([2, 3]);
  handOverReads(real.clusterCache);
  // A later check gets the newer answer.
  expect([await sharedOutput(real, COMMAND, MAX_AGE_MS), await check(real)]).toEqual([4, 4]);
});

test.each([
  ['a change', ({ real }) => forgetSharedReads(real.clusterCache)],
  ['a wait', ({ real }) => pause(real, 1)],
  ['ten seconds', ({ clock }) => Object.assign(clock, { ms: 10_000 })],
])('what was handed over is read again after %s', async (_, happen) => {
  const scene = runWithHost();
  await scene.check(scene.dry);
  handOverReads(scene.real.clusterCache);
  await happen(scene);
  expect(await scene.check(scene.real)).toBe(2);
});

test('taking the lock outdates the reading of the cluster, but not the settings of a host', async () => {
  const { real, dry, check, ask } = runWithHost();
  expect([await check(dry), await ask(dry)]).toEqual([1, 1]);
  forgetLiveReads(real.clusterCache);
  expect([await check(dry), await ask(dry)]).toEqual([1, 2]);
});
