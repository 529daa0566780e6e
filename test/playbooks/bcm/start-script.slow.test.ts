// The unit runs a script that reads etcd's settings, so a stopped member shows none of them.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { said } from '../maintenance/watch.ts';

const newCluster = () => memoryCluster({ voters: 3, bcm: '11', site: ['start-script'] });

test.each([
  ['rolling-restart', {}],
  ['rolling-restart', { reboot: true }],
])('%s succeeds with %o', async (playbook, inputs) => {
  const cluster = await newCluster();
  expect(said(await runOn(cluster, playbook, inputs))).toBe('');
  expect(cluster.healthyVoters).toHaveLength(3);
});

test('a member that has lost its role is diagnosed and started as with any other unit', async () => {
  const cluster = await newCluster();
  const usual = await memoryCluster({ voters: 3, bcm: '11' });
  const outcomes = [];
  for (const one of [cluster, usual]) {
    await one.cmsh('configurationoverlay; use kube-default-etcd; removefrom nodes node003; commit');
    await one.pass(60);
    const kinds = (await statusOn(one)).causes.map(({ kind }) => kind);
    outcomes.push([kinds, said(await runOn(one, 'start-member', { node: 'node003' }, { allow: ['voters-down'] }))]);
  }
  expect(outcomes[0]).toEqual(outcomes[1]);
  expect(cluster.healthyVoters).toHaveLength(3);
});

test.each([
  ['its data', false, ''],
  ['an empty disk', true, expect.stringContaining('replace-failed-member')],
])('start-member tells a node that is back from a repair with %s', async (_, isEmpty, outcome) => {
  const cluster = await newCluster();
  expect(said(await runOn(cluster, 'shut-down-member', { node: 'node003' }))).toBe('');
  if (isEmpty) emptyDisk(cluster, 'node003');
  expect(said(await runOn(cluster, 'start-member', { node: 'node003' }))).toEqual(outcome);
});
