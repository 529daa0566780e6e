// The ways in which quorate could take another etcd for the user's cluster, or lose its data, each on the in-memory cluster.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, withoutKeys } from '../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { setFlags } from '../../src/memory-cluster/platforms/installed.ts';
import {
  foundEmptyMajority,
  renameMembers,
  startDebianEtcd,
  startEtcd,
  startStrayCluster,
  unmountDisk,
} from '../support/cluster-events.ts';
import { acceptOn, forgetCluster } from '../support/memory-cluster/record.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { copiesIn, servingClusters } from '../support/whereabouts.ts';
import { errorsIn, followAdvice } from './operator.ts';

const THREE = ['node001', 'node002', 'node003'];
const IDENTITY = 'quorate/identity';

async function clusterWithKeys(options: Partial<ClusterOptions> = {}): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16', ...options });
  for (let i = 0; i < 5; i += 1) cluster.write();
  await cluster.pass(60);
  return cluster;
}

async function seenCluster(options: Partial<ClusterOptions> = {}): Promise<MemoryCluster> {
  const cluster = await clusterWithKeys(options);
  await statusOn(cluster);
  await cluster.pass(60);
  return cluster;
}

const kindsOn = async (cluster: MemoryCluster) => errorsIn(await statusOn(cluster)).map(({ kind }) => kind);
const servingNodes = (cluster: MemoryCluster) => servingClusters(cluster).map(({ nodes }) => nodes);
const ending = ({ outcome, error }: MemoryRun) => `${outcome}: ${error?.message ?? ''}`;
const onHosts = (hosts: string, task: string) => `- hosts: ${hosts}\n  gather_facts: false\n  tasks:\n    - ${task}\n`;
const service = (state: string) => `systemd_service: { name: etcd, state: ${state}, no_block: true }`;

function stop(cluster: MemoryCluster, ...nodes: readonly string[]): void {
  for (const node of nodes) cluster.machine(node).stop();
}

describe.each([
  ['that quorate has seen', seenCluster],
  ['that quorate has never seen', clusterWithKeys],
])('with a cluster %s', (_, prepare) => {
  test("status does not mistake the etcd of Debian's package for the cluster, with or without a quorum", async () => {
    const cluster = await prepare();
    startDebianEtcd(cluster, 'node004');
    stop(cluster, 'node002', 'node003');
    const down = await statusOn(cluster);
    expect(down.impact.service).toBe('down');
    expect(down.advice.command).toBe('quorate run start-member -e node=node002,node003');
    expect(down.members.map(({ node, health }) => `${node} ${health}`).sort()).toEqual([
      'node001 healthy',
      'node002 unhealthy',
      'node003 unhealthy',
    ]);
    const { report } = await followAdvice(cluster);
    expect(report.impact.service).toBe('read-write');
    expect(report.causes).toContainEqual(expect.objectContaining({ kind: 'stray-etcd', severity: 'warning' }));
  });

  test('snapshot never saves a stray cluster, and the run reports the stray one', async () => {
    const cluster = await prepare();
    for (const node of ['node004', 'node005']) startStrayCluster(cluster, node);
    expect(ending(await runOn(cluster, 'snapshot'))).toMatch(/^failed: .*may also reach .*node004.*node005/);
    const snapshots = copiesIn(cluster).filter(({ kind }) => kind === 'snapshot');
    expect(snapshots.map(({ database }) => database.keys.size)).toEqual([5, 5, 5]);
    const { typed } = await followAdvice(cluster);
    expect(typed).toEqual(['node004', 'node005'].map(node => `ssh ${node} systemctl disable --now etcd`));
    expect(ending(await runOn(cluster, 'snapshot'))).toBe('done: ');
  });

  test('a playbook stops empty stray clusters without any --allow', async () => {
    const cluster = await prepare();
    for (const node of ['node004', 'node005']) startStrayCluster(cluster, node);
    expect(ending(await runOn(cluster, onHosts('node004,node005', service('stopped'))))).toBe('done: ');
    expect(servingNodes(cluster)).toEqual([THREE]);
  });

  test('a handler does not start a spare host as a cluster of its own', async () => {
    const cluster = await prepare();
    const playbook = `- hosts: etcd
  gather_facts: false
  tasks:
    - etcd_unit: { options: { auto-compaction-retention: 1h } }
      notify: Restart etcd
  handlers:
    - name: Restart etcd
      systemd_service: { name: etcd, state: restarted, daemon_reload: true }
`;
    expect(ending(await runOn(cluster, playbook))).toMatch(/^refused: .*node004 would bootstrap a new cluster/);
    expect(servingNodes(cluster)).toEqual([THREE]);
  });

  test('start-member does not start two members without data', async () => {
    const cluster = await prepare();
    takeAway(cluster, 'node001');
    for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
    const run = await runOn(cluster, 'start-member', { node: 'node002,node003' });
    expect(ending(run)).toMatch(/^refused: .*would bootstrap a new cluster.*\(new-cluster\)/);
    expect(cluster.etcd.servers.size).toBe(0);
  });

  test('a member that holds the only copy is neither started, removed nor wiped', async () => {
    const cluster = await prepare();
    stop(cluster, 'node001');
    await cluster.pass(10);
    for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
    startEtcd(cluster, 'node002', 'node003');
    await cluster.pass(10);
    const runs = [
      await runOn(cluster, 'start-member', { node: 'node001' }),
      await runOn(cluster, 'remove-member', { node: 'node001' }),
      await runOn(cluster, onHosts('node001', 'directory: { path: /var/lib/etcd, state: empty }')),
    ];
    for (const run of runs) expect(ending(run)).toMatch(/^refused: .*node001 may have the only copy/);
    await followAdvice(cluster);
    expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: [] }]);
  });
});

