// Tests shared storage with root_squash, which maps a node's root to the user nobody.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

test('with root_squash, backup-member stops no member, however often it is run', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.machine('node003').disk.squashesRoot = true;
  for (const _ of ['creates the directory', 'finds it']) {
    const { error } = await runOn(cluster, 'backup-member', { node: 'node003' });
    expect(error).toMatchObject({
      message: expect.stringMatching(/^node003 is not stopped, because .*Operation not permitted/),
      hint: expect.stringContaining('-e copies_dir='),
    });
    await cluster.pass(90);
    expect(cluster.healthyVoters).toHaveLength(3);
  }
  const elsewhere = await runOn(cluster, 'backup-member', { node: 'node003', copies_dir: '/mnt/copies' });
  expect(elsewhere.error).toBeUndefined();
});
