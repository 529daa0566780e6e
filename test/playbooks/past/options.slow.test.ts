// Where each node has its own settings, a node that was set up by hand or long ago may lack the members' limits.

import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { addLearner, addVoter, removeNode } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';

const QUOTA = '4294967296';
const OLD_QUOTA = '1073741824';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const node = 'node003';

const quotasOf = ({ healthyVoters, nodes }: MemoryCluster) =>
  nodes
    .filter(({ server }) => server && healthyVoters.includes(server))
    .map(one => one.etcdFlags.get('quota-backend-bytes'));

async function restartWithOldQuota(cluster: MemoryCluster): Promise<void> {
  const machine = cluster.machine(node);
  const manifest = machine.disk.text(MANIFEST);
  if (manifest) machine.disk.writeText(MANIFEST, manifest.replace(QUOTA, OLD_QUOTA));
  else setFlags(machine, { 'quota-backend-bytes': OLD_QUOTA });
  machine.powerOff();
  machine.powerOn();
  await cluster.pass(60);
  expect(machine.etcdFlags.get('quota-backend-bytes')).toBe(OLD_QUOTA);
}

describe.each(['systemd', 'kubeadm'] as const)('under %s, a node that has missed a change of the quota', platform => {
  const raiseQuota = (cluster: MemoryCluster) =>
    runOn(cluster, 'set-options', { options: `{"quota-backend-bytes":"${QUOTA}"}` }, { allow: ['quorum-lost'] });

  async function withFormerMember(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ platform, voters: 3 });
    await removeNode(cluster, node);
    const run = await raiseQuota(cluster);
    expect(run.outcome, said(run)).toBe('done');
    return cluster;
  }

  test.each([
    ['free', []],
    ['a learner', [addLearner, restartWithOldQuota]],
  ])("gets the members' quota if it is %s", async (_, byHand) => {
    const cluster = await withFormerMember();
    for (const step of byHand) await step(cluster, node);
    const run = await runOn(cluster, 'add-member', { node });
    expect(run.outcome, said(run)).toBe('done');
    expect(quotasOf(cluster)).toEqual([QUOTA, QUOTA, QUOTA]);
  });

  test('makes add-member fail, even as a voter, until its quota is corrected', async () => {
    const cluster = await withFormerMember();
    await addVoter(cluster, node);
    await restartWithOldQuota(cluster);
    const refused = await runOn(cluster, 'add-member', { node });
    expect(refused.outcome).toBe('failed');
    expect(said(refused)).toMatch(new RegExp(`quorate run set-options -e .*"quota-backend-bytes":"${QUOTA}"`));
    await raiseQuota(cluster);
    expect((await runOn(cluster, 'add-member', { node })).outcome).toBe('done');
    expect(quotasOf(cluster)).toEqual([QUOTA, QUOTA, QUOTA]);
  });
});