test('the first start of a new installation needs no --allow', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  for (const node of THREE) emptyDisk(cluster, node);
  const playbook = onHosts(THREE.join(), service('started')).replace('  tasks', '  serial: 1\n  tasks');
  expect(ending(await runOn(cluster, playbook))).toBe('done: ');
  expect(servingNodes(cluster)).toEqual([THREE]);
});

test('a stop that costs the quorum is refused, although the names of the members are crossed', async () => {
  const cluster = await clusterWithKeys();
  renameMembers(cluster, { node002: 'node003', node003: 'node002' });
  takeAway(cluster, 'node003');
  await cluster.pass(10);
  expect(ending(await runOn(cluster, onHosts('node002', service('restarted'))))).toMatch(/^refused: /);
  expect(cluster.write()).toBe(true);
});

describe('a loss of data', () => {
  test('is reported after the revision has caught up and the survivor is overwritten, until it is accepted', async () => {
    const cluster = await seenCluster();
    await foundEmptyMajority(cluster, 'node001', 'overwritten');
    for (let i = 0; i < 20; i += 1) cluster.write();
    expect(await kindsOn(cluster)).toContain('cluster-reset');
    bringBack(cluster, 'node001');
    await cluster.pass(60);
    // The log of the empty start may be gone by now.
    for (const machine of cluster.nodes) machine.lacks.add('first-segment');
    expect(await kindsOn(cluster)).toEqual(['cluster-reset']);
    expect(errorsIn(await acceptOn(cluster))).toEqual([]);
    expect(await kindsOn(cluster)).toEqual([]);
  });

  test('on disks that are not mounted is repaired by mounting them, without a restore', async () => {
    const cluster = await seenCluster();
    takeAway(cluster, 'node001');
    for (const node of ['node002', 'node003']) unmountDisk(cluster, node);
    startEtcd(cluster, 'node002', 'node003');
    await cluster.pass(10);
    const { typed, report } = await followAdvice(cluster);
    expect(typed.slice(0, 2)).toEqual([
      'ssh node002 systemctl disable --now etcd && ssh node003 systemctl disable --now etcd',
      'ssh node002 mount /var/lib/etcd && ssh node003 mount /var/lib/etcd',
    ]);
    expect([typed.filter(line => line.includes('restore')), errorsIn(report)]).toEqual([[], []]);
    expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE, missing: [] }]);
  });

  test('is reported by status from the missing key quorate/identity if there is no other evidence', async () => {
    const cluster = await clusterWithKeys();
    await runOn(cluster, 'defragment');
    await runOn(cluster, onHosts('node002', service('restarted')));
    for (const node of THREE) emptyDisk(cluster, node);
    startEtcd(cluster, ...THREE);
    for (const machine of cluster.nodes) machine.lacks.add('first-segment');
    for (let i = 0; i < 30; i += 1) cluster.write();
    expect(errorsIn(await statusOn(cluster))).toMatchObject([
      { kind: 'cluster-reset', text: expect.stringContaining(IDENTITY) },
    ]);
  });
});

