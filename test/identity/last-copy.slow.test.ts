// Retention and restores judge snapshots and data by their contents, so that the last copy of any data survives.

import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, type Database, withKey } from '../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { exclude } from '../playbooks/bcm/site.ts';
import { startEtcd } from '../support/cluster-events.ts';
import { databaseAt } from '../support/database-stubs.ts';
import { forgetCluster } from '../support/memory-cluster/record.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { copiesIn, destroyedWrites, servingClusters } from '../support/whereabouts.ts';

const THREE = ['node001', 'node002', 'node003'];
const STOP_OLD = ['quorum-lost', 'unseen'];

const ending = ({ outcome, error }: MemoryRun) => `${outcome}: ${error?.message ?? ''}`;
const warningsOf = ({ events }: MemoryRun) =>
  events.flatMap(event => (event.type === 'warning' ? [event.message] : [])).join('\n');
/** Under systemd, the member on node001 is called etcd1. */
const snapshotsOf = (cluster: MemoryCluster, node: string) =>
  copiesIn(cluster).filter(
    ({ kind, path }) => kind === 'snapshot' && new RegExp(`/etcd-(${node}|etcd${node.at(-1)})-`).test(path),
  );

function write(cluster: MemoryCluster, keys: number, node?: string): void {
  for (let i = 0; i < keys; i += 1) cluster.write(node);
}

async function snapshot(cluster: MemoryCluster, keep = 0): Promise<MemoryRun> {
  await cluster.pass(3600);
  const run = await runOn(cluster, 'snapshot', { keep });
  expect(ending(run)).toBe('done: ');
  return run;
}

/** Puts a snapshot beside the first one of node001, under a name of the same series. */
function addFile(cluster: MemoryCluster, stamp: string, database: Database): string {
  const [{ host, path } = expect.unreachable()] = snapshotsOf(cluster, 'node001');
  const added = path.replace(/\d{14}$/, stamp);
  cluster.machine(host).disk.write(added, { kind: 'snapshot', database });
  return added;
}

describe.each(['bcm', 'systemd', 'local'] as const)('retention on %s', platform => {
  async function clusterWithSnapshot(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    write(cluster, 5);
    await snapshot(cluster);
    return cluster;
  }

  test('`keep` bounds the snapshots of an unchanged cluster, also across compactions, and names what it deletes', async () => {
    const cluster = await clusterWithSnapshot();
    const [first] = snapshotsOf(cluster, 'node001');
    await snapshot(cluster, 2);
    write(cluster, 3);
    cluster.etcd.write(leadingServer(cluster), database => compacted(database, database.revision));
    expect(warningsOf(await snapshot(cluster, 2))).toContain(first?.path);
    expect(snapshotsOf(cluster, 'node001')).toHaveLength(2);
  });

  test.each([0, 20])(
    'after an empty start and %i writes, the snapshot with the data stays and is listed',
    async writes => {
      const cluster = await clusterWithSnapshot();
      const [good] = snapshotsOf(cluster, 'node001');
      for (const node of THREE) emptyDisk(cluster, node);
      startEtcd(cluster, ...THREE);
      write(cluster, writes);
      await snapshot(cluster, 1);
      const warnings = warningsOf(await snapshot(cluster, 1));
      expect(destroyedWrites(cluster)).toEqual([]);
      expect(snapshotsOf(cluster, 'node001')).toHaveLength(2);
      expect(warnings).toContain(`${good?.path} (20\u00a0kB): `);
      expect(warnings).toContain(`rm -r -- ${good?.path}`);
    },
  );

  test('a snapshot of another cluster with the same member names stays', async () => {
    const cluster = await clusterWithSnapshot();
    const foreign = addFile(cluster, '20200101000000', databaseAt(3, 'staging'));
    expect(warningsOf(await snapshot(cluster, 1))).toContain(`${foreign} (20\u00a0kB): it is of another history`);
    expect(snapshotsOf(cluster, 'node001')).toHaveLength(2);
  });

  test('the new snapshot stays although another has a later name', async () => {
    const cluster = await clusterWithSnapshot();
    addFile(cluster, '20990101000000', leadingServer(cluster).data.database);
    write(cluster, 1);
    await snapshot(cluster, 1);
    expect(snapshotsOf(cluster, 'node001').map(({ database }) => database.revision)).toEqual([
      leadingServer(cluster).data.database.revision,
    ]);
  });
});

test('data that were moved aside stay if later ones are of another history', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  const { disk } = cluster.machine('node004');
  const moveAside = async (database: Database) => {
    disk.makeDirectory('/srv/old/member/snap', 0o700);
    disk.write('/srv/old/member/snap/db', { kind: 'database', database });
    const playbook =
      '- hosts: node004\n  gather_facts: false\n  tasks:\n    - directory: { path: /srv/old, state: empty, keep: 1 }\n';
    return await runOn(cluster, playbook);
  };
  await moveAside(databaseAt(5));
  expect(warningsOf(await moveAside(databaseAt(9)))).toContain('deleted on node004: /srv/old.aside/');
  expect(warningsOf(await moveAside(databaseAt(20, 'after an empty start')))).toContain('it is of another history');
  const aside = copiesIn(cluster).filter(({ host }) => host === 'node004');
  expect(aside.map(({ database }) => database.revision)).toEqual([9, 20]);
});

