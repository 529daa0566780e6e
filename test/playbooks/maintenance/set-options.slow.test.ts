import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { flagsOf } from '../../../src/memory-cluster/settings.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, undoOf, watch } from './watch.ts';

const three = (site: Partial<ClusterOptions> = {}) => memoryCluster({ voters: 3, ...site });

/** Returns the value of a flag in the process of each healthy voter. */
const valuesOf = ({ nodes }: MemoryCluster, name: string) =>
  nodes.filter(({ server }) => server).map(({ etcdLaunch, disk }) => flagsOf(etcdLaunch, disk).get(name));

const overlaysOf = ({ bcm }: MemoryCluster): string => JSON.stringify(bcm.state.objects.configurationoverlay);

const SITES: readonly Partial<ClusterOptions>[] = [
  { platform: 'bcm' },
  { platform: 'systemd', settings: 'environment' },
  { platform: 'systemd', settings: 'flags' },
  { platform: 'systemd', settings: 'file' },
];

describe.each(SITES)('set-options on $platform, $settings', site => {
  test('sets an option on one member at a time, and removes it again', async () => {
    const cluster = await three(site);
    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } }, watched))).toBe('');
    expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
    expect(watched.fewestVoters).toBeGreaterThan(1);
    expect(valuesOf(cluster, 'max-wals')).toEqual(['9', '9', '9']);
    expect(overlaysOf(cluster)).not.toContain('new-options');
    expect(said(await runOn(cluster, 'set-options', { options: { 'max-wals': null } }))).toBe('');
    expect(valuesOf(cluster, 'max-wals')).toEqual([undefined, undefined, undefined]);
  });

  test('restores the old options on all members if the second one does not come back', async () => {
    const cluster = await three(site);
    const before = overlaysOf(cluster);
    const second = cluster.machine('node003');
    const start = second.start.bind(second);
    second.start = unit => {
      second.isFull = second.etcdFlags.has('max-wals');
      start(unit);
    };
    const run = await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } });
    expect(said(run)).toContain('node003');
    expect(undoOf(run)).toEqual({ done: ['Set the options on node003', 'Set the options on node002'], left: [] });
    expect(valuesOf(cluster, 'max-wals')).toEqual([undefined, undefined, undefined]);
    expect([cluster.healthyVoters.length, overlaysOf(cluster)]).toEqual([3, before]);
  });

  test('finishes in a new run what a killed run has written', async () => {
    const cluster = await three(site);
    const at: AtMoment = () => (cluster.machine('node003').etcdFlags.has('max-wals') ? 'kill' : undefined);
    const watched = watch(cluster);
    expect((await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } }, { at })).outcome).toBe('killed');
    await cluster.pass(200);
    expect(said(await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } }, watched))).toBe('');
    expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
    expect(overlaysOf(cluster)).not.toContain('new-options');
  });
});

test.each([
  [{ 'snapshot-cuont': 5 }, 'has no flag --snapshot-cuont | did you mean snapshot-count?'],
  [{ 'snapshot-cuont': null }, 'did you mean snapshot-count?'],
  [{ 'heartbeat-interval': '100ms' }, 'does not accept --heartbeat-interval=100ms'],
  [{ 'election-timeout': 200 }, 'should be at least as 5 times'],
  [{ 'quota-backend-bytes': 8 }, 'so etcd would stop accepting writes'],
  [{ 'data-dir': '/srv/etcd' }, '--data-dir cannot be set for a whole cluster'],
  [{ 'force-new-cluster': true }, 'decides which cluster a member belongs to'],
  [{ 'listen-metrics-urls': 'http://127.0.0.1:2379' }, 'need the same port'],
  [{}, '`options` is empty'],
])('set-options refuses %j before any change', async (options, message) => {
  const run = await runOn(await three({ platform: 'systemd' }), 'set-options', { options });
  expect(said(run)).toContain(message);
  expect(run.events.filter(({ type }) => type === 'changing')).toEqual([]);
});

test('set-options offers the manual of the playbook that can change a fixed option', async () => {
  const { error } = await runOn(await three(), 'set-options', { options: { 'data-dir': '/srv/etcd' } });
  expect(error?.advice?.choices.map(({ command }) => command)).toEqual(['quorate doc migrate-member']);
});

test('etcd_unit checks options too', async () => {
  const cluster = await three({ platform: 'systemd' });
  const before = cluster.machine('node001').disk.text('/etc/etcd.env');
  const run = await runOn(cluster, '- hosts: node001\n  tasks: [{ etcd_unit: { options: { snapshot-cuont: 5 } } }]\n');
  expect(said(run)).toContain('did you mean snapshot-count?');
  expect(cluster.machine('node001').disk.text('/etc/etcd.env')).toBe(before);
});

describe('set-options under BCM', () => {
  async function atHighestPriority(): Promise<MemoryCluster> {
    const cluster = await three();
    await cluster.cmsh('configurationoverlay; use kube-default-etcd; set priority 1000; commit');
    return cluster;
  }

  test('a restart of all members at once needs --allow', async () => {
    const cluster = await atHighestPriority();
    const inputs = { options: { 'max-wals': 9 } };
    expect(said(await runOn(cluster, 'set-options', inputs))).toContain('BCM would restart all members at once');
    expect(said(await runOn(cluster, 'set-options', inputs, { allow: ['restart-all'] }))).toBe('');
    expect(valuesOf(cluster, 'max-wals')).toEqual(['9', '9', '9']);
  });

  test('an option that a drop-in sets as a variable is refused before any change', async () => {
    const cluster = await three();
    const dropIn = '/etc/systemd/system/etcd.service.d/quota.conf';
    cluster.machine('node003').disk.writeText(dropIn, '[Service]\nEnvironment=ETCD_QUOTA_BACKEND_BYTES=268435456\n');
    const run = await runOn(cluster, 'raise-quota');
    expect(said(run)).toContain(`ETCD_QUOTA_BACKEND_BYTES in ${dropIn}`);
    expect(run.events.filter(({ type }) => type === 'changing')).toEqual([]);
  });

  test('raise-quota needs no --allow to restart all members at once', async () => {
    expect(said(await runOn(await atHighestPriority(), 'raise-quota'))).toBe('');
  });

  test("removing an option brings back the value of the role's own field", async () => {
    const cluster = await three();
    const before = valuesOf(cluster, 'snapshot-count');
    for (const value of [5000, null])
      expect(said(await runOn(cluster, 'set-options', { options: { 'snapshot-count': value } }))).toBe('');
    expect(valuesOf(cluster, 'snapshot-count')).toEqual(before);
  });

  test('other options are refused while a change is unfinished', async () => {
    const cluster = await three();
    const at: AtMoment = () => (overlaysOf(cluster).includes('new-options') ? 'kill' : undefined);
    await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } }, { at });
    await cluster.pass(200);
    const run = await runOn(cluster, 'set-options', { options: { 'max-wals': 7 } });
    expect(said(run)).toContain('an earlier change is unfinished: node002 got the options --max-wals=9');
  });
});

test('a configuration file gets each value in the type that etcd expects', async () => {
  const cluster = await three({ platform: 'systemd', settings: 'file' });
  const options = { 'auto-compaction-retention': 1, 'max-wals': '9', 'cipher-suites': 'A,B' };
  expect(said(await runOn(cluster, 'set-options', { options }))).toBe('');
  const written = parse(cluster.machine('node001').disk.text('/etc/etcd/etcd.yml') ?? '');
  expect(written).toMatchObject({ 'auto-compaction-retention': '1', 'max-wals': 9, 'cipher-suites': ['A', 'B'] });
});