describe('the key quorate/identity', () => {
  const restart = onHosts('node002', service('restarted'));
  const identityIn = (cluster: MemoryCluster) => leadingServer(cluster).data.database.keys.get(IDENTITY);
  const mentions = ({ events }: MemoryRun) =>
    events.filter(event => event.type === 'warning' && event.message.includes(IDENTITY)).length;

  test('is announced in the plan, and written once by a run that locks the cluster', async () => {
    const cluster = await clusterWithKeys();
    expect(mentions(await runOn(cluster, 'snapshot'))).toBe(0);
    expect(mentions(await runOn(cluster, restart, {}, { check: true }))).toBe(1);
    await runOn(cluster, restart, {}, { prompts: { ask: async () => false } });
    expect(identityIn(cluster)).toBeUndefined();
    expect(mentions(await runOn(cluster, restart))).toBe(1);
    const written = identityIn(cluster);
    expect(mentions(await runOn(cluster, restart))).toBe(0);
    expect([written?.value.length, identityIn(cluster)]).toEqual([32, written]);
  });

  test('can be deleted by a client and compacted away without status reporting data loss', async () => {
    const cluster = await clusterWithKeys();
    await runOn(cluster, restart);
    cluster.etcd.update(leadingServer(cluster), database => withoutKeys(database, key => key === IDENTITY));
    cluster.etcd.update(leadingServer(cluster), database => compacted(database, database.revision));
    await cluster.pass(60);
    expect([identityIn(cluster), await kindsOn(cluster)]).toEqual([undefined, []]);
  });
});

describe('two clusters with data', () => {
  async function restoredBesideOldMembers(): Promise<MemoryCluster> {
    const cluster = await seenCluster();
    await runOn(cluster, 'snapshot', { backup_dir: '/var/backups/etcd' });
    const [{ path: snapshot = '', host = '' } = {}] = copiesIn(cluster).filter(({ kind }) => kind === 'snapshot');
    const lost = THREE.filter(node => node !== host);
    takeAway(cluster, ...lost);
    const inputs = { nodes: host, snapshot, lost: lost.join() };
    expect(ending(await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] }))).toBe(
      'done: ',
    );
    cluster.write();
    bringBack(cluster, ...lost);
    await cluster.pass(10);
    return cluster;
  }

  test.each([
    ['that has made the restore', () => {}],
    ['that only finds its record', forgetCluster],
  ])('status keeps the restored cluster on a machine %s, although the old one has more members', async (_, change) => {
    const cluster = await restoredBesideOldMembers();
    change(cluster);
    expect(servingClusters(cluster)).toHaveLength(2);
    await followAdvice(cluster);
    expect(servingClusters(cluster)).toMatchObject([{ missing: [] }]);
  });

  test('without evidence for either cluster, quorate changes nothing until the user chooses', async () => {
    const cluster = await clusterWithKeys({ voters: 1 });
    startStrayCluster(cluster, 'node004');
    cluster.write('node004');
    const run = await runOn(cluster, 'snapshot');
    expect(run.error).toMatchObject({
      code: 'wrong-cluster',
      message: expect.stringMatching(
        /on node001 \(serves clients, revision 6\).*on node004 \(serves clients, revision 2\)/,
      ),
      hint: expect.stringMatching(/quorate status --accept node001\. .*: quorate status --accept node004$/),
    });
    expect(copiesIn(cluster).filter(({ kind }) => kind === 'snapshot')).toEqual([]);
    expect(await kindsOn(cluster)).toEqual(['cluster-undecided']);
    expect((await acceptOn(cluster, 'node004')).advice.command).toBe('ssh node001 systemctl disable --now etcd');
    await expect(acceptOn(cluster, 'node005')).rejects.toThrow('no member of a cluster was found on node005');
  });

  test.each([
    ['waits for a quorum', ['node003']],
    ['serves', ['node002', 'node003']],
  ])('an empty cluster with the old ID that %s does not displace one that was rebuilt by hand', async (_, empty) => {
    const cluster = await seenCluster();
    for (const node of THREE) emptyDisk(cluster, node);
    startEtcd(cluster, ...empty);
    startStrayCluster(cluster, 'node001');
    cluster.write('node001');
    await cluster.pass(60);
    expect(await kindsOn(cluster)).toEqual(['cluster-undecided']);
    const stops = empty.map(node => `ssh ${node} systemctl disable --now etcd`);
    expect((await acceptOn(cluster, 'node001')).advice.command).toBe(stops.join(' && '));
    expect((await acceptOn(cluster, 'node003')).advice.command).toBe('ssh node001 systemctl disable --now etcd');
  });
});

