// Each test aims at one condition of a guard or of retention, and fails if only that condition is removed.
import { posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { refusalsOf } from '../../src/core/guard.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, type Database, withKey, withoutKeys } from '../../src/memory-cluster/database.ts';
import type { Content } from '../../src/memory-cluster/disk.ts';
import { emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { applyRetention } from '../../src/modules/common/retention.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import {
  foundEmptyMajority,
  mountDisk,
  setLogin,
  startEtcd,
  startStrayCluster,
  unmountDisk,
} from '../support/cluster-events.ts';
import { databaseAt } from '../support/database-stubs.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

const THREE = ['node001', 'node002', 'node003'];

const onHosts = (hosts: string, task: string) => `- hosts: ${hosts}\n  gather_facts: false\n  tasks:\n    - ${task}\n`;
const service = (state: string) => `systemd_service: { name: etcd, state: ${state}, no_block: true }`;

/** The names of the risks for which the planned changes are refused. */
function refusals({ events }: MemoryRun): readonly string[] {
  const verdicts = events
    .flatMap(event => (event.type === 'planned-changes' ? event.steps : []))
    .map(one => one.verdict);
  return [...new Set(verdicts.flatMap(refusalsOf).map(({ name }) => name))];
}

async function seenCluster(): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  for (let i = 0; i < 5; i += 1) cluster.write();
  await cluster.pass(60);
  await statusOn(cluster);
  await cluster.pass(60);
  return cluster;
}

describe('`keep` spares a directory that was moved aside', () => {
  /** Moves a directory with this file aside, and then one with `later`. Returns true if the first is still there. */
  async function survives(path: string, content: Content, later: Database | string): Promise<boolean> {
    const cluster = await memoryCluster({ voters: 1, platform: 'systemd' });
    const { disk } = cluster.machine('node004');
    const moveAside = async (file: string, held: Content) => {
      disk.makeDirectory(posix.dirname(`/srv/old/${file}`), 0o700);
      disk.write(`/srv/old/${file}`, held);
      const run = await runOn(cluster, onHosts('node004', 'directory: { path: /srv/old, state: empty, keep: 1 }'));
      expect(run.outcome).toBe('done');
    };
    await moveAside(path, content);
    const newer: Content =
      typeof later === 'string' ? { kind: 'text', text: later } : { kind: 'database', database: later };
    await moveAside('member/snap/db', newer);
    return disk.names('/srv/old.aside').length === 2;
  }
  const old: Content = { kind: 'database', database: databaseAt(5) };

  test('only if it may hold data that the newer one lacks', async () => {
    expect(await survives('member/snap/db', old, databaseAt(9))).toBe(false);
    expect(await survives('member', { kind: 'directory' }, databaseAt(9))).toBe(false);
  });

  test('if its database cannot be read', async () => {
    expect(await survives('member/snap/db', { kind: 'text', text: 'damaged' }, databaseAt(9))).toBe(true);
  });

  test('if its database lies one folder too deep', async () => {
    expect(await survives('restored.etcd/member/snap/db', old, databaseAt(9))).toBe(true);
  });

  test('if the database of the newer one cannot be read', async () => {
    expect(await survives('member/snap/db', old, 'damaged')).toBe(true);
  });

  test.each(['etcd/member/snap/db', 'member/wal/0.wal'])('if it has only the file %s', async path => {
    expect(await survives(path, old, databaseAt(9))).toBe(true);
  });

  test('if no change is left that proves the newer one to continue it', async () => {
    const replaced = withKey(
      withoutKeys(databaseAt(5), () => true),
      'later',
      'x',
    );
    expect(await survives('member/snap/db', old, compacted(replaced, replaced.revision))).toBe(true);
  });
});

test('without `keep`, retention does not even read', async () => {
  const host = new Proxy({}, { get: () => expect.fail('the host was used') });
  const series = { keep: 0, fresh: '/backup/etcd-20260401083000', prefix: 'etcd-', holds: 'snapshots' };
  expect(await applyRetention(host, series)).toEqual({ deleted: [], kept: [] });
});

test('the start of a member is not refused for its settings while its host is off', async () => {
  const cluster = await seenCluster();
  takeAway(cluster, 'node003');
  const playbook = onHosts('headnode', 'command: ssh node003 systemctl start etcd');
  expect(refusals(await runOn(cluster, playbook, {}, { check: true }))).toEqual([]);
});

