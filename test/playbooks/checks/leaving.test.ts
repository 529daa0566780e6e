// The steps that keep the quorum and the data while a member leaves, or while old data make way for a new member.
import { describe, expect, test } from 'vitest';
import { etcdServersOn } from '../../../src/memory-cluster/api-server.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { withKey } from '../../../src/memory-cluster/database.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { removeNode } from '../../support/changes-by-hand.ts';
import { copiesIn, copiesOfKey } from '../../support/whereabouts.ts';
import { said } from '../maintenance/watch.ts';
import { corrupt, delayBcm, healthyNodes, once, roleOf, untilLearner } from './faults.ts';
import { type StagedProcedure, stage } from './procedures.ts';

const snapshotsOf = (cluster: MemoryCluster) => copiesIn(cluster).filter(({ kind }) => kind === 'snapshot');

test('migrate-member keeps the old member if the new one holds other data', async () => {
  const { cluster, run } = await stage('migrate-member');
  const at = once(
    () => roleOf(cluster, 'node004') === 'voter',
    () => corrupt(cluster, 'node004'),
  );
  expect(said(await run({ at }))).toMatch(/differ/);
  expect(healthyNodes(cluster)).toContain('node003');
});

test('migrate-member keeps the old member if the new one would not start at the next boot', async () => {
  const { cluster, run } = await stage('migrate-member');
  const at = once(
    () => roleOf(cluster, 'node004') === 'voter',
    () => cluster.machine('node004').enabledUnits.clear(),
  );
  expect((await run({ at })).outcome).toBe('failed');
  expect(healthyNodes(cluster)).toContain('node003');
});

test('migrate-member tells the API server of the new member before the only one that it knows leaves', async () => {
  const { cluster, run } = await stage('migrate-member', { platform: 'bcm', bcm: '11', voters: 1 });
  const knownAtRemoval: string[] = [];
  const at = once(
    () => roleOf(cluster, 'node001') === 'none',
    () => knownAtRemoval.push(...etcdServersOn(cluster.machine('headnode'))),
  );
  expect((await run({ at, inputs: { from: 'node001', to: 'node002' } })).error).toBeUndefined();
  expect(knownAtRemoval).toContain('https://10.141.0.2:2379');
});

test('remove-member moves leadership away before it stops the leader', async () => {
  const { cluster, run } = await stage('remove-member');
  const votersAtHandOver: string[] = [];
  const at = once(
    () => leadingServer(cluster).host.name !== 'node001',
    () => votersAtHandOver.push(...healthyNodes(cluster)),
  );
  expect((await run({ at, inputs: { node: 'node001' } })).error).toBeUndefined();
  expect(votersAtHandOver).toContain('node001');
});

test('remove-member keeps the quorum of two voters, by removing the member before it stops', async () => {
  const { cluster, run } = await stage('remove-member', { voters: 2 });
  const counts = new Set<number>();
  cluster.etcd.onSettled = () => counts.add(cluster.healthyVoters.length);
  expect((await run({ inputs: { node: 'node002' } })).error).toBeUndefined();
  expect([...counts]).not.toContain(0);
  expect(healthyNodes(cluster)).toEqual(['node001']);
});

// A snapshot is usually taken of the first follower, whichever that is.
test.each(['node002', 'node003'])(
  'remove-member saves a snapshot, but not of the corrupt %s that leaves',
  async node => {
    const { cluster, run } = await stage('remove-member', { voters: 3 });
    corrupt(cluster, node);
    expect((await run({ inputs: { node } })).error).toBeUndefined();
    expect(snapshotsOf(cluster).map(({ database }) => database.flaw)).toEqual([undefined]);
  },
);

test('remove-member keeps the member and its data if BCM does not stop etcd', async () => {
  const { cluster, run } = await stage('remove-member', { platform: 'bcm' });
  delayBcm(cluster, 0);
  expect(said(await run({ inputs: { stop_timeout: 20 } }))).toMatch(/etcd on node004/);
  expect(healthyNodes(cluster)).toContain('node004');
});

// From a log that stays, etcd would start as the old member. The second folder only begins like the data directory.
test.each([
  ['on another disk', (): string => '/srv/wal'],
  ['beside the data directory', (dataDirectory: string): string => `${dataDirectory}-wal`],
])('remove-member also moves a write-ahead log aside that lies %s', async (_, placeOf) => {
  const { cluster, run } = await stage('remove-member');
  const machine = cluster.machine('node004');
  const { directory, wal } = machine.dataPaths;
  const place = placeOf(directory);
  machine.stop();
  machine.disk.makeDirectory('/srv');
  machine.disk.move(wal, place);
  setFlags(machine, { 'wal-dir': place });
  machine.start();
  await cluster.pass(10);
  expect((await run()).error).toBeUndefined();
  expect(machine.disk.names(place)).toEqual([]);
});

describe('old data on the node of a new member, with a key that the cluster lacks', () => {
  async function stageOldData(): Promise<StagedProcedure> {
    const staged = await stage('add-member', { platform: 'bcm', voters: 3 });
    const { cluster } = staged;
    const { log, database } = leadingServer(cluster).data;
    await removeNode(cluster, 'node003');
    const oldData = { log: { ...log, clusterId: 'abc' }, database: withKey(database, 'only-here', 'yes') };
    cluster.machine('node003').save(oldData);
    return staged;
  }

  test('are saved on shared storage, because BCM may delete what is moved aside', async () => {
    const { cluster, run } = await stageOldData();
    expect((await run({ at: untilLearner(cluster, 'node003') })).outcome).toBe('killed');
    cluster.machine('node003').disk.wipe();
    expect(copiesOfKey(cluster, 'only-here')).toHaveLength(1);
  });

  test('stay in place if BCM would delete the saved copy too', async () => {
    const { cluster, run } = await stageOldData();
    expect(said(await run({ inputs: { backup_dir: '/var/backups/etcd' } }))).toContain('--allow only-copy');
    expect(copiesOfKey(cluster, 'only-here')).toMatchObject([{ kind: 'member' }]);
  });
});
