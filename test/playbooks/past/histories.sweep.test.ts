// Draws histories of a cluster, and judges them by the in-memory cluster's own state. QUORATE_SEED draws others.
import * as fc from 'fast-check';
import { test } from 'vitest';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';
import { type History, histories, judgeHistory } from './histories.ts';

/** The histories that once failed, shrunk. */
const FOUND: readonly History[] = [
  {
    voters: 2,
    events: [
      { playbook: 'remove-member', end: 'killed', step: 6, sequel: 'nothing', choice: 0 },
      { what: 'a node dies', choice: 0 },
    ],
  },
  { voters: 1, events: [{ playbook: 'add-member', end: 'a node dies', step: 6, sequel: 'nothing', choice: 0 }] },
  { voters: 1, events: [{ playbook: 'migrate-member', end: 'undisturbed', step: 0, sequel: 'nothing', choice: 0 }] },
];

fixedTest.each(FOUND)('after the history %j, the advice of status leads to a healthy cluster', judgeHistory);

test('after any history of events, a run that exits with 0 has reached its goal, and the advice leads to health', {
  timeout: 3_600_000,
}, async () => {
  const seed = Number(process.env.QUORATE_SEED ?? 1);
  const numRuns = sweepSize({ ci: 8, wide: 100, exhaustive: 600 });
  await fc.assert(fc.property(histories, judgeHistory), { seed, numRuns, plugins: [fc.unbiased()] });
});
