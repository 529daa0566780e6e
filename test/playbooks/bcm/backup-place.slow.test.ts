// Under BCM, a boot deletes the snapshots in a folder that is neither shared nor in the exclude lists.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';

const LOCAL = { backup_dir: '/srv/etcd' };

const nodesWithFolder = ({ machines }: MemoryCluster) =>
  machines.filter(({ disk }) => disk.find(LOCAL.backup_dir)).map(({ name }) => name);

const warningsOf = ({ events }: MemoryRun): string =>
  JSON.stringify(events.filter(({ type }) => type === 'warning' || type === 'planned-changes'));

test.each(['snapshot', 'schedule-snapshots'])('%s refuses such a folder before it writes', async playbook => {
  const cluster = await memoryCluster({ voters: 3 });
  const { error } = await runOn(cluster, playbook, LOCAL);
  expect(error).toMatchObject({ code: 'guard-refused', message: expect.stringContaining('(backup-not-kept)') });
  expect(error.hint).toContain('backup_dir=/cm/shared/backup/etcd');
  expect(error.hint).toContain('"- /srv/etcd/*" to excludelistsyncinstall and excludelistupdate');
  expect(nodesWithFolder(cluster)).toEqual([]);
});

test('snapshot writes there with --allow backup-not-kept, and warns', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await runOn(cluster, 'snapshot', LOCAL, { allow: ['backup-not-kept'] });
  expect(run.outcome).toBe('done');
  expect(warningsOf(run)).toContain('may delete the snapshots in /srv/etcd');
  expect(nodesWithFolder(cluster)).toEqual(['node001', 'node002', 'node003']);
});

test.each([
  ['an excluded folder', 'bcm', '/data/etcd'],
  ['shared storage', 'bcm', '/cm/shared/etcd'],
  ['any folder without BCM', 'systemd', '/srv/etcd'],
  ['any folder without BCM', 'kubeadm', '/srv/etcd'],
] as const)('snapshot takes %s without a warning (%s)', async (_, platform, backup_dir) => {
  const run = await runOn(await memoryCluster({ platform, voters: 3 }), 'snapshot', { backup_dir });
  expect([run.outcome, warningsOf(run)]).toEqual(['done', '[]']);
});

test('a rescue without a quorum only warns', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.write();
  takeAway(cluster, 'node002', 'node003');
  await cluster.pass(60);
  const run = await runOn(cluster, 'snapshot-without-quorum', { ...LOCAL, node: 'node001' });
  expect(run.outcome).toBe('done');
  expect(warningsOf(run)).toContain('may delete the snapshots in /srv/etcd on node001');
});

test('the snapshot before a change only warns', async () => {
  const run = await runOn(await memoryCluster({ voters: 3 }), 'remove-member', { ...LOCAL, node: 'node003' });
  expect(run.outcome).toBe('done');
  expect(warningsOf(run)).toContain('may delete /srv/etcd/');
});
