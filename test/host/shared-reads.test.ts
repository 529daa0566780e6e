import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const overlay = settings => `cmsh_overlay: { overlays: [{ name: kube-default-etcd${settings} }] }`;

test('a task in check mode sees what the run has changed since the last one', async () => {
  const read = `{ ${overlay('')}, check_mode: true, register: seen }`;
  const check = '{ assert: { that: "check_mode or seen.overlays[0].priority == 505" } }';
  const tasks = [read, `{ ${overlay(', priority: 505')} }`, read, check].join(', ');
  const { error } = await runOn(await memoryCluster({ voters: 3 }), `- hosts: headnode\n  tasks: [${tasks}]\n`);
  expect(error).toBeUndefined();
});