test.each([
  ['still serves it at the end', false, 'wrong-cluster'],
  ['runs its member again by then', true, undefined],
])('a run fails for a stray cluster only if it remains: here its host %s', async (_, isRepaired, code) => {
  const cluster = await seenCluster();
  unmountDisk(cluster, 'node003');
  startStrayCluster(cluster, 'node003');
  await cluster.pass(10);
  const at: AtMoment = moment => {
    if (!isRepaired || !('event' in moment) || moment.event.type !== 'ended') return undefined;
    cluster.machine('node003').stop();
    mountDisk(cluster, 'node003');
    startEtcd(cluster, 'node003');
    return undefined;
  };
  const run = await runOn(cluster, onHosts('headnode', 'etcd_snapshot: {}'), {}, { at });
  expect(run.error?.code).toBe(code);
});

test('a restore is refused while nodes that were declared lost serve clients', async () => {
  const cluster = await seenCluster();
  const snapshot = saveSnapshot(cluster);
  cluster.machine('node001').stop();
  await cluster.pass(10);
  const restore = `etcd_restore: { snapshot: ${snapshot}, name: etcd1, members: ["etcd1=https://10.141.0.1:2380"], token: new, dest: /var/lib/etcd, lost: [node002, node003], via: [node001] }`;
  expect(refusals(await runOn(cluster, onHosts('node001', restore)))).toEqual(['has-quorum']);
});

test('a member of a cluster that was bootstrapped again is not started beside the only copy', async () => {
  const cluster = await seenCluster();
  await foundEmptyMajority(cluster, 'node001', 'overwritten');
  await statusOn(cluster);
  for (const node of ['node002', 'node003']) cluster.machine(node).stop();
  expect(refusals(await runOn(cluster, onHosts('node002', service('started'))))).toEqual(['only-copy']);
});

test('a cluster that was seen before is not bootstrapped again, although all disks are empty', async () => {
  const cluster = await seenCluster();
  for (const node of THREE) emptyDisk(cluster, node);
  expect(refusals(await runOn(cluster, onHosts('node001', service('started'))))).toEqual(['new-cluster']);
});

describe('if a read of the guard fails', () => {
  test('the data on a host are not moved aside if it is unknown whose they are', async () => {
    const cluster = await seenCluster();
    const playbook = onHosts('headnode', 'command: ssh node004 rm -rf /var/lib/etcd/member');
    expect(refusals(await runOn(cluster, playbook, {}, { check: true }))).toEqual([]);
    setLogin(cluster, 'node004', 'unprivileged');
    cluster.machine('node004').disk.makeDirectory('/var/lib/etcd', 0o700);
    expect(refusals(await runOn(cluster, playbook, {}, { check: true }))).toEqual(['unseen']);
    takeAway(cluster, 'node004');
    expect(refusals(await runOn(cluster, playbook, {}, { check: true }))).toEqual([]);
  });

  test('a member whose data cannot be read is not started into a cluster that was bootstrapped again', async () => {
    const cluster = await seenCluster();
    cluster.machine('node001').stop();
    await cluster.pass(10);
    for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
    startEtcd(cluster, 'node002', 'node003');
    await cluster.pass(10);
    setLogin(cluster, 'node001', 'unprivileged');
    expect(refusals(await runOn(cluster, onHosts('node001', service('started'))))).toContain('only-copy');
  });
});

test('the copy of a lock that `etcdctl make-mirror` has made does not lock the mirror', async () => {
  const restartWithLockOf = async (clusterId: (own: string) => string) => {
    const cluster = await seenCluster();
    const server = leadingServer(cluster);
    const holder = {
      run: 'other',
      who: 'root on source',
      sinceMs: cluster.clock.now(),
      process: 'p',
      cluster: clusterId(server.data.log.clusterId),
    };
    cluster.etcd.write(server, old => withKey(old, 'quorate/lock', JSON.stringify(holder)));
    const status = await statusOn(cluster);
    return [
      (await runOn(cluster, onHosts('node002', service('restarted')))).outcome,
      status.lock,
      status.causes.some(({ kind }) => kind.includes('lock')),
    ];
  };
  expect(await restartWithLockOf(() => 'abc123')).toEqual(['done', undefined, false]);
  expect(await restartWithLockOf(own => own)).toEqual(['locked', undefined, true]);
});