test('a member whose settings would found a cluster of its own is reported', async () => {
  const cluster = await seenCluster();
  const first = cluster.machine('node001');
  setFlags(first, { 'initial-cluster': 'etcd1=https://10.141.0.1:2380', 'initial-cluster-state': 'new' });
  expect((await statusOn(cluster)).causes).toContainEqual(
    expect.objectContaining({ kind: 'founds-alone', hint: expect.stringContaining('/etc/etcd.env on node001') }),
  );
});

test('a new member is not given the data directory of an existing one', async () => {
  const cluster = await clusterWithKeys({ voters: 1 });
  const [member, spare] = [cluster.machine('node001'), cluster.machine('node002')];
  for (const path of [member.dataPaths.wal, member.dataPaths.snap]) {
    spare.disk.makeDirectory(path, 0o700);
    for (const name of member.disk.names(path)) spare.disk.write(`${path}/${name}`, member.disk.get(`${path}/${name}`));
  }
  const run = await runOn(cluster, 'extend-to-three', { nodes: THREE.join() });
  expect(ending(run)).toMatch(/^refused: .*seem to share that directory/);
  expect(run.events.filter(({ type }) => type === 'changing')).toEqual([]);
});

test('the plan of a restore shows the numbers of voters even if the cluster has no quorum', async () => {
  const cluster = await clusterWithKeys();
  await runOn(cluster, 'snapshot');
  const [{ path: snapshot = '' } = {}] = copiesIn(cluster).filter(({ kind }) => kind === 'snapshot');
  stop(cluster, 'node002', 'node003');
  const options = { check: true, allow: ['quorum-lost', 'unseen'] };
  const { events } = await runOn(cluster, 'restore-cluster', { nodes: THREE.join(), snapshot }, options);
  const verdicts = events
    .flatMap(event => (event.type === 'planned-changes' ? event.steps : []))
    .filter(({ verdict }) => verdict.risk.kind !== 'file')
    .map(step => step.verdict);
  expect(verdicts[0]).toMatchObject({ before: { voters: 3, healthy: 1 }, after: { voters: 3, healthy: 0 } });
  expect(verdicts.filter(({ before }) => before === undefined)).toEqual([]);
});

test('a spare host that is off delays nothing once the cluster is known', async () => {
  const cluster = await seenCluster({ voters: 1 });
  const durationOf = async () => {
    const { outcome, events } = await runOn(cluster, onHosts('node001', 'etcd_status:'));
    expect(outcome).toBe('done');
    return events.find(event => event.type === 'run-ended')?.durationMs;
  };
  const withAllHosts = await durationOf();
  takeAway(cluster, 'node005');
  expect(await durationOf()).toBeLessThanOrEqual(withAllHosts + 500);
});
