import { expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import { INSPECT_START } from '../../../src/host/scripts/inspections.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Machine } from '../../../src/memory-cluster/machine.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';

const RESTART = 'systemd_service: { name: etcd, state: restarted }';
const STOP = 'systemd_service: { name: etcd, state: stopped }';

async function clusterAfter(change: (machine: Machine) => unknown): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  await cluster.pass(1);
  change(cluster.machine('node003'));
  return cluster;
}

const run = (cluster: MemoryCluster, task: string) => runOn(cluster, `- hosts: node003\n  tasks:\n    - ${task}\n`);

const dropIn = (text: string) => (machine: Machine) => {
  machine.disk.writeText('/etc/systemd/system/etcd.service.d/site.conf', `[Service]\n${text}\n`);
  machine.reloadUnits();
};

test.each<[string, string, (machine: Machine) => unknown]>([
  ['was deleted while it runs', STOP, ({ disk }) => disk.remove('/var/lib/etcd/member')],
  ['both --name and ETCD_NAME are set', RESTART, dropIn('ExecStart=\nExecStart=/usr/bin/etcd --name=etcd3')],
  ['the installed etcd fails with', RESTART, dropIn('Environment=ETCD_SNAPSHOT_COUNT=many')],
  ['one minor version at a time', RESTART, machine => Object.assign(machine, { installedVersion: '3.7.1' })],
  ['the unit etcd is not enabled', 'reboot:', ({ enabledUnits }) => enabledUnits.clear()],
])('the guard and status give the same reason why a member would not restart: %s', async (why, task, change) => {
  const cluster = await clusterAfter(change);
  const { server } = cluster.machine('node003');
  expect((await run(cluster, task)).error?.message).toContain(why);
  expect(cluster.machine('node003').server).toBe(server);
  expect(await statusOn(cluster)).toMatchObject({
    advice: { reason: expect.stringContaining(why) },
    faultTolerance: 1,
  });
});

test.each<[string, (machine: Machine) => unknown]>([
  ['is not started at boot', ({ enabledUnits }) => enabledUnits.clear()],
  ['has a new, valid setting', dropIn('Environment=ETCD_SNAPSHOT_COUNT=5000')],
])('the guard permits the restart of a member that %s', async (_, change) => {
  expect((await run(await clusterAfter(change), RESTART)).error).toBeUndefined();
});

test.each([
  ['bcm', 'remove-member', { node: 'node003' }],
  ['kubeadm', 'remove-member', { node: 'node003' }],
  ['systemd', 'migrate-member', { from: 'node003', to: 'node004' }],
] as const)('on %s, %s may stop a member that would not start again', async (platform, playbook, inputs) => {
  const cluster = await memoryCluster({ voters: 3, platform });
  cluster.machine('node003').disk.remove('/var/lib/etcd/member');
  expect((await runOn(cluster, playbook, inputs)).error?.message).toBeUndefined();
});

test('a restart is refused as unseen if the inspection of a host that answers fails', async () => {
  const cluster = await clusterAfter(() => undefined);
  const timesOut = () => Promise.reject(new Failure('timed-out', 'the inspection did not end in time'));
  const findCommand = (argv: readonly string[]) => (argv[2] === INSPECT_START ? timesOut : undefined);
  Object.assign(cluster, { platform: { ...cluster.platform, findCommand } });
  const { outcome, error } = await run(cluster, RESTART);
  expect([outcome, error?.message]).toEqual(['refused', expect.stringContaining('(unseen')]);
});
