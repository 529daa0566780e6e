// A restore reads the cluster around each of its steps, and without a quorum all of that time is an outage.

import { expect, test } from 'vitest';
import { READ_SETTINGS } from '../../../src/host/scripts/read-settings.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { stopForGood } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const READ_TIMEOUT_MS = 3000;
const READS = 4;
const PLAYBOOK = `- hosts: node001\n  tasks:\n${'    - etcd_status: { without_quorum: tell }\n    - pause: { seconds: 0.3 }\n'.repeat(READS)}`;

test.each([
  ['3.4.23', READS],
  ['3.5.16', 1],
])('etcd %s without a leader is asked %i times for its members', async (version, times) => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version });
  takeAway(cluster, 'node002', 'node003');
  const { outcome, commands } = await runOn(cluster, PLAYBOOK);
  expect(outcome).toBe('done');
  expect(commands.filter(command => command.includes(' member list'))).toHaveLength(times);
});

test.each(['bcm', 'systemd', 'kubeadm'])(
  'on %s, reading the cluster does not wait for an election if most voters are stopped',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    for (const node of ['node002', 'node003']) await stopForGood(cluster, node);
    await cluster.pass(5);
    const { events, error } = await runOn(cluster, PLAYBOOK);
    expect(error).toBeUndefined();
    expect(events.at(-1).atMs - events[0].atMs).toBeLessThan(READ_TIMEOUT_MS);
  },
);

test.each([
  ['pause: { seconds: 1 }', 1],
  ['{ file: { path: /var/lib/other, state: directory }, delegate_to: node003 }', 1],
  ['{ file: { path: /var/lib/other, state: directory }, delegate_to: node002 }', 2],
])('after %s, the settings of the stopped node002 have been read %i times for its address', async (task, times) => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  for (const node of ['node002', 'node003']) await stopForGood(cluster, node);
  await cluster.pass(5);
  let isReading = true;
  let reads = 0;
  const at = moment => {
    if (moment.event?.type === 'task-started') isReading = moment.event.module === 'etcd_status';
    if (isReading && moment.host === 'node002' && moment.job.argv.includes(READ_SETTINGS)) reads += 1;
    return undefined;
  };
  const read = 'etcd_status: { without_quorum: tell }';
  const { error } = await runOn(cluster, `- hosts: node001\n  tasks: [${read}, ${task}, ${read}]\n`, {}, { at });
  expect([error, reads]).toEqual([undefined, times]);
});
