// Counts the runs of shipped playbooks whose dry run has ended early, so that the user confirms only a part of them.
import { appendFileSync, mkdirSync } from 'node:fs';
import { expect } from 'vitest';
import type { MemoryRun } from '../../../src/test-driver/memory-run.ts';
import { isWideSweep } from '../sweeps.ts';

const LIST = 'test-results/incomplete-plans.txt';

/**
 * In a sweep, watches a run and its resumes for an incomplete plan. The sample of `slow` must have none, and
 * `npm run sweeps` adds a line to `LIST` for each.
 */
export function withCompletePlans(playbook: string, run: MemoryRun): MemoryRun {
  const { testPath = '', currentTestName } = expect.getState();
  if (!testPath.endsWith('.sweep.test.ts')) return run;
  const warnings = run.events.flatMap(event => (event.type === 'warning' ? event.message : []));
  const incomplete = warnings.filter(message => message.startsWith('the plan is incomplete'));
  if (!isWideSweep) expect(incomplete, playbook).toEqual([]);
  for (const message of incomplete) {
    mkdirSync('test-results', { recursive: true });
    appendFileSync(LIST, `${playbook}\t${message}\t${currentTestName}\n`);
  }
  return { ...run, resume: async options => withCompletePlans(playbook, await run.resume(options)) };
}
