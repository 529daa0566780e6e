// No snapshot is left below a mount point at which nothing is mounted.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const NOT_MOUNTED = {
  message: expect.stringMatching(/\/cm\/shared is not mounted on node00\d/),
  hint: expect.stringContaining('-e backup_dir='),
};

async function unmountedOn(nodes, options = { voters: 3 }) {
  const cluster = await memoryCluster(options);
  for (const node of nodes) cluster.machine(node).disk.hasSharedStorage = false;
  return cluster;
}

const ownSnapshots = (cluster, node) =>
  cluster
    .machine(node)
    .disk.allFiles()
    .filter(({ path, entry }) => entry.kind === 'snapshot' && path.includes(`etcd-${node}-`));

test.each([1, 3])('`snapshot` fails and leaves no file on a node without the storage, with %i voters', async voters => {
  const cluster = await unmountedOn(['node001'], { voters });
  // If other voters have written theirs, the message has the cause and the remedy of each that has not.
  const { error } = await runOn(cluster, 'snapshot');
  expect(`${error.message}; ${error.hint}`).toMatch(/\/cm\/shared is not mounted on node001.*-e backup_dir=/);
  expect(ownSnapshots(cluster, 'node001')).toEqual([]);
  expect((await runOn(cluster, 'snapshot', {}, { check: true })).error).toMatchObject(NOT_MOUNTED);
  expect((await runOn(cluster, 'snapshot', { backup_dir: '/data/etcd' })).outcome).toBe('done');
});

test.each([
  ['rolling-restart', {}],
  ['remove-member', { node: 'node003' }],
  ['add-member', { node: 'node004', even: true }],
  ['set-options', { options: { 'snapshot-count': '5000' } }],
])('%s finds out before its first change that no voter has the storage', async (playbook, inputs) => {
  const { error, events } = await runOn(await unmountedOn(MEMBERS, { voters: 3, spare: 1 }), playbook, inputs);
  expect(error).toMatchObject(NOT_MOUNTED);
  expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
});

test('a playbook takes its snapshot on the one voter that has the storage', async () => {
  const cluster = await unmountedOn(['node002', 'node003']);
  expect((await runOn(cluster, 'rolling-restart')).error).toBeUndefined();
  expect(MEMBERS.map(node => ownSnapshots(cluster, node).length)).toEqual([1, 0, 0]);
});

test('a dead member is removed with another `backup_dir`', async () => {
  const cluster = await unmountedOn(MEMBERS);
  cluster.machine('node003').powerOff();
  const inputs = { node: 'node003', backup_dir: '/var/backups/etcd' };
  expect((await runOn(cluster, 'remove-member', inputs)).error).toBeUndefined();
});

test('a restore succeeds without the storage, and says that the new cluster has no snapshot', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  await runOn(cluster, 'snapshot', { backup_dir: '/root/saved' });
  const [{ path: snapshot }] = ownSnapshots(cluster, 'node001');
  cluster.machine('node001').disk.hasSharedStorage = false;
  const inputs = { snapshot, nodes: ['node001'], despite_quorum: true };
  const { error, events } = await runOn(cluster, 'restore-cluster', inputs, { allow: ['has-quorum', 'quorum-lost'] });
  expect(error).toBeUndefined();
  expect(JSON.stringify(events)).toContain('the new cluster has no snapshot yet, because /cm/shared is not mounted');
});
