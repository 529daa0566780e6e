// A single member whose files were deleted still serves, and has the only copy of its data open.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { errorsIn, followAdvice } from '../../identity/operator.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { Witness } from './witness.ts';

function deleteDatabase(cluster: MemoryCluster): void {
  const { disk, dataPaths } = cluster.machine('node001');
  disk.remove(dataPaths.snap);
}

test('restore-member does not treat a member whose files were deleted as already restored', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  expect((await runOn(cluster, 'restore-member', { node: 'node001' })).outcome).toBe('done');
  deleteDatabase(cluster);
  const { error, events } = await runOn(cluster, 'restore-member', { node: 'node001' });
  expect(error?.message).toContain('was deleted while it runs');
  expect(events.at(-1).next).toContain('quorate status');
});

test.each([{ bcm: '9' }, { bcm: '11' }, { platform: 'systemd', apiServer: true }, { platform: 'kubeadm' }] as const)(
  'status rescues the data in deleted files while Kubernetes keeps writing, with %j',
  async site => {
    const cluster = await memoryCluster({ voters: 1, ...site });
    const witness = new Witness(cluster);
    deleteDatabase(cluster);
    const { report, typed } = await followAdvice(cluster, ({ run }) => {
      expect(run?.error?.message).toBeUndefined();
      if (cluster.isApiServerReady) witness.write();
    });
    expect(errorsIn(report), typed.join('\n')).toEqual([]);
    expect(typed[0]).toContain('snapshot-without-quorum');
    expect(typed.join()).not.toMatch(/newer-data|only-copy/);
    expect(cluster.isApiServerReady).toBe(true);
    await witness.expectToSurviveBoots();
  },
);
