// A member whose private key is lost gets a new one through the command that `status` prints.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { pathOf } from './certificate-site.ts';

describe.each(['bcm', 'systemd', 'kubeadm'])('on %s, the advice of status replaces a key file that is', platform => {
  test.each([
    ['empty', (disk, path) => disk.writeText(path, '')],
    ['cut off', (disk, path) => disk.writeText(path, disk.text(path).slice(0, 80))],
    ['missing', (disk, path) => disk.remove(path)],
  ])('%s', async (_, damage) => {
    const cluster = await memoryCluster({ platform, voters: 3 });
    const [{ disk }, path] = [cluster.machine('node002'), pathOf(cluster, 'node002', 'key-file')];
    damage(disk, path);
    const { causes, advice } = await statusOn(cluster);
    expect(causes[0]).toMatchObject({ kind: 'certificate-wrong', text: expect.stringContaining('has no private key') });
    expect(advice.run.playbook).toBe('renew-certificate');
    expect((await runOn(cluster, advice.run.playbook, advice.run.inputs, advice.run)).error).toBeUndefined();
    expect(disk.text(path)).toContain('END');
    expect((await statusOn(cluster)).causes.filter(({ severity }) => severity === 'error')).toEqual([]);
  });
});

test('under BCM, a missing key is also replaced after etcd has failed to start ten times', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const machine = cluster.machine('node002');
  machine.disk.remove(pathOf(cluster, 'node002', 'key-file'));
  machine.stop();
  await cluster.pass(300);
  expect(cluster.healthyVoters).toHaveLength(2);
  expect((await runOn(cluster, 'renew-certificate', { node: ['node002'] })).error).toBeUndefined();
  expect(cluster.healthyVoters).toHaveLength(3);
});