describe.each(['bcm', 'systemd'] as const)('a restore on %s', platform => {
  /** node001 survives with ten keys. `file` has the first five. */
  async function withoutMajority() {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    write(cluster, 5);
    await snapshot(cluster);
    const [{ path: file } = expect.unreachable()] = snapshotsOf(cluster, 'node001');
    write(cluster, 5);
    const { database } = leadingServer(cluster).data;
    takeAway(cluster, 'node002', 'node003');
    await cluster.pass(60);
    const restore = (path: string, allow = STOP_OLD) =>
      runOn(cluster, 'restore-cluster', { nodes: 'node001', snapshot: path, lost: 'node002,node003' }, { allow });
    return { cluster, file, database, restore };
  }

  test('refuses a snapshot of another cluster with a higher revision, and shows both sides', async () => {
    const { cluster, restore } = await withoutMajority();
    const foreign = addFile(cluster, '20990101000000', databaseAt(50, 'staging'));
    expect(ending(await restore(foreign))).toMatch(
      /^failed: node001 holds data of another history than the snapshot: revision 11, .*The snapshot ends at revision 50, with the members node001 \(a1\).*--allow newer-data/,
    );
    expect(cluster.machine('node001').server).toBeDefined();
    expect(ending(await restore(foreign, [...STOP_OLD, 'newer-data']))).toBe('done: ');
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test('refuses a staging copy that has gone further', async () => {
    const { cluster, database, restore } = await withoutMajority();
    const staging = { ...withKey(database, 'experiment', 'x'), members: databaseAt(1).members ?? [] };
    expect(ending(await restore(addFile(cluster, '20990101000000', staging)))).toContain('another history');
  });

  test('refuses an old snapshot that was copied back, while the survivor waits for a quorum', async () => {
    const { cluster, file, restore } = await withoutMajority();
    cluster.machine('node001').stop();
    startEtcd(cluster, 'node001');
    await cluster.pass(60);
    const copied = addFile(
      cluster,
      '20990101000000',
      copiesIn(cluster).find(({ path }) => path === file)?.database ?? expect.unreachable(),
    );
    expect(ending(await restore(copied))).toContain('node001 holds newer data than the snapshot: revision 11');
    expect((await statusOn(cluster)).advice.command ?? '').not.toContain('restore-cluster');
  });

  test('needs no --allow for the keys that quorate itself has written since the snapshot', async () => {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    write(cluster, 5);
    await snapshot(cluster);
    const [{ path } = expect.unreachable()] = snapshotsOf(cluster, 'node001');
    expect(ending(await runOn(cluster, 'add-member', { node: 'node004', even: true }))).toBe('done: ');
    expect(leadingServer(cluster).data.database.keys.has('quorate/identity')).toBe(true);
    const inputs = { nodes: THREE.join(), snapshot: path, despite_quorum: true };
    expect(ending(await runOn(cluster, 'restore-cluster', inputs, { allow: STOP_OLD }))).toBe('done: ');
  });

  test('says that the snapshot of a stopped member may lack the last writes', async () => {
    const { cluster } = await withoutMajority();
    const save = () => runOn(cluster, 'snapshot-without-quorum', { node: 'node001' });
    expect(warningsOf(await save())).not.toContain('only in its log');
    cluster.machine('node001').stop();
    expect(warningsOf(await save())).toContain('only in its log');
  });

  test('is not suggested for the snapshot of a member without keys', async () => {
    const cluster = await memoryCluster({ voters: 1, platform, version: '3.5.16' });
    const save = async () =>
      JSON.stringify((await runOn(cluster, 'snapshot-without-quorum', { node: 'node001' })).events);
    expect(await save()).not.toContain('To restore the cluster from it');
    expect(await save()).toContain('holds no keys');
    cluster.write();
    await cluster.pass(60);
    expect(await save()).toContain('The cluster has a quorum');
    await cluster.platform.stop(cluster, cluster.machine('node001'));
    expect(await save()).toContain('To restore the cluster from it');
  });

  test('that is typed again retires a returning member, and leaves one alone that has joined the new cluster', async () => {
    const { cluster, database, restore } = await withoutMajority();
    // Otherwise BCM would empty the nodes as they boot.
    if (platform === 'bcm') await exclude(cluster, '/var/lib/etcd/*');
    const newest = addFile(cluster, '20990101000000', database);
    expect(ending(await restore(newest))).toBe('done: ');
    bringBack(cluster, 'node002');
    expect(ending(await restore(newest))).toBe('done: ');
    expect(ending(await runOn(cluster, 'add-member', { node: 'node002', even: true }))).toBe('done: ');
    bringBack(cluster, 'node003');
    expect(ending(await restore(newest))).toBe('done: ');
    expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node001', 'node002'], missing: [] }]);
    expect(copiesIn(cluster).filter(({ host, kind }) => host === 'node003' && kind === 'member')).toEqual([]);
  });
});

test('the record of a restore survives the loss of the first node', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  write(cluster, 5);
  await snapshot(cluster);
  const [{ path } = expect.unreachable()] = snapshotsOf(cluster, 'node002');
  const inputs = { nodes: THREE.join(), snapshot: path, despite_quorum: true };
  expect(ending(await runOn(cluster, 'restore-cluster', inputs, { allow: STOP_OLD }))).toBe('done: ');
  const seenByClients = leadingServer(cluster).data.database.revision;
  takeAway(cluster, 'node001');
  for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
  forgetCluster(cluster);
  const again = { nodes: 'node002', snapshot: path, lost: 'node001' };
  expect(ending(await runOn(cluster, 'restore-cluster', again, { allow: STOP_OLD }))).toBe('done: ');
  expect(leadingServer(cluster).data.database.revision).toBeGreaterThan(seenByClients + 1_000_000);
});
