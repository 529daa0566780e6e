// What the guard measures before and after a change, to prove that the change has done no harm.
import { describe, expect, test } from 'vitest';
import type { Host } from '../../../src/core/host.ts';
import { checkKey, type ExaminationScope, type Measurement } from '../../../src/core/survey/checks.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { startEtcd, startStrayCluster } from '../../support/cluster-events.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { added, ask, type Event, fails, guard, joined, outOfSpace, type Scene, stopped } from './in-memory.ts';

const node003 = (cluster: MemoryCluster) => cluster.machine('node003');
const keysOf = (checks: readonly Measurement[] | undefined, result: Measurement['result']) =>
  checks
    ?.filter(check => check.result === result)
    .map(checkKey)
    .toSorted();

const closesPeerPort: Event = cluster => cluster.etcd.closedPeerPorts.add('node003');
const failsWrites: Scene['failing'] = ({ text }) =>
  text.includes('10.141.0.3') && text.includes(' del ') ? 'error' : undefined;

describe('an examination', () => {
  async function examine(scene: Scene, scope: ExaminationScope = { connections: false }) {
    return (await ask(scene, host => guard.examine(host, host.cluster.access, scope))).value;
  }

  test('of a healthy cluster checks each member, a write through each voter, and the alarms', async () => {
    const checks = await examine({ cluster: { voters: 2 }, events: [added('node003'), joined('node003')] });
    expect(keysOf(checks, 'passed')).toEqual([
      ...['alarm CORRUPT', 'alarm NOSPACE', 'serves node001', 'serves node002', 'serves node003'],
      ...['write node001', 'write node002'],
    ]);
    expect(checks?.map(({ why }) => why).join('')).toBe('');
  });

  test('writes only through the members that its scope names', async () => {
    const checks = await examine({}, { connections: false, writesThrough: ['node002'] });
    expect(keysOf(checks, 'passed')?.filter(key => key.startsWith('write'))).toEqual(['write node002']);
  });

  test.each<[string, Scene, readonly string[]]>([
    ['a stopped member', { events: [stopped('node003')] }, ['serves node003']],
    ['an alarm', { events: [outOfSpace] }, ['alarm NOSPACE']],
    ['a member that takes no write', { failing: failsWrites }, ['write node003']],
  ])('reports %s', async (_, scene, failed) => {
    const checks = await examine(scene);
    expect([keysOf(checks, 'failed'), keysOf(checks, 'untested')]).toEqual([failed, []]);
  });

  test('reports a member whose quota leaves no room for a write', async () => {
    const smallQuota: Event = async cluster => {
      setFlags(node003(cluster), { 'quota-backend-bytes': '1000' });
      node003(cluster).stop();
      node003(cluster).start();
      await cluster.pass(5);
    };
    expect(await examine({ events: [smallQuota] })).toContainEqual(
      expect.objectContaining({ subjects: ['node003'], result: 'failed', why: expect.stringContaining('no room') }),
    );
  });

  test('reports a closed port only if its scope has the connections', async () => {
    const scene = { events: [closesPeerPort] };
    expect(keysOf(await examine(scene), 'failed')).toEqual([]);
    expect(keysOf(await examine(scene, { connections: true }), 'failed')).toEqual([
      'peer node001 node003',
      'peer node002 node003',
    ]);
  });

  test.each([[['node002', 'node003']], [['node001', 'node002', 'node003']]])(
    'gives no result while %j are stopped',
    async nodes => {
      expect(await examine({ events: [stopped(...nodes)] })).toBeUndefined();
    },
  );
});

describe('the quick round after a command on node003', () => {
  async function roundAfter(command: Event, scene: Scene = {}, on = 'node003') {
    const question = async (host: Host, cluster: MemoryCluster) => {
      await guard.examine(host, host.cluster.access, { connections: true });
      await command(cluster);
      return await guard.quickRound?.(host, host.cluster.access, on);
    };
    return (await ask(scene, question)).value;
  }
  const nothing: Event = () => undefined;

  test('confirms the members, and the connections and a write of that member', async () => {
    const round = await roundAfter(nothing);
    expect(round?.view).toMatchObject({ quorumStatus: { healthy: 3 }, revision: 2 });
    expect(keysOf(round?.checks, 'passed')).toEqual(
      expect.arrayContaining(['serves node003', 'write node003', 'peer node001 node003', 'peer node003 node001']),
    );
  });

  test.each<[string, Event]>([
    ['has stopped its member', stopped('node003')],
    ['has stopped another member', stopped('node002')],
    [
      'has restarted its member',
      async cluster => {
        node003(cluster).stop();
        node003(cluster).start();
        await cluster.pass(5);
      },
    ],
    ['has closed its peer port', closesPeerPort],
    ['has added a member', added('node004')],
    ['has raised an alarm', outOfSpace],
  ])('confirms nothing if the command %s', async (_, command) => {
    expect(await roundAfter(command)).toBeUndefined();
  });

  test.each<[string, Scene]>([
    ['that had a stopped member', { events: [stopped('node002')] }],
    ['that has a learner', { events: [added('node004'), joined('node004')] }],
    ['through whose member nothing can be written', { failing: failsWrites }],
  ])('confirms nothing in a cluster %s', async (_, scene) => {
    expect(await roundAfter(nothing, scene)).toBeUndefined();
  });

  test('confirms nothing for a host without a member, or without an earlier examination', async () => {
    expect(await roundAfter(nothing, {}, 'node004')).toBeUndefined();
    expect(
      (await ask({}, async host => guard.quickRound?.(host, host.cluster.access, 'node003'))).value,
    ).toBeUndefined();
  });
});

