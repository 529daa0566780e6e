// Whether a folder that looks like the data of a member is guarded, or is a mere copy that may be deleted.
import { describe, expect, test } from 'vitest';
import type { EtcdCluster } from '../../../src/core/cluster.ts';
import type { ServiceRisk } from '../../../src/core/guard.ts';
import type { Probe } from '../../../src/core/host.ts';
import { setLogin, startStrayCluster } from '../../support/cluster-events.ts';
import { ask, type Event, fails, guard, type Scene, service, stopped } from './in-memory.ts';

const FOLDER = '/srv/drill';
const WAL = '/var/lib/etcd/member/wal';
const wipeOn = (host: string) => service('wipe', host, { path: FOLDER });

type View = (probe: Probe) => Probe;

async function isGuarded(risk: ServiceRisk, scene: Scene, view: View = probe => probe): Promise<boolean> {
  return (await ask(scene, host => guard.locate(risk, view(host)))).value.length > 0;
}

describe('a folder beside the data directory of a member', () => {
  const unreadableUnit: Event = cluster => setLogin(cluster, 'node003', 'unprivileged');

  test.each<[string, Scene, boolean]>([
    ['may be deleted', {}, false],
    ['is guarded if the settings cannot be read', { failing: fails('node003', 'read-settings') }, true],
    ['is guarded if the login may read only some of the settings', { events: [unreadableUnit] }, true],
    ['is guarded if the search for links fails', { failing: fails('node003', 'readlink') }, true],
    ['is guarded if the search for links prints nothing', { failing: fails('node003', 'readlink', 'silence') }, true],
  ])('%s', async (_, scene, expected) => {
    expect(await isGuarded(wipeOn('node003'), scene)).toBe(expected);
  });
});

test('a stop through a manifest is guarded, although the manifest is not in the data directory', async () => {
  expect(await isGuarded(service('stop', 'node003', { path: '/etc/kubernetes/manifests/etcd.yaml' }), {})).toBe(true);
});

describe('a folder on a host that has no settings of etcd', () => {
  const unlisted =
    (host: string): View =>
    probe => ({ ...probe, group: name => probe.group(name).filter(one => one !== host) });

  /** Adds a second cluster to the site, which no host can read. */
  const withSecondCluster =
    (host: string, hosts: readonly string[]): View =>
    probe => {
      const access = { endpoints: ['https://10.141.0.5:2379'] };
      const second: EtcdCluster = { ...probe.cluster, name: 'second', group: 'second', access, isDefault: false };
      const { group } = unlisted(host)(probe);
      return { ...probe, clusters: [probe.cluster, second], group: name => (name === 'second' ? hosts : group(name)) };
    };

  const withDataOf =
    (owner: string): Event =>
    cluster => {
      const { disk } = cluster.machine('node004');
      disk.makeDirectory(`${FOLDER}/member/wal`);
      for (const segment of cluster.machine(owner).disk.below(WAL).values())
        disk.set(`${FOLDER}/member/wal/0.wal`, segment);
    };
  const otherCluster: Event = async cluster => {
    startStrayCluster(cluster, 'node005');
    await cluster.pass(5);
  };
  const withoutUnit: Event = cluster => {
    const machine = cluster.machine('node003');
    machine.disk.remove(machine.unit('etcd.service')?.path ?? '');
    machine.reloadUnits();
  };

  test.each<[string, Scene, boolean]>([
    ['may be deleted if it has no data', {}, false],
    ["may be deleted if it has another cluster's data", { events: [otherCluster, withDataOf('node005')] }, false],
    ["is guarded if it has this cluster's data, as on shared storage", { events: [withDataOf('node003')] }, true],
    ['is guarded if it cannot be read', { failing: fails('node004', 'read-member-data') }, true],
    ['is guarded if the cluster cannot be read', { events: [stopped('node001', 'node002', 'node003')] }, true],
  ])('%s', async (_, scene, expected) => {
    expect(await isGuarded(wipeOn('node004'), scene, unlisted('node004'))).toBe(expected);
  });

  test('is guarded if the inventory lists the host for the cluster', async () => {
    expect(await isGuarded(wipeOn('node004'), {})).toBe(true);
  });

  test('is guarded if the inventory lists the host for only one of two clusters', async () => {
    const withTwin: View = probe => ({
      ...probe,
      clusters: [probe.cluster, { ...probe.cluster, name: 'second', group: 'second' }],
      group: name => (name === 'second' ? ['node005'] : probe.group(name)),
    });
    expect(await isGuarded(wipeOn('node004'), {}, withTwin)).toBe(true);
  });

  test('is guarded if the host has a member that has lost its unit', async () => {
    const scene = { events: [stopped('node003'), withoutUnit] };
    expect(await isGuarded(wipeOn('node003'), scene, unlisted('node003'))).toBe(true);
  });

  test.each<[string, readonly string[], boolean]>([
    ['is guarded if a second cluster of the site cannot be read', ['node005'], true],
    ['may be deleted if that second cluster has no hosts', [], false],
  ])('%s', async (_, hosts, expected) => {
    expect(await isGuarded(wipeOn('node004'), {}, withSecondCluster('node004', hosts))).toBe(expected);
  });
});
