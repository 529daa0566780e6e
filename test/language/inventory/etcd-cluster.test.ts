import { expect, test } from 'vitest';
import { clustersOfRun } from '../../../src/language/inventory/etcd-cluster.ts';

const two = { etcd: ['a'], 'etcd_kube-default': ['a'], etcd_second: ['b'] };
const many = Array.from({ length: 10 }, (_, i) => `web${i}`);

test.each([
  ['the only cluster', { etcd: ['a'] }, { hosts: ['a'], isFromBcm: true }, ['kube-default', 'etcd']],
  [
    'a run on the head node',
    two,
    { hosts: ['head'], isFromBcm: true },
    ['kube-default', 'etcd_kube-default', 'etcd/second'],
  ],
  ['a run on the second', two, { hosts: ['b'], isFromBcm: true }, ['second', 'etcd_second', 'etcd/kube-default']],
  ['a run on both', two, { hosts: ['a', 'b'], isFromBcm: true }, ['kube-default', 'etcd_kube-default', 'etcd/second']],
  [
    'a named one',
    two,
    { hosts: ['a'], isFromBcm: true, named: 'second' },
    ['second', 'etcd_second', 'etcd/kube-default'],
  ],
  ['a file with two', two, { hosts: ['b'], isFromBcm: false }, ['kube-default', 'etcd', 'etcd/second']],
  ['a part of the cluster', { etcd: ['a', 'b'], etcd_new: ['b'] }, { hosts: ['b'] }, ['kube-default', 'etcd']],
  ['a large group', { etcd: ['a'], etcd_clients: many }, { hosts: many }, ['kube-default', 'etcd']],
])('the clusters of %s', (_, groups, run, expected) => {
  const { name, group, otherClusters } = clustersOfRun({ groups: new Map(Object.entries(groups)) }, run);
  expect([name, group, ...otherClusters.map(({ access }) => access.module)]).toEqual(expected);
});
