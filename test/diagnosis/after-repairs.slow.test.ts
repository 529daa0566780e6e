// What `status` says after a repair by hand has gone wrong, or after a replacement has left something behind.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import { announceLearner } from '../support/changes-by-hand.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

test.each([
  ['with the state `new`', true],
  ['without `member add`', false],
])(
  'status advises one run of extend-to-three, which repairs a third member that was started %s',
  async (_, isAdded) => {
    const cluster = await memoryCluster({ voters: 2 });
    const stage = stageOn(cluster);
    cluster.write();
    if (isAdded) announceLearner(cluster, 'node003');
    await (isAdded ? stage.enlist('node003') : stage.startLearner('node003'));
    // An etcd that has formed a cluster of its own is first stopped in cmsh.
    if (isAdded) await stage.type((await stage.status()).advice.command);
    await stage.settle();
    const { command } = (await stage.status()).advice;
    expect(command).toBe('quorate run extend-to-three -e nodes=node001,node002,node003');
    expect(await stage.type(command)).toMatchObject({ exitCode: 0 });
    expect(cluster.healthyVoters).toHaveLength(3);
  },
);

test('status still reports a dead control-plane node after its member was replaced', async () => {
  const cluster = await memoryCluster({ voters: 3, bcm: '11' });
  takeAway(cluster, 'node001');
  await cluster.pass(60);
  const run = await runOn(cluster, 'replace-failed-member', { node: 'node001', replacement: 'node004' });
  expect(run.error).toBeUndefined();
  expect(JSON.stringify(await statusOn(cluster))).toContain('node001 belongs to the control plane and does not answer');
});
