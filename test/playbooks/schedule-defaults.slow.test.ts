import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

test.each(['bcm', 'systemd'] as const)("on %s, only a new schedule takes the site's defaults", async platform => {
  const cluster = await memoryCluster({ voters: 3, platform });
  const original = cluster.platform;
  async function scheduleWith(values: object, inputs = {}): Promise<string | undefined> {
    const siteDefaults = { file: '/etc/quorate/defaults.yml', values };
    const inventory = () => ({ ...original.inventory(cluster), siteDefaults });
    Object.assign(cluster, { platform: { ...original, inventory } });
    const { error, events } = await runOn(cluster, 'schedule-snapshots', inputs);
    expect(error).toBeUndefined();
    return /of which (\S+ keeps \d+)/.exec(JSON.stringify(events))?.[1];
  }
  expect(await scheduleWith({ keep: 14, backup_dir: '/cm/shared/etcd' })).toBe('/cm/shared/etcd keeps 14');
  expect(await scheduleWith({ keep: 3, backup_dir: '/cm/shared/other' })).toBe('/cm/shared/etcd keeps 14');
  expect(await scheduleWith({ keep: 3 }, { keep: 20 })).toBe('/cm/shared/etcd keeps 20');
  await scheduleWith({}, { every: 'never' });
  expect(await scheduleWith({ keep: 0 })).toMatch(/keeps 28$/);
});
