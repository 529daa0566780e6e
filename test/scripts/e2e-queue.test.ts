import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jobsOf, PARTS } from '../../scripts/e2e/parts.ts';
import { dueJobs, runQueue, stateOf, verdictLine } from '../../scripts/e2e/queue.ts';
import { markOf } from '../../scripts/test-report.ts';

const job = (name, isHeavy = false) => ({ name, part: 'bcm', vitestArgs: [], isHeavy, size: 0 });
const result = (name, tree, statuses, durationMs = 1) => ({
  name,
  tree,
  durationMs,
  tests: statuses.map(status => ({ status })),
});
const namesOf = jobs => jobs.map(({ name }) => name);

test('every file of test/e2e/full belongs to a part', () => {
  const files = globSync('test/e2e/full/**/*.test.ts');
  expect(namesOf(Object.keys(PARTS).flatMap(jobsOf))).toEqual(expect.arrayContaining(files));
  expect(jobsOf('kubeadm').map(({ isHeavy }) => isHeavy)).toEqual([true, true, true]);
});

test('a second call runs what is missing or was skipped, and a failure is not tried again', () => {
  const results = [
    result('a', 'now', ['passed']),
    result('b', 'now', ['failed', 'skipped']),
    result('c', 'now', ['passed', 'skipped']),
  ];
  expect(namesOf(dueJobs([job('a'), job('b'), job('c'), job('d')], 'now', results))).toEqual(['c', 'd']);
});

test('after a fix, everything runs again: first what failed, and then the longest', () => {
  const results = [
    result('short', 'old', ['passed'], 5),
    result('long', 'old', ['passed'], 9),
    result('red', 'old', ['failed']),
  ];
  expect(namesOf(dueJobs([job('short'), job('long'), job('red')], 'now', results))).toEqual(['red', 'long', 'short']);
});

test('a heavy job has at most one light neighbour, and later light jobs do not starve it', async () => {
  const jobs = [job('a'), job('b'), job('X', true), job('Y', true), job('c'), job('d'), job('e'), job('f'), job('g')];
  const running = new Set();
  const seen = [];
  await runQueue(jobs, 3, async ({ name }) => {
    seen.push([...running.add(name)].join(''));
    await new Promise(setImmediate);
    running.delete(name);
  });
  expect(seen).toEqual(['a', 'ab', 'bX', 'Xc', 'cY', 'Yd', 'de', 'def', 'efg']);
});

test('the last line names what keeps a commit from having passed', () => {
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

test('a step whose tests were all skipped gets no tick', () => {
  expect(markOf([{ status: 'skipped' }])).toBe('–');
  expect(markOf([{ status: 'skipped' }, { status: 'passed' }])).toBe('✓');
});
