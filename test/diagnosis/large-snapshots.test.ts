// In an outage, the verdict never waits for the checksum of a large snapshot, and the advice only if it needs that file.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { checkStatusOn } from '../support/memory-cluster/status.ts';

async function look({ off = ['node002', 'node003'], hasNewerData = false, damage = undefined, ...options } = {}) {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const folders = [cluster.platform.backupDirectory];
  cluster.write();
  await runOn(cluster, `- hosts: node001\n  tasks: [etcd_snapshot: { directory: ${folders[0]}, member: node001 }]`);
  if (hasNewerData) cluster.write();
  for (const node of off) cluster.machine(node).powerOff();
  await cluster.pass(30);

  const order: string[] = [];
  const snapshots = (_, disks) => ({
    folders,
    list: () => disks.list(folders),
    isSlowToVerify: async () => true,
    async verify() {
      order.push('checksum');
      return damage;
    },
  });
  const onVerifying = () => order.push('verdict');
  const { report } = await checkStatusOn(cluster, { ...options, onVerifying, records: { snapshots } });
  const restoresIt = report.fallback?.plan.some(({ command }) => /snapshot=\S+\d{14}/.test(command)) ?? false;
  return { order, restoresIt, check: report.checks.find(({ text }) => text.includes(folders[0]))?.outcome };
}

test.each([
  [{ hasNewerData: true }, { order: [], restoresIt: false, check: 'incomplete' }],
  [{}, { order: ['verdict', 'checksum'], restoresIt: true, check: 'passed' }],
  [{ damage: 'it is torn' }, { order: ['verdict', 'checksum'], restoresIt: false, check: 'failed' }],
  [{ isForMonitoring: true }, { order: [], restoresIt: true, check: 'incomplete' }],
  [{ off: [] }, { order: ['checksum'], restoresIt: false, check: 'passed' }],
])("status waits for a snapshot's checksum only if it needs it: %j gives %j", async (scene, expected) =>
  expect(await look(scene)).toEqual(expected),
);
