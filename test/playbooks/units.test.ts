// Tests the shipped playbooks on the platforms on which quorate itself writes and starts the units.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

const THREE = ['node001', 'node002', 'node003'];

describe.each(['systemd', 'local'] as const)('on %s', platform => {
  test("extend-to-three updates the first member's initial-cluster settings without restarting it", async () => {
    const cluster = await memoryCluster({ voters: 1, platform });
    const first = cluster.machine('node001');
    const { server } = first;
    expect((await runOn(cluster, 'extend-to-three', { nodes: THREE })).error).toBeUndefined();
    expect(first.server).toBe(server);
    for (const { etcdFlags } of THREE.map(node => cluster.machine(node))) {
      expect(etcdFlags.get('initial-cluster-state')).toBe('existing');
      expect(etcdFlags.get('initial-cluster')?.split(',')).toHaveLength(3);
    }
    expect((await statusOn(cluster)).causes).toEqual([]);
  });

  test('a restore despite a quorum stops the leader last, so that it needs no --allow leader', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    await runOn(cluster, 'snapshot');
    const inputs = { nodes: THREE, despite_quorum: true, snapshot: (await statusOn(cluster)).backup?.path ?? '' };
    const { error } = await runOn(cluster, 'restore-cluster', inputs, {
      allow: ['quorum-lost', 'unseen', 'newer-data'],
    });
    expect(error).toBeUndefined();
  });

  test('start-cluster starts members whose units are stopped but still enabled', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    for (const node of THREE) cluster.machine(node).stop();
    expect((await runOn(cluster, 'start-cluster', { nodes: THREE })).error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});
