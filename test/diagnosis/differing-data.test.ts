import { expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { faults } from '../faults/on-any-stage.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';

test('no playbook adds a member while the data of the voters differ', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const strike = (fault: string, node: string) => faults[fault]?.strike(stageOn(cluster), node);
  const { members } = leadingServer(cluster).data.log;
  const isRefused = async (playbook: string, inputs: Record<string, string>): Promise<void> => {
    const { error } = await runOn(cluster, playbook, inputs);
    expect(error?.message, playbook).toMatch(/^the data of node001, node002.* differ, and a new member could copy/);
    expect(leadingServer(cluster).data.log.members).toEqual(members);
  };
  await strike('with a spoilt value', 'node001');
  await isRefused('add-member', { node: 'node004', even: 'true' });
  await isRefused('extend-to-three', { nodes: 'node001,node002,node003,node004,node005' });
  await isRefused('migrate-member', { from: 'node003', to: 'node004' });
  await strike('with a new disk', 'node003');
  await cluster.pass(30);
  await isRefused('replace-failed-member', { node: 'node003' });
});

test('a member is not added while the data cannot be compared, but one can be removed', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  Object.assign(cluster.machine('node003').server ?? {}, { givesNoHash: true });
  const { error } = await runOn(cluster, 'add-member', { node: 'node004', even: 'true' });
  expect(error?.message).toMatch(/^the data of the voters cannot be compared: node003/);
  expect(leadingServer(cluster).data.log.members).toHaveLength(3);
  expect((await runOn(cluster, 'remove-member', { node: 'node003' })).error).toBeUndefined();
});

test.each(['bcm', 'systemd', 'kubeadm'])(
  'status reports different data for a voter that has missed both writes and a compaction, on %s',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const stage = stageOn(cluster);
    const { server } = cluster.machine('node003');
    const { database } = server.data;
    cluster.write();
    cluster.etcd.write(leadingServer(cluster), old => ({ ...old, compactedAt: old.revision }));
    // Replication in the model copies the whole database, which would repair the voter.
    const stale = { ...server.data, database };
    Object.defineProperty(server, 'data', { get: () => stale, set: () => undefined });
    expect((await stage.status()).causes[0]).toMatchObject({
      kind: 'data-differ',
      text: expect.stringContaining('node003'),
    });
  },
);
