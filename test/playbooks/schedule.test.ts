// Without a head node, the schedule of snapshots follows the members to their new hosts.
import { expect, test } from 'vitest';
import { saveSnapshot } from '../../src/memory-cluster/by-hand.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const UNIT = 'etcd-snapshot-etcd';
const FILES = [
  `/etc/systemd/system/${UNIT}.timer`,
  `/etc/systemd/system/${UNIT}.service`,
  `/usr/local/sbin/${UNIT}`,
  `/usr/local/sbin/${UNIT}.command`,
];

async function scheduledCluster(options: ClusterOptions) {
  const cluster = await memoryCluster(options);
  cluster.write();
  const run = await runOn(cluster, 'schedule-snapshots', { every: '12', keep: 7, backup_dir: '/srv/etcd' });
  expect(run.error).toBeUndefined();
  for (const { disk } of cluster.nodes.slice(0, options.voters))
    disk.writeText(`/usr/local/sbin/${UNIT}.command`, '/opt/offsite\n');
  return cluster;
}

function scheduleOn(cluster: MemoryCluster, node: string) {
  const { disk, pids } = cluster.machine(node);
  return { isActive: pids.has(`${UNIT}.timer`), files: FILES.map(path => disk.text(path)) };
}

test.each(['systemd', 'kubeadm'] as const)('on %s, the only member takes it along when it moves', async platform => {
  const cluster = await scheduledCluster({ voters: 1, platform });
  const run = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002', keep: 2 });
  expect(run.error).toBeUndefined();
  expect(scheduleOn(cluster, 'node002')).toEqual({ ...scheduleOn(cluster, 'node001'), isActive: true });
  expect(JSON.stringify(run.events)).toContain('make sure that /opt/offsite works on node002');
});

test('the new hosts of a restored cluster get it', async () => {
  const cluster = await scheduledCluster({ voters: 3, platform: 'systemd' });
  const inputs = { nodes: 'node001,node004,node005', lost: 'node002,node003', snapshot: saveSnapshot(cluster) };
  takeAway(cluster, 'node002', 'node003');
  expect((await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] })).error).toBeUndefined();
  expect(scheduleOn(cluster, 'node005')).toEqual({ ...scheduleOn(cluster, 'node001'), isActive: true });
});

test('an edited schedule is not passed on, and the run says so', async () => {
  const cluster = await scheduledCluster({ voters: 1, platform: 'systemd' });
  cluster.machine('node001').disk.writeText(`/usr/local/sbin/${UNIT}.command`, 'two\nlines\n');
  const run = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002' });
  expect(run.error).toBeUndefined();
  expect(scheduleOn(cluster, 'node002').isActive).toBe(false);
  expect(JSON.stringify(run.events)).toContain('node002 may take no scheduled snapshots');
});
