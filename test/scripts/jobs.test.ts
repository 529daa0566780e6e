import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { keyOf } from '../../scripts/jobs/inputs.ts';
import { jobsOf, PARTS, sweepJobs } from '../../scripts/jobs/parts.ts';
import { dueJobs, runQueue, stateOf, verdictLine } from '../../scripts/jobs/queue.ts';
import { markOf } from '../../scripts/test-report.ts';

const job = (name, places = 1) => ({ name, part: 'bcm', vitestArgs: [], places, size: 0, key: 'now' });
const result = (name, key, statuses, durationMs = 1) => ({
  name,
  key,
  durationMs,
  tests: statuses.map(status => ({ status })),
});
const namesOf = jobs => jobs.map(({ name }) => name);

test('every file of test/e2e/full belongs to a part', () => {
  const files = globSync('test/e2e/full/**/*.test.ts');
  expect(namesOf(Object.keys(PARTS).flatMap(jobsOf))).toEqual(expect.arrayContaining(files));
  expect(jobsOf('kubeadm').map(({ places }) => places)).toEqual([2, 2, 2, 2]);
});

test('dueJobs selects the jobs that have not run or were skipped, but not those that failed', () => {
  const results = [
    result('a', 'now', ['passed']),
    result('b', 'now', ['failed', 'skipped']),
    result('c', 'now', ['passed', 'skipped']),
  ];
  expect(namesOf(dueJobs([job('a'), job('b'), job('c'), job('d')], results))).toEqual(['c', 'd']);
});

test('after a fix, all jobs run again: the failed ones first, and then the longest', () => {
  const results = [
    result('short', 'old', ['passed'], 5),
    result('long', 'old', ['passed'], 9),
    result('red', 'old', ['failed']),
  ];
  expect(namesOf(dueJobs([job('short'), job('long'), job('red')], results))).toEqual(['red', 'long', 'short']);
});

test('a heavy job runs beside at most one light job, and later light jobs do not starve it', async () => {
  const jobs = [job('a'), job('b'), job('X', 2), job('Y', 2), job('c'), job('d'), job('e'), job('f'), job('g')];
  const running = new Set();
  const seen = [];
  await runQueue(jobs, 3, async ({ name }) => {
    seen.push([...running.add(name)].join(''));
    await new Promise(setImmediate);
    running.delete(name);
  });
  expect(seen).toEqual(['a', 'ab', 'bX', 'Xc', 'cY', 'Yd', 'de', 'def', 'efg']);
});

test('the last line of the job summary says why a commit has not passed yet', () => {
  const states = new Map([[job('a'), stateOf(result('a', 'now', ['passed']))]]);
  expect(verdictLine('1234abcd', states)).toMatch(/^✓ 1234abcd has passed all/);
  states
    .set(job('b'), 'failed')
    .set(job('c'), stateOf(result('c', 'now', [])))
    .set(job('d'), stateOf(undefined));
  expect(verdictLine('1234abcd', states)).toBe(
    '✗ 1234abcd has not passed everything; failed: b; skipped tests: c; not run: 1 in bcm',
  );
});

test('a step whose tests were all skipped is not marked as passed', () => {
  expect(markOf([{ status: 'skipped' }])).toBe('–');
  expect(markOf([{ status: 'skipped' }, { status: 'passed' }])).toBe('✓');
});

test('a job that only sleeps starts at once, and does not occupy a slot', async () => {
  const lastHasRun = Promise.withResolvers();
  const started = [];
  await runQueue([job('a'), job('b'), job('sleeper', 0)], 1, async ({ name }) => {
    started.push(name);
    if (name === 'b') lastHasRun.resolve();
    if (name === 'sleeper') await lastHasRun.promise;
  });
  expect(started).toEqual(['sleeper', 'a', 'b']);
});

const JOBS = [...jobsOf('bcm'), ...jobsOf('install'), ...sweepJobs()];
const WATCHED = ['bcm/restores', 'install/tutorial', 'docs/article'];
const jobCalled = piece => JOBS.find(({ name }) => name.includes(piece));

test.each([
  ['src/runner/run.ts', WATCHED],
  ['test/support/lab.ts', WATCHED],
  ['docs/playbook-tests/members.test.yml', WATCHED],
  ['docs/reference/lint.md', WATCHED],
  ['a-new-folder/notes.md', WATCHED],
  ['docs/members.md', ['install/tutorial', 'docs/article']],
  ['test/e2e/full/bcm/restores.test.ts', ['bcm/restores']],
  ['test/layers.test.ts', []],
])('an edit of %s discards the results of %j', (path, expected) => {
  const keyWith = (piece, hash) => keyOf(jobCalled(piece), new Map([[path, hash]]), {});
  expect(WATCHED.filter(piece => keyWith(piece, 'old') !== keyWith(piece, 'new'))).toEqual(expected);
});

test("a job's result with another etcd version does not count for the default version", () => {
  const keyWith = environment => keyOf(jobCalled('bcm/restores'), new Map(), environment);
  expect(keyWith({ QUORATE_ETCD: '/opt/etcd-3.6' })).not.toBe(keyWith({}));
  expect(keyWith({ TERM: 'xterm' })).toBe(keyWith({}));
});
