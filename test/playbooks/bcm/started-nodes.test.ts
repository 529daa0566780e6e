import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

test.each([
  ['is only read', '{ name: kube-default-etcd }'],
  ['is right already', '{ name: kube-default-etcd, nodes_present: [node001] }'],
  ['would change', '{ name: kube-default-etcd, priority: 501 }'],
])('cmsh_overlay rejects a mistyped node in `started` if the overlay %s', async (_, overlay) => {
  const cluster = await memoryCluster({ voters: 1 });
  const task = `cmsh_overlay: { overlays: [${overlay}], started: [node01] }`;
  const { error, events } = await runOn(cluster, `- hosts: headnode\n  tasks: [${task}]\n`);
  expect(error).toMatchObject({
    message: expect.stringContaining('BCM has no node node01'),
    hint: expect.stringContaining('node001'),
  });
  expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
});
