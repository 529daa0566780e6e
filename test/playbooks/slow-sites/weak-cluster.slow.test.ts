// While the cluster is weak, a run does nothing slow twice.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { checkChanges } from '../../../src/playbook-tests/expectations.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { usualScenarios } from '../scenarios.ts';
import { staged } from '../staged.ts';

const REPLACE = { node: 'node003', replacement: 'node004' };
const count = (commands: readonly string[], text: string) => commands.filter(one => one.includes(text)).length;
const hasEnded = ({ event }, name: string) => event?.type === 'ended' && event.where.name.startsWith(name);

async function withDeadNode(options = {}) {
  const cluster = await memoryCluster({ voters: 3, ...options });
  cluster.machine('node003').powerOff();
  await cluster.pass(30);
  return cluster;
}

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  test('the plan of a migration hashes each member once', async () => {
    const cluster = await memoryCluster({ voters: 3, platform, site: platform === 'bcm' ? ['slow-cmsh'] : [] });
    const run = await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }, { check: true });
    expect([run.outcome, count(run.commands, 'hashkv')]).toEqual(['done', 3]);
  });

  test('the checks after the plan neither wait for the dead node again, nor compare the others', async () => {
    const { outcome, events, commands } = await runOn(
      await withDeadNode({ platform }),
      'replace-failed-member',
      REPLACE,
    );
    const timeOf = (wanted: string) => events.find(({ type }) => type === wanted).atMs;
    expect([outcome, count(commands, 'hashkv')]).toEqual(['done', 2 + 3]);
    // One login to a host that is off takes 3 s by the model's clock.
    expect(timeOf('changing') - timeOf('planned-changes')).toBeLessThan(3000);
  });
});

test.each([
  [590, 1],
  [610, 2],
])('if %i s pass after its first snapshot, a replacement takes %i snapshots in all', async (seconds, snapshots) => {
  const cluster = await withDeadNode();
  const at = moment => {
    if (hasEnded(moment, 'Add node004 as a learner')) cluster.clock.skip(seconds * 1000);
    // The guard comes a while after the decision to reuse the snapshot.
    if (hasEnded(moment, 'Take a snapshot before BCM')) cluster.clock.skip(30_000);
  };
  const { error, commands } = await runOn(cluster, 'replace-failed-member', REPLACE, { at });
  expect([error, count(commands, 'snapshot save')]).toEqual([undefined, snapshots]);
});

test("a user's test may expect the snapshot of a restored cluster after the API servers", async () => {
  const scenario = usualScenarios.find(({ playbook }) => playbook === 'restore-cluster');
  const { cluster, inputs } = await staged(scenario);
  const run = await runOn(cluster, 'restore-cluster', inputs, { allow: scenario.allow });
  const passes = (...changes: string[]) => checkChanges({ changes }, run).length === 0;
  expect(passes('Start the API server*', 'Take a first snapshot*')).toBe(true);
  expect(passes('Take a first snapshot*', 'Put the nodes*')).toBe(false);
});
