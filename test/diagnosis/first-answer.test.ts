import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

test.each(['node001', 'node003'])('status shows the members without waiting for the unreachable %s', async node => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.machine(node).setCut(true);
  await cluster.pass(10);
  const askedMs = cluster.clock.now();
  const waits: number[] = [];
  await statusOn(cluster, () => waits.push(cluster.clock.now() - askedMs));
  expect(waits).toHaveLength(1);
  expect(waits[0]).toBeLessThan(2500);
});
