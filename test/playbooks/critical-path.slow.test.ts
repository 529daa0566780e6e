import { expect, test } from 'vitest';
import { SECONDS } from './budgets.ts';
import { secondsOf } from './critical-path.ts';
import { PROCEDURES } from './midway/trials.ts';

test.each(Object.entries(SECONDS))('%s stays within its time budget in budgets.ts', async (name, budget) => {
  const seconds = await secondsOf(PROCEDURES.find(procedure => procedure.name === name));
  for (const [part, most] of Object.entries(budget)) expect.soft(seconds[part], part).toBeLessThanOrEqual(most);
});
