// A restore onto several nodes, over a cluster whose clients keep writing until it stops.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { said } from './maintenance/watch.ts';

const nodes = ['node001', 'node002', 'node003'];
const allow = ['quorum-lost', 'newer-data'];

test.each(['bcm', 'systemd', 'kubeadm'] as const)(
  'on %s, a restore can be resumed although clients wrote before the cluster was stopped',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    cluster.write();
    const at: AtMoment = moment => {
      if (!('event' in moment) || moment.event.type !== 'ended') return undefined;
      const { name } = moment.event.where;
      if (name.startsWith('Record which')) for (let i = 0; i < 10; i += 1) cluster.write();
      return name.startsWith('Restore the snapshot') ? 'kill' : undefined;
    };
    const inputs = { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true };
    const killed = await runOn(cluster, 'restore-cluster', inputs, { allow, at });
    expect(cluster.healthyVoters).toHaveLength(0);
    expect(said(await killed.resume())).toBe('');
    expect(cluster.healthyVoters).toHaveLength(3);
  },
);

test('nodes that fetch the snapshot at the same time share no temporary file', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  cluster.write();
  const inputs = { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true };
  const { commands } = await runOn(cluster, 'restore-cluster', inputs, { allow });
  const parts = commands.filter(command => command.includes(' copy cut '));
  expect(parts.length).toBeGreaterThan(1);
  expect(new Set(parts).size).toBe(parts.length);
});
