// The hosts of the platform `local` are folders on this machine, whose own systemctl would reach the machine's own etcd.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { stopForGood } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

const demo = (): Promise<MemoryCluster> => memoryCluster({ voters: 3, platform: 'local' });

const programsIn = (advice: unknown): readonly string[] => [
  ...new Set(JSON.stringify(advice).match(/(?:ssh \w+ )?[\w/]*(?:systemctl|journalctl)(?= )/g)),
];

test('status names the programs in the folder of the node', async () => {
  const cluster = await demo();
  const { disk, folder } = cluster.machine('node003');
  await stopForGood(cluster, 'node003');
  disk.writeText(`${folder}/etcd.env`, `${disk.text(`${folder}/etcd.env`)}ETCD_HEARTBEAT_INTERVAL=often\n`);
  cluster.machine('node003').start();
  await cluster.pass(30);
  expect(programsIn((await statusOn(cluster)).causes)).toEqual(['/tmp/demo/node003/bin/systemctl']);
});

test('a failed wait names the log in the folder of the node', async () => {
  const cluster = await demo();
  await stopForGood(cluster, 'node003');
  const tasks = [{ wait_for_etcd: { state: 'active', timeout: 0 } }];
  const { error } = await runOn(cluster, `- ${JSON.stringify({ hosts: 'node003', tasks })}\n`);
  expect(programsIn(error.hint)).toEqual(['/tmp/demo/node003/bin/journalctl']);
});

test('the commands of a plan name the programs in the folder of the node', async () => {
  const { events } = await runOn(await demo(), 'remove-member', { node: 'node003' }, { check: true });
  expect(programsIn(events.flatMap(event => event.byHand ?? []))).toEqual(['/tmp/demo/node003/bin/systemctl']);
});
