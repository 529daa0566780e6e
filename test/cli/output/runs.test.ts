import { expect, test } from 'vitest';
import { renderRuns } from '../../../src/cli/output/runs.ts';

test('the list of runs fits 80 columns, and keeps the name and the outcome', () => {
  const run = '20261225-232403-replace-failed-member-2cb8';
  const row = { run, outcome: 'interrupted', user: 'root', host: 'headnode', begunAtMs: 0, lastAtMs: 141_000 };
  const [head, line] = renderRuns([row], undefined, 80).split('\n');
  expect(head?.split(/ +/)).toEqual(['RUN', 'TOOK', 'OUTCOME']);
  expect(line).toBe(`${run}  2m 21s  interrupted`);
});