describe('the examination of the next start of node003', () => {
  const withoutFile =
    (path: (cluster: MemoryCluster) => string | undefined): Event =>
    cluster =>
      node003(cluster).disk.remove(path(cluster) ?? '');

  test.each<[string, Scene, Readonly<Record<string, Measurement['result']>>]>([
    ['an intact member', {}, { data: 'passed', starts: 'passed' }],
    [
      'a unit that is not enabled',
      { events: [cluster => node003(cluster).enabledUnits.clear()] },
      { data: 'passed', starts: 'passed' },
    ],
    [
      'deleted data',
      { events: [withoutFile(cluster => `${node003(cluster).dataPaths.directory}/member`)] },
      { data: 'failed', starts: 'failed' },
    ],
    [
      'a deleted certificate',
      { events: [withoutFile(cluster => node003(cluster).etcdFlags.get('cert-file'))] },
      { data: 'passed', starts: 'failed' },
    ],
    [
      'a deleted unit',
      { events: [withoutFile(cluster => node003(cluster).unit('etcd.service')?.path)] },
      { data: 'passed', starts: 'failed' },
    ],
    [
      'an intact static pod, which has no unit',
      { cluster: { platform: 'kubeadm' } },
      { data: 'passed', starts: 'passed' },
    ],
    ['a stopped member', { events: [stopped('node003')] }, { starts: 'untested' }],
    ['a host that cannot be read', { failing: fails('node003', 'read-settings') }, { starts: 'untested' }],
  ])('measures %s', async (_, scene, results) => {
    const { value = [] } = await ask(scene, async host => guard.examineStart?.(host.peer('node003')));
    expect(Object.fromEntries(value.map(({ kind, result }) => [kind, result]))).toEqual(results);
    expect(value.flatMap(({ subjects }) => subjects)).toEqual(value.map(() => 'node003'));
  });
});

describe('the files of etcd', () => {
  const filesOn = async (node: string, scene: Scene = {}) =>
    (await ask(scene, host => guard.filesOfEtcd(host.peer(node)))).value;

  test('are its program, its unit with the place for drop-ins, its settings, its data and its certificates', async () => {
    const files = await filesOn('node003');
    expect(files).toEqual(
      expect.arrayContaining([
        '/usr/bin/etcd',
        '/etc/systemd/system/etcd.service',
        '/etc/systemd/system/etcd.service.d',
        '/var/lib/etcd/member',
        '/var/lib/etcd/member/wal',
        expect.stringMatching(/node003.*key/),
      ]),
    );
    expect(files?.filter(path => !path.startsWith('/') || path.includes('https'))).toEqual([]);
  });

  test('include each drop-in', async () => {
    const path = '/etc/systemd/system/etcd.service.d/site.conf';
    const dropIn: Event = cluster => {
      node003(cluster).disk.writeText(path, '[Service]\nEnvironment=ETCD_SNAPSHOT_COUNT=5000\n');
      node003(cluster).reloadUnits();
    };
    expect(await filesOn('node003', { events: [dropIn] })).toContain(path);
  });

  test('include those that only its next start reads', async () => {
    const events: Event[] = [cluster => setFlags(node003(cluster), { 'cert-file': '/srv/new.pem' })];
    expect(await filesOn('node003', { events })).toContain('/srv/new.pem');
  });

  test('are none on a host where it does not run', async () => {
    expect(await filesOn('node003', { events: [stopped('node003')] })).toEqual([]);
  });

  test.each([
    ['its settings', 'read-settings'],
    ['their real paths', 'readlink'],
  ])('are unknown if %s cannot be read', async (_, program) => {
    expect(await filesOn('node003', { failing: fails('node003', program, 'timeout') })).toBeUndefined();
  });
});

describe('other clusters', () => {
  const ALL = ['node001', 'node002', 'node003'];
  const stray: Event = async cluster => {
    startStrayCluster(cluster, 'node004');
    await cluster.pass(5);
  };

  test.each<[string, readonly Event[], number]>([
    ['a cluster on a spare host conflicts with the members', [stray], 1],
    ['nothing conflicts with them otherwise', [], 0],
  ])('%s', async (_, events, count) => {
    const { value } = await ask({ events }, async host => {
      await guard.membership(host, host.cluster.access);
      return await guard.conflictingClusters(host, host.cluster.access);
    });
    expect(value).toHaveLength(count);
  });

  const foundedBy =
    (...nodes: readonly string[]): Event =>
    async cluster => {
      for (const node of ALL) emptyDisk(cluster, node);
      startEtcd(cluster, ...nodes);
      await cluster.pass(5);
    };

  test.each<[string, Event, { hosts?: string[]; wasSeen?: boolean; wasChecked?: true }, number]>([
    ['a majority that has started empty is a new cluster', foundedBy('node001', 'node002'), {}, 1],
    [
      'so it is if only an earlier check has seen the old one',
      foundedBy(...ALL),
      { wasSeen: false, wasChecked: true },
      1,
    ],
    ['it is not if no cluster was ever seen', foundedBy(...ALL), { wasSeen: false }, 0],
    ['it is not on hosts that the run has not touched', foundedBy(...ALL), { hosts: ['node003', 'node004'] }, 0],
    ['a single member that has started empty is none', foundedBy('node001'), {}, 0],
    ['members that run on with their data are none', () => undefined, {}, 0],
  ])('%s', async (_, command, { hosts = ALL, wasSeen = true, wasChecked }, count) => {
    const events: Event[] = wasChecked ? [cluster => statusOn(cluster)] : [];
    const { value } = await ask({ events }, async (host, cluster) => {
      const sinceMs = cluster.clock.now();
      await command(cluster);
      return await guard.clustersBootstrappedSince(host, host.cluster.access, { hosts, sinceMs, wasSeen });
    });
    expect(value).toHaveLength(count);
  });
});
