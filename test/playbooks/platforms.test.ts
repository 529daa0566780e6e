// Every scenario runs to its end on every platform that has its playbook, and `status` then finds nothing wrong with a healthy cluster.
import { describe, expect, test } from 'vitest';
import { PLATFORM_NAMES } from '../../src/core/cluster.ts';
import { memoryCluster } from '../support/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { ONLY_LOOKING, scenariosOn, titleOf } from './scenarios.ts';
import { uninterrupted } from './trial.ts';

describe.each(PLATFORM_NAMES)('on %s', platform => {
  test.each(scenariosOn(platform).map(scenario => [titleOf(scenario), scenario] as const))(
    '%s',
    async (_, scenario) => {
      await uninterrupted(scenario);
    },
  );

  // An external etcd cannot be changed, and `preflight` says so.
  test.each(platform === 'external' ? ['verify'] : ONLY_LOOKING)('%s', async playbook => {
    expect((await runOn(await memoryCluster({ voters: 3, platform }), playbook)).error).toBeUndefined();
  });

  test('status', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    await runOn(cluster, 'snapshot');
    const report = await statusOn(cluster);
    expect(report.causes).toEqual([]);
    expect(report.members).toHaveLength(3);
  });
});
