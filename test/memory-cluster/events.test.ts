// How the model behaves in the events that put the identity of the data in doubt.
import { describe, expect, test } from 'vitest';
import { readDatabase } from '../../src/etcd/model/database/database.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { bytesOf } from '../../src/memory-cluster/commands/bytes.ts';
import { connect, execute } from '../../src/memory-cluster/connection.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { setFlags } from '../../src/memory-cluster/platforms/installed.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import {
  foundEmptyMajority,
  lengthenHistory,
  mountDisk,
  renameMembers,
  setLogin,
  startDebianEtcd,
  startEtcd,
  startStrayCluster,
  unmountDisk,
} from '../support/cluster-events.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { copiesOfKey, destroyedWrites, servingClusters } from '../support/whereabouts.ts';

const KEY = '/registry/0';
const THREE = ['node001', 'node002', 'node003'];

async function clusterWithKey(options: Partial<ClusterOptions> = {}): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', ...options });
  cluster.write();
  return cluster;
}

const idsOf = (cluster: MemoryCluster): readonly string[] => {
  const { clusterId, members } = leadingServer(cluster).data.log;
  return [clusterId, ...members.map(({ id }) => id)];
};
const placesOfKey = (cluster: MemoryCluster): readonly string[] =>
  copiesOfKey(cluster, KEY).map(({ host, kind }) => `${host} ${kind}`);

async function etcdctl(cluster: MemoryCluster, node: string, words: string, input = ''): Promise<string> {
  const { stdout, stderr } = await execute(cluster, cluster.machine(node), {
    argv: ['etcdctl', ...words.split(' ')],
    input,
  });
  return stdout + stderr;
}

describe.each(['bcm', 'systemd', 'local', 'external'] as const)('the in-memory cluster on %s', platform => {
  test('a member that starts without its data fails while a peer remembers it', async () => {
    const cluster = await clusterWithKey({ platform });
    emptyDisk(cluster, 'node003');
    expect(startEtcd(cluster, 'node003')).toEqual(['fails']);
    expect(cluster.machine('node003').etcdFailure).toContain('has already been bootstrapped');
  });

  test('a majority that has lost its data founds a cluster with the same IDs, and its longer log overwrites the intact member', async () => {
    const cluster = await clusterWithKey({ platform });
    const ids = idsOf(cluster);
    await foundEmptyMajority(cluster, 'node001', 'overwritten');
    expect([idsOf(cluster), placesOfKey(cluster)]).toEqual([ids, ['node001 member']]);
    bringBack(cluster, 'node001');
    await cluster.pass(60);
    expect(destroyedWrites(cluster)).toEqual([KEY]);
    expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: [KEY] }]);
  });
});

test('an intact member with the longer log follows a majority that has lost its data, and still serves its old data', async () => {
  const cluster = await clusterWithKey({ tls: false });
  await foundEmptyMajority(cluster, 'node001', 'serves-old-data');
  bringBack(cluster, 'node001');
  const read = (node: string): Promise<string> => etcdctl(cluster, node, 'get /registry/ --prefix --keys-only');
  expect([cluster.write('node002'), cluster.write('node001')]).toEqual([true, false]);
  expect([await read('node001'), await read('node002')]).toEqual([`${KEY}\n\n`, '/registry/1\n\n/registry/2\n\n']);
  lengthenHistory(cluster, 'node002', 200_000);
  cluster.write('node002');
  expect(await read('node001')).toBe(`${KEY}\n\n/registry/3\n\n`);
});

test("a member that has lost its data and has no leader yet receives the intact member's data", async () => {
  const cluster = await clusterWithKey();
  takeAway(cluster, ...THREE);
  emptyDisk(cluster, 'node002');
  bringBack(cluster, 'node002', 'node001');
  expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node001', 'node002'], missing: [] }]);
});

test('an empty member with the state `existing` needs a peer, and a leader that has not heard from it', async () => {
  const cluster = await clusterWithKey();
  setFlags(cluster.machine('node003'), { 'initial-cluster-state': 'existing' });
  takeAway(cluster, 'node001', 'node002');
  emptyDisk(cluster, 'node003');
  expect(startEtcd(cluster, 'node003')).toEqual(['fails']);
  bringBack(cluster, 'node001', 'node002');
  await cluster.pass(5);
  expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: [] }]);
});

test('a member that names only itself founds a second cluster if it starts empty and alone', async () => {
  const cluster = await clusterWithKey({ voters: 1 });
  const onlyItself = cluster.machine('node001').etcdFlags.get('initial-cluster') ?? '';
  await runOn(cluster, 'extend-to-three', { nodes: THREE });
  cluster.machine('node001').setCut(true);
  emptyDisk(cluster, 'node001');
  expect(startEtcd(cluster, 'node001')).toEqual(['fails']);
  setFlags(cluster.machine('node001'), { 'initial-cluster': onlyItself, 'initial-cluster-state': 'new' });
  expect(startEtcd(cluster, 'node001')).toEqual(['serves']);
  const [alone, others] = servingClusters(cluster);
  expect(alone).toEqual({ clusterId: others?.clusterId, nodes: ['node001'], missing: [KEY] });
});

