// The checks and waits around the copy of a stopped member (section 7 of the article).
import { expect, test } from 'vitest';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { idOf } from '../../../src/memory-cluster/etcd.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { copiesIn, servingClusters } from '../../support/whereabouts.ts';
import { said } from '../maintenance/watch.ts';
import { crash, delayBcm, isInVotersOverlay, isServing, once } from './faults.ts';
import { stage } from './procedures.ts';

const NODE = 'node003';
const THREE = ['node001', 'node002', NODE];

const hasStopped = (cluster: MemoryCluster) => (): boolean => cluster.machine(NODE).server === undefined;

const hasCopy = (cluster: MemoryCluster): boolean =>
  copiesIn(cluster).some(({ path }) => path.startsWith(`/cm/shared/etcd-backups/${NODE}/etcd/`));

/** Starts the stopped member until it has acknowledged a write that its copy lacks. */
function outrunCopy(cluster: MemoryCluster): void {
  const machine = cluster.machine(NODE);
  machine.start();
  cluster.write();
  machine.stop();
}

test('backup-member waits for a BCM that is slow to stop etcd, and then makes the copy', async () => {
  const { cluster, run } = await stage('backup-member');
  delayBcm(cluster, 40);
  expect((await run()).error).toBeUndefined();
  expect(hasCopy(cluster)).toBe(true);
});

test('the copy of the leader can be put back, because backup-member moves leadership away before the stop', async () => {
  const { cluster, run } = await stage('backup-member');
  expect((await run({ inputs: { node: 'node001' } })).error).toBeUndefined();
  emptyDisk(cluster, 'node001');
  const restored = await runOn(cluster, 'restore-member', { node: 'node001' }, { allow: ['voters-down'] });
  expect(restored.error).toBeUndefined();
});

test("backup-member fails if the data that it has copied are another member's", async () => {
  const { cluster, run } = await stage('backup-member');
  const at = once(hasStopped(cluster), () => cluster.machine(NODE).save(leadingServer(cluster).data));
  expect(said(await run({ at }))).toContain(idOf(leadingServer(cluster)));
});

test('restore-member neither overwrites nor starts a member that has run since its copy was made', async () => {
  const { cluster, run } = await stage('restore-member');
  outrunCopy(cluster);
  expect(said(await run())).toMatch(/its member ran after it was taken/);
  expect([...(cluster.machine(NODE).data?.database.keys.keys() ?? [])]).toContain(cluster.acknowledged.at(-1));
  expect(isInVotersOverlay(cluster, NODE)).toBe(false);
});

test('restore-member fails if the member crashes soon after its start', async () => {
  const { cluster, run } = await stage('restore-member');
  const at = once(
    () => isServing(cluster, NODE),
    () => cluster.clock.after(8000, () => crash(cluster, NODE)),
  );
  expect(said(await run({ at, inputs: { start_timeout: 90 } }))).toMatch(/no space left/);
});

test('replace-online-member by rsync adds the member anew if its copy has become stale', async () => {
  const { cluster, run } = await stage('replace-online-member');
  const oldId = cluster.machine(NODE).data?.log.memberId;
  const at = once(
    () => !cluster.machine(NODE).isOn,
    () => {
      const [, follower] = cluster.healthyVoters;
      cluster.etcd.moveLeader(leadingServer(cluster), idOf(follower));
    },
  );
  expect((await run({ at, inputs: { way: 'rsync' }, allow: ['voters-down'] })).error).toBeUndefined();
  expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: [] }]);
  expect(cluster.machine(NODE).data?.log.memberId).not.toBe(oldId);
});
