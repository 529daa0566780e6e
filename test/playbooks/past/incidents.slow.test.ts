// After a common mistake in a change of members, the first command that is printed repairs the cluster.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { operatorAt, printedRestore } from '../midway/operator.ts';
import { SETTLE_S } from './witness.ts';

async function scene(voters: number, platform = 'bcm') {
  const cluster = await memoryCluster({ voters, platform });
  cluster.write();
  await cluster.pass(SETTLE_S);
  const changeOverlay = async (change: string) => {
    await cluster.cmsh(`configurationoverlay; use kube-default-etcd; ${change}; commit`);
    await cluster.pass(SETTLE_S);
  };
  return { cluster, changeOverlay, ...operatorAt(cluster) };
}

test.each(['bcm', 'systemd', 'kubeadm'])(
  'under %s, the printed restore names a scrapped member as lost',
  async platform => {
    const { cluster, changeOverlay, type } = await scene(2, platform);
    if (platform === 'bcm') await changeOverlay('removefrom nodes node002');
    takeAway(cluster, 'node002');
    const restore = printedRestore(await type('quorate run snapshot-without-quorum -e node=node001'));
    expect(restore).toContain('-e nodes=node001 -e lost=node002 ');
    expect((await type(restore)).error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(1);
  },
);

test('a stray cluster on three nodes is one finding, and one command stops it', async () => {
  const { cluster, changeOverlay, status, type } = await scene(1);
  await changeOverlay('append nodes node002 node003 node004');
  const { causes, advice } = await status();
  expect(causes.filter(({ kind }) => kind === 'cluster-apart')).toHaveLength(1);
  expect((await type(advice.command)).error).toBeUndefined();
  await cluster.pass(SETTLE_S);
  expect([...cluster.etcd.servers.keys()]).toEqual(['node001']);
});
