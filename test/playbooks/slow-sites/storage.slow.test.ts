// Storage that hangs on the members is named, and a run says how to go on without it.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s, with a dead voter', platform => {
  async function hangingCluster() {
    const cluster = await memoryCluster({ voters: 3, platform });
    const folder = cluster.platform.backupDirectory;
    cluster.machine('node003').powerOff();
    await cluster.pass(30);
    cluster.hangs = (_, { argv }) => argv.some(word => word.startsWith(folder));
    return { cluster, folder, beganMs: cluster.clock.now() };
  }

  test('status gives its verdict on etcd within a minute, and names the storage', async () => {
    const { cluster, folder, beganMs } = await hangingCluster();
    const { impact, causes } = await statusOn(cluster);
    expect(impact.service).toBe('read-write');
    expect(causes.map(({ text }) => text)).toEqual([
      expect.stringContaining('node003'),
      `the storage of ${folder} does not answer on node001, node002`,
    ]);
    expect(cluster.clock.now() - beganMs).toBeLessThan(60_000);
  });

  test('a replacement ends with the cause, and its next command works', async () => {
    const { cluster, folder } = await hangingCluster();
    const inputs = { node: 'node003', replacement: 'node004' };
    const { error, events } = await runOn(cluster, 'replace-failed-member', inputs);
    expect(error?.message).toContain(`the storage of ${folder} does not answer`);

    const [, backup_dir = ''] = /-e backup_dir=([\w/]+)/.exec(JSON.stringify(events.at(-1))) ?? [];
    expect((await runOn(cluster, 'replace-failed-member', { ...inputs, backup_dir })).error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});
