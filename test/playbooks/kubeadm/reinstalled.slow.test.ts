// The only control-plane node was reinstalled, and this machine has no record of the cluster.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';

const WAY_BACK = /If you have no off-site copy.*kubeadm init.*from an off-site copy.*rebuild-control-plane/;

async function reinstalledCluster() {
  const cluster = await memoryCluster({ platform: 'kubeadm', voters: 1 });
  cluster.write();
  const { disk } = cluster.machine('node001');
  const [server = expect.unreachable()] = cluster.healthyVoters;
  disk.makeDirectory('/root', 0o700);
  disk.write('/root/kept.db', { kind: 'snapshot', database: server.data.database });
  emptyDisk(cluster, 'node001');
  disk.remove('/etc/kubernetes');
  await cluster.pass(60);
  return cluster;
}

test('status says how to recover after the only control-plane node was reinstalled', async () => {
  const { advice } = await stageOn(await reinstalledCluster()).status();
  expect(advice.reason).toMatch(WAY_BACK);
});

test('restore-cluster says how to recover after the only control-plane node was reinstalled', async () => {
  const inputs = { nodes: 'node001', snapshot: '/root/kept.db' };
  const { error } = await runOn(await reinstalledCluster(), 'restore-cluster', inputs, {
    allow: ['quorum-lost', 'unseen'],
  });
  expect(`${error?.message} ${error?.hint}`).toMatch(WAY_BACK);
});
