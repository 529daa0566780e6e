// A member that is starting is waited for, within `start_timeout`, unless the user has set another limit.
import { describe, expect, test } from 'vitest';
import type { PlatformName } from '../../../src/core/cluster.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';

/** Returns three voters that need this long to start, of which `restarted` have just begun to do so. */
async function slowCluster(seconds: number, restarted: readonly string[], platform: PlatformName = 'bcm') {
  const cluster = await memoryCluster({ voters: 3, platform });
  await cluster.pass(60);
  cluster.slowDownStarts(seconds);
  for (const node of restarted) {
    cluster.machine(node).stop();
    cluster.machine(node).start();
  }
  await cluster.pass(2);
  return cluster;
}

const playOf = (tasks: string): string => `- hosts: node003\n  tasks: [${tasks}]\n`;
const MIGRATION = { from: 'node003', to: 'node004' };

describe.each(['bcm', 'systemd', 'kubeadm', 'local'] as const)('on %s', platform => {
  test('status says that a member is starting, until the limit has passed', async () => {
    const cluster = await slowCluster(1000, ['node002'], platform);
    const kinds = async () => (await statusOn(cluster)).causes.map(({ kind }) => kind);
    await cluster.pass(200);
    expect(await kinds()).toContain('etcd-starting');
    await cluster.pass(100);
    expect(await kinds()).not.toContain('etcd-starting');
  });

  test.each(['etcd_health: {}', 'wait_for_member: { name: node002 }'])(
    '%s waits for a member that starts slowly',
    async task => {
      const cluster = await slowCluster(100, ['node002'], platform);
      expect((await runOn(cluster, playOf(task))).error).toBeUndefined();
    },
  );
});

test('a timeout that the user has set is not extended for a starting member, even if it equals the default', async () => {
  const { error } = await runOn(await slowCluster(200, ['node002']), playOf('etcd_health: { timeout: 60 }'));
  expect(error?.message).toContain('etcd is still starting on node002');
});

test('a start that never ends fails the wait when its own limit has passed', async () => {
  const cluster = await slowCluster(5000, ['node002']);
  const beganMs = cluster.clock.now();
  const { error } = await runOn(cluster, playOf('etcd_health: {}'));
  expect(error?.message).toContain('etcd on node002 has not finished its start within 300 s');
  expect(cluster.clock.now() - beganMs).toBeLessThan(330_000);
});

test('a guard waits for the voter that a change needs', async () => {
  const cluster = await slowCluster(100, ['node002'], 'systemd');
  const { error } = await runOn(cluster, playOf('systemd_service: { name: etcd, state: restarted }'));
  expect(error).toBeUndefined();
  expect(cluster.healthyVoters).toHaveLength(3);
});

test('start_timeout lets a migration outlast longer starts, and its wait says that no voter serves', async () => {
  const cluster = await slowCluster(400, []);
  const { error, events } = await runOn(cluster, 'migrate-member', { ...MIGRATION, start_timeout: 600 });
  expect(error).toBeUndefined();
  expect(JSON.stringify(events)).toContain('no voter serves: etcd is still starting on node001, node002, node003');
});

test('the error names the voters if a migration exceeds start_timeout', async () => {
  const { error } = await runOn(await slowCluster(200, []), 'migrate-member', { ...MIGRATION, start_timeout: 100 });
  expect(error?.message).toMatch(
    /still starting on node001, node002, node003|node001, node002, node003 has not finished/,
  );
});

test('the plan estimates the pause from the duration of the last starts', async () => {
  const cluster = await slowCluster(40, ['node002']);
  await cluster.pass(60);
  const { events } = await runOn(cluster, 'migrate-member', MIGRATION);
  const plan = events.find(({ type }) => type === 'planned-changes');
  expect(JSON.stringify(plan)).toContain('writes pause (last start took 40 s)');
});
