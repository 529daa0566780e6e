// The checks with which the article's procedures begin. Each test has the fault that one of them is there for.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { changesIn } from '../../../src/stage/changes.ts';
import { stopForGood } from '../../support/changes-by-hand.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { keepElecting } from './faults.ts';
import { type ProcedureName, stage } from './procedures.ts';

function expectNoChange({ error, events }: MemoryRun, reason: RegExp): void {
  expect(changesIn(events)).toEqual([]);
  expect(error?.message).toMatch(reason);
}

const NEED_HEALTHY_VOTERS: readonly ProcedureName[] = [
  'extend-to-three',
  'add-member',
  'migrate-member',
  'replace-online-member',
  'backup-member',
];

test.each(NEED_HEALTHY_VOTERS.filter(name => name !== 'backup-member'))(
  '%s adds no member with etcd 3.4.3',
  async name => {
    const { run } = await stage(name, { version: '3.4.3' });
    expectNoChange(await run(), /before 3\.4\.4/);
  },
);

test.each(NEED_HEALTHY_VOTERS)('%s changes nothing while the voters keep electing a new leader', async name => {
  const { cluster, run } = await stage(name);
  keepElecting(cluster);
  expectNoChange(await run(), /keep electing/);
});

test.each([
  ['extend-to-three', 'node003'],
  ['add-member', 'node003'],
  ['migrate-member', 'node004'],
  ['replace-failed-member', 'node004'],
] as const)('%s changes nothing if the new member has no room on %s', async (name, node) => {
  const { cluster, run } = await stage(name);
  cluster.machine(node).disk.freeMb = 0;
  expectNoChange(await run(), /has 0 MB free/);
});

test('replace-failed-member keeps a member that has its data and only needs to be started', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  await stopForGood(cluster, 'node003');
  expectNoChange(await runOn(cluster, 'replace-failed-member', { node: 'node003' }), /its data are intact/);
});

test('extend-to-three does not stop another cluster with keys of its own on the new nodes', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  for (let i = 0; i < 20; i += 1) cluster.write();
  await cluster.cmsh('configurationoverlay; use kube-default-etcd; append nodes node002 node003; commit');
  await cluster.pass(90);
  cluster.write('node002');
  const run = await runOn(cluster, 'extend-to-three', { nodes: ['node001', 'node002', 'node003'] });
  expectNoChange(run, /runs as another cluster/);
});

test('backup-member does not stop the only voter, even if the loss of the quorum is allowed', async () => {
  const { run } = await stage('backup-member', { voters: 1 });
  expectNoChange(await run({ inputs: { node: 'node001' }, allow: ['quorum-lost'] }), /only voter/);
});

test('snapshot fails without a quorum, because the last voter may lack acknowledged writes', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  takeAway(cluster, 'node002', 'node003');
  expectNoChange(await runOn(cluster, 'snapshot'), /quorum/);
});
