import { expect, test } from 'vitest';
import { RunProgress } from '../../../src/cli/output/run-progress.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

test('a change that check_mode has prevented does not count as made', async () => {
  const { events } = await runOn(await memoryCluster({ voters: 3 }), 'docs/integrations/repair.yml', {
    node: 'node003',
  });
  const progress = new RunProgress();
  for (const event of events) progress.update(event);
  expect(progress.changeCount).toBe(progress.plan.planned.length);
});
