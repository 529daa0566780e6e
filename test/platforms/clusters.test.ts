import { expect, test } from 'vitest';
import { bcmClusters } from '../../src/platforms/bcm/cluster.ts';
import { clustersOf } from '../../src/platforms/clusters.ts';
import { repeatedInputs } from '../../src/platforms/description.ts';
import { needsDetection } from '../../src/platforms/detect.ts';

const file = groups => ({ groups: new Map(Object.entries(groups)) });
const bcm = members => {
  const clusters = bcmClusters(Object.keys(members));
  return { ...file(Object.fromEntries(clusters.map(({ name, group }) => [group, members[name]]))), clusters };
};
const usual = bcm({ 'kube-default': ['a'], second: ['b'] });
const unusual = bcm({ admin: ['a'], user: ['b'] });
const many = Array.from({ length: 10 }, (_, i) => `web${i}`);

test.each([
  ['the only cluster', bcm({ runai: ['a'] }), {}, 'runai in etcd'],
  ['a run on the head node', usual, { hosts: ['head'] }, 'kube-default in etcd_kube-default; second'],
  ['a run on the second', usual, { hosts: ['b'] }, 'second in etcd_second; kube-default'],
  ['a run on both', usual, { hosts: ['a', 'b'] }, 'kube-default in etcd_kube-default; second'],
  ['a named one', usual, { hosts: ['a'], name: 'second' }, 'second in etcd_second; kube-default'],
  ['an empty name', usual, { name: '' }, 'kube-default in etcd_kube-default; second'],
  ['an unknown name', usual, { name: 'third' }, 'third in etcd_third; kube-default; second'],
  ['a default without members', bcm({ 'kube-default': [], b: ['b'] }), {}, 'kube-default in etcd_kube-default; b'],
  ['several without a default', unusual, { hosts: ['head'] }, ' in etcd; admin; user'],
  ['a run on one of those', unusual, { hosts: ['b'] }, 'user in etcd_user; admin'],
  ['a file with two', file({ etcd: ['a'], etcd_second: ['b'] }), { hosts: ['b'] }, 'kube-default in etcd; second'],
  ['a part of the cluster', file({ etcd: ['a', 'b'], etcd_new: ['b'] }), { hosts: ['b'] }, 'kube-default in etcd'],
  ['a large group', file({ etcd: ['a'], etcd_clients: many }), { hosts: many }, 'kube-default in etcd'],
])("clustersOf selects the run's cluster and lists the others for %s", (_, site, wanted, expected) => {
  const [own, ...others] = clustersOf(site, wanted);
  expect([`${own.name} in ${own.group}`, ...others.map(({ name }) => name)].join('; ')).toBe(expected);
});

test('commands name a cluster only if it is one of several, and not the default', () => {
  const inputs = site => site.clusters.map(cluster => repeatedInputs(cluster).inputs);
  expect(inputs(bcm({ runai: [] }))).toEqual(['']);
  expect(inputs(usual)).toEqual(['', ' -e etcd_cluster=second']);
});

test('the hosts are asked whether they are nodes of Kubernetes, unless the inventory lists them as such', () => {
  const cluster = { name: 'etcd', platform: 'kubeadm', group: 'etcd', access: {}, isDefault: true } as const;
  expect(needsDetection(cluster, group => (group === 'etcd' ? ['etcd1'] : ['cp1']))).toBe(true);
  expect(needsDetection(cluster, () => ['cp1'])).toBe(false);
  expect(needsDetection({ ...cluster, platform: 'external' }, group => [group])).toBe(false);
});
