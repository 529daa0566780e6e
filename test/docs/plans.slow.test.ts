// Every playbook of the manual can be planned to its end on a cluster that has no snapshot or copy yet.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { manualPlaybooks } from './pages.ts';

async function expectCompletePlan(playbook: string, voters: number, inputs: Record<string, string>): Promise<void> {
  const cluster = await memoryCluster({ platform: 'bcm', voters });
  const { outcome, error } = await runOn(cluster, playbook, inputs, { check: true });
  expect([outcome, error?.message]).toEqual(['done', undefined]);
}

test.each(manualPlaybooks)('a playbook of $page has a complete plan on a new cluster', async ({ yaml }) => {
  const addsNode = /^ +node: /m.test(yaml);
  await expectCompletePlan(yaml, addsNode ? 2 : 3, addsNode ? { node: 'node003' } : {});
});

test.each([
  ['add-member', 2, {}],
  ['remove-member', 3, {}],
  ['backup-and-restore', 3, { step: 'backup' }],
])("the article's %s has a complete plan on a new cluster", async (name, voters, inputs) => {
  await expectCompletePlan(`docs/article/${name}.yml`, voters, { node: 'node003', ...inputs });
});
