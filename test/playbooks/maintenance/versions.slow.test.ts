// Only an update takes a healthy cluster to another minor version, and no check of a version blocks a repair.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const [OLD, NEW] = ['3.4.23', '3.5.16'];
const NODES = ['node001', 'node002', 'node003', 'node004', 'node005'];

async function clusterWith(installed, options = {}, nodes = NODES) {
  const cluster = await memoryCluster({ voters: 3, version: OLD, ...options });
  for (const node of nodes) cluster.machine(node).installedVersion = installed;
  return cluster;
}

const running = cluster => cluster.healthyVoters.map(({ settings }) => settings.version).toSorted();
const changesOf = ({ events }) => events.filter(({ type }) => type === 'changing');
const warningsOf = ({ events }) => events.flatMap(({ type, message }) => (type === 'warning' ? message : [])).join();

test.each([
  ['rolling-restart', {}, {}],
  ['rolling-restart', {}, { voters: 1 }],
  ['rolling-restart', { reboot: true }, { platform: 'systemd' }],
  ['set-options', { options: { 'snapshot-count': '5000' } }, { platform: 'systemd' }],
  ['backup-member', { node: 'node003' }, {}],
  ['add-member', { node: 'node004', even: true }, {}],
  ['remove-member', { node: 'node003' }, {}],
])('%s with %j on %j is refused before any change if it would update etcd', async (playbook, inputs, options) => {
  const run = await runOn(await clusterWith(NEW, options), playbook, inputs);
  expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  expect(run.error.message).toMatch(/from etcd 3\.4\.23 to 3\.5\.16/);
  expect(run.error.hint).toContain('quorate run update-etcd');
});

test.each([
  ['update-etcd', NEW, []],
  ['rolling-restart', NEW, ['unplanned-update']],
  ['rolling-restart', '3.4.37', []],
])('%s takes the members to %s with --allow %j', async (playbook, version, allow) => {
  const cluster = await clusterWith(version);
  expect((await runOn(cluster, playbook, {}, { allow })).error).toBeUndefined();
  expect(running(cluster)).toEqual([version, version, version]);
});

test.each([
  ['renew-certificate', { days: 100_000 }],
  ['defragment', {}],
  ['remove-member', { node: 'node003' }],
])('%s restarts no member under systemd, so an installed update does not prevent it', async (playbook, inputs) => {
  const cluster = await clusterWith(NEW, { platform: 'systemd' });
  expect((await runOn(cluster, playbook, inputs)).error).toBeUndefined();
  expect(running(cluster)).not.toContain(NEW);
});

test.each(['bcm', 'systemd'])('on %s, a version that a boot installs reaches only one member', async platform => {
  const cluster = await clusterWith(OLD, { platform });
  const at = moment => {
    if ('job' in moment && moment.job.argv.includes('reboot')) cluster.machine(moment.host).installedVersion = NEW;
  };
  for (const _attempt of [1, 2]) {
    const { error } = await runOn(cluster, 'rolling-restart', { reboot: true }, { at });
    expect(error.message).toMatch(/a reboot may take node00\d from etcd 3\.4\.23 to 3\.5\.16/);
    expect(running(cluster)).toEqual([OLD, OLD, NEW]);
  }
});

test('a run names the version that its only reboot has brought', async () => {
  const cluster = await clusterWith(OLD);
  const at = moment => {
    if ('job' in moment && moment.job.argv.includes('reboot')) cluster.machine(moment.host).installedVersion = NEW;
  };
  const run = await runOn(cluster, 'rolling-restart', { reboot: true, nodes: ['node002'] }, { at });
  expect(warningsOf(run)).toContain('now run 3.4.23 and 3.5.16');
});

test.each([1, 3])('a stopped member of %i is started with the new version, which the plan names', async voters => {
  const cluster = await clusterWith(NEW, { platform: 'systemd', voters });
  cluster.machine('node001').stop();
  const run = await runOn(cluster, 'start-member', { node: ['node001'] });
  expect(run.error).toBeUndefined();
  expect(warningsOf(run)).toMatch(/node001 would go from etcd 3\.4\S* to 3\.5\.16/);
});

test('a dead member is replaced although BCM then restarts the others with the new version', async () => {
  const cluster = await clusterWith(NEW);
  cluster.machine('node003').powerOff();
  const run = await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
  expect(run.error).toBeUndefined();
  expect(warningsOf(run)).toContain('would go from etcd 3.4.23 to 3.5.16');
});

test.each(['bcm', 'systemd'])(
  'on %s, a spare with an older minor version is refused before any change',
  async platform => {
    const cluster = await clusterWith(OLD, { platform, version: NEW }, ['node004']);
    const run = await runOn(cluster, 'add-member', { node: 'node004', even: true });
    expect(run.error.message).toContain('node004 has etcd 3.4.23, which cannot join a cluster that runs 3.5.16');
    expect(changesOf(run)).toEqual([]);
  },
);

test.each([
  ['an older patch release', NEW, '3.5.9'],
  ['the next minor version', OLD, NEW],
])('a spare with %s joins', async (_, version, ofSpare) => {
  const cluster = await clusterWith(ofSpare, { version }, ['node004']);
  const run = await runOn(cluster, 'add-member', { node: 'node004', even: true });
  expect(run.error).toBeUndefined();
  expect(warningsOf(run)).toContain(ofSpare);
});

test('a migration does not remove the last member with the old version', async () => {
  const cluster = await clusterWith(NEW, { platform: 'systemd', voters: 1 }, ['node002']);
  const { error } = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002' });
  expect(error.message).toContain('is the last member with etcd 3.4.23');
  expect(running(cluster)).toContain(OLD);
});

function enableAuthentication(cluster) {
  for (const server of cluster.healthyVoters)
    server.data = { ...server.data, database: { ...server.data.database, isAuthEnabled: true } };
}

test('an update from 3.4 to 3.5 is refused while authentication is on', async () => {
  const cluster = await clusterWith(NEW);
  enableAuthentication(cluster);
  const run = await runOn(cluster, 'update-etcd');
  expect(run.error.message).toMatch(/auth disable.*auth enable/);
  expect(changesOf(run)).toEqual([]);
});

test.each([
  ['a patch release', '3.4.37', {}],
  ['a single member', NEW, { voters: 1 }],
])('authentication does not prevent the update of %s', async (_, version, options) => {
  const cluster = await clusterWith(version, options);
  enableAuthentication(cluster);
  expect((await runOn(cluster, 'update-etcd')).error).toBeUndefined();
});