test('unmounted disks keep their data, and hide the empty cluster when they are mounted again', async () => {
  const cluster = await clusterWithKey();
  for (const node of THREE) unmountDisk(cluster, node);
  startEtcd(cluster, ...THREE);
  cluster.write();
  expect(placesOfKey(cluster)).toEqual(THREE.map(node => `${node} hidden`));
  for (const node of THREE) mountDisk(cluster, node);
  startEtcd(cluster, ...THREE);
  expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: ['/registry/1'] }]);
  expect(destroyedWrites(cluster)).toEqual([]);
});

test("Debian's etcd has the well-known IDs, and answers only on its own host", async () => {
  const cluster = await clusterWithKey({ tls: false });
  for (const node of ['node004', 'node005']) startDebianEtcd(cluster, node);
  expect(servingClusters(cluster).slice(1)).toMatchObject([
    { clusterId: 'cdf818194e3a8c32', nodes: ['node004'] },
    { clusterId: 'cdf818194e3a8c32', nodes: ['node005'] },
  ]);
  expect(await etcdctl(cluster, 'node004', 'endpoint health')).toContain('"health":true');
  expect(await etcdctl(cluster, 'node001', '--endpoints=http://10.141.0.4:2379 get x')).toContain('deadline exceeded');
});

test('a stray cluster with the certificates of the site answers other hosts', async () => {
  const cluster = await clusterWithKey();
  startStrayCluster(cluster, 'node004');
  expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE }, { nodes: ['node004'], missing: [KEY] }]);
  expect(await etcdctl(cluster, 'node001', '--endpoints=https://10.141.0.4:2379 endpoint health')).toContain('true');
});

test.each(['environment', 'flags', 'file'] as const)(
  'renameMembers gives members the names of other hosts, with settings from %s',
  async settings => {
    const cluster = await clusterWithKey({ settings });
    renameMembers(cluster, { node001: 'node002', node002: 'node003', node003: 'node001' });
    const { members } = leadingServer(cluster).data.log;
    expect(members.map(({ name, peerUrls }) => `${name} ${peerUrls}`).sort()).toEqual([
      'node001 https://10.141.0.3:2380',
      'node002 https://10.141.0.1:2380',
      'node003 https://10.141.0.2:2380',
    ]);
  },
);

test('old members that return after a restore serve as a second cluster', async () => {
  const cluster = await clusterWithKey();
  const inputs = { nodes: ['node001'], lost: ['node002', 'node003'], snapshot: saveSnapshot(cluster) };
  takeAway(cluster, 'node002', 'node003');
  await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] });
  bringBack(cluster, 'node002', 'node003');
  cluster.write('node002');
  expect(servingClusters(cluster)).toMatchObject([
    { nodes: ['node001'], missing: ['/registry/1'] },
    { nodes: ['node002', 'node003'], missing: [] },
  ]);
});

test('a host hangs, refuses the login or withholds its files, while its member stays healthy', async () => {
  const cluster = await clusterWithKey();
  setLogin(cluster, 'node001', 'hangs');
  setLogin(cluster, 'node002', 'refused');
  setLogin(cluster, 'node003', 'unprivileged');
  const job = { argv: ['ls', '/var/lib/etcd'], timeoutMs: 5000 };
  await expect(execute(cluster, cluster.machine('node001'), job)).rejects.toMatchObject({ code: 'timed-out' });
  await expect(connect(cluster, 'node002')).rejects.toMatchObject({ code: 'unreachable' });
  expect((await execute(cluster, cluster.machine('node003'), job)).stderr).toContain('Permission denied');
  expect(cluster.healthyVoters).toHaveLength(3);
});

test('a transaction puts a key only once, and a snapshot has its revision where quorate reads it', async () => {
  const cluster = await clusterWithKey({ tls: false });
  const putOnce = (value: string): Promise<string> =>
    etcdctl(cluster, 'node001', 'txn --write-out=json', `create("id") = "0"\n\nput id "${value}"\n\nget id\n\n`);
  expect(await putOnce('first')).toContain('"succeeded":true');
  expect(await putOnce('second')).toContain(Buffer.from('first').toString('base64'));
  const bytes = bytesOf(cluster.machine('node001').disk.get(saveSnapshot(cluster)));
  const summary = await readDatabase(async (position, length) => bytes.subarray(position, position + length));
  expect(summary).toMatchObject({ revision: 3, memberIds: idsOf(cluster).slice(1).sort() });
});
