// Cluster histories that once led to harm, each with the outcome that an administrator expects.
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../../src/cli/status/status-report.ts';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import { addMember } from '../../../src/memory-cluster/membership.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { addLearner, addVoter, removeNode } from '../../support/changes-by-hand.ts';
import { acceptOn, forgetCluster } from '../../support/memory-cluster/record.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { checkStatusOn, statusOn } from '../../support/memory-cluster/status.ts';
import { destroyedWrites } from '../../support/whereabouts.ts';
import { said } from '../maintenance/watch.ts';
import { SINGLE_SLIPS, stageSlips } from './trials.ts';
import { SETTLE_S } from './witness.ts';

const THREE = ['node001', 'node002', 'node003'];
const OVERLAY = 'configurationoverlay; use kube-default-etcd';

const votersOf = ({ healthyVoters }: MemoryCluster) => healthyVoters.map(({ host }) => host.name);
const screenOf = async (cluster: MemoryCluster, details = false) =>
  renderStatus(await statusOn(cluster), undefined, details);

async function afterSlip(title: string): Promise<MemoryCluster> {
  const trial = SINGLE_SLIPS.find(one => one.title === title) ?? expect.unreachable(title);
  return (await stageSlips(trial)).cluster;
}

describe('two nodes that are appended to the overlay of a single member', () => {
  async function twoClusters(ownKeys: number, strayKeys: number): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 1 });
    for (let i = 0; i < ownKeys; i += 1) cluster.write();
    await cluster.pass(SETTLE_S);
    await cluster.cmsh(`${OVERLAY}; append nodes node002 node003; commit`);
    await cluster.pass(SETTLE_S);
    for (let i = 0; i < strayKeys; i += 1) cluster.write('node002');
    return cluster;
  }

  test('are the nodes on which status advises stopping etcd', async () => {
    const screen = await screenOf(await twoClusters(20, 1));
    expect(screen).toContain('node002 was started without `member add`');
    expect(screen).toMatch(/type next: .*removefrom nodes node002/);
    expect(screen).not.toContain('removefrom nodes node001');
  });

  test('become members in one run of extend-to-three, which needs --allow other-cluster to discard their keys', async () => {
    const cluster = await twoClusters(20, 1);
    const refused = await runOn(cluster, 'extend-to-three', { nodes: THREE });
    expect(said(refused)).toContain('etcd on node002, node003 runs as another cluster, which has keys of its own');
    const run = await runOn(cluster, 'extend-to-three', { nodes: THREE }, { allow: ['other-cluster'] });
    expect(said(run)).toBe('');
    expect(cluster.healthyVoters.map(({ data }) => data.database.keys.has('/registry/19'))).toEqual([true, true, true]);
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test('make status leave the choice of cluster to the user once they have more data than the member', async () => {
    const { advice } = await statusOn(await twoClusters(2, 9));
    expect(advice.command).toBeNull();
    expect(advice.reason).toMatch(
      /node001 .* it has 2 keys, and its oldest data .* it has 9 keys, and its oldest data/,
    );
  });
});

test('status names the state of a learner that has founded its own cluster', async () => {
  const screen = await screenOf(await afterSlip('bcm, add to 2: forget existing in 6.3 for node003'));
  expect(screen).toContain(
    "node003 was started with the state `new`; in BCM's article on etcd, section 6.3 sets `existing`",
  );
});

test('status does not report a node that was never added as removed', async () => {
  const screen = await screenOf(await afterSlip('systemd, add to 2: skip member add for node003'));
  expect(screen).toContain('node003 is set up to run etcd, but has not been added as a member');
});

test.each(['3.4.23', '3.5.16'])('under etcd %s, a second voter that started as new joins in one run', async version => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 1, version });
  cluster.write();
  const machine = cluster.machine('node002');
  addMember(cluster.etcd, leadingServer(cluster), [peerUrlOf(cluster, 'node002')], false);
  cluster.platform.installMember?.(machine, cluster.nodes.slice(0, 2));
  await cluster.platform.enlist(cluster, machine);
  await cluster.pass(SETTLE_S);

  const screen = await screenOf(cluster);
  expect(screen).toContain('node002 was started with the state `new`');
  expect(screen).not.toMatch(/founds-alone|backup-missing|restore/);
  expect(await screenOf(cluster, true)).toContain('founds-alone');

  expect(said(await runOn(cluster, 'start-member', { node: 'node002' }))).toBe('');
  expect(votersOf(cluster)).toEqual(['node001', 'node002']);
});

test("a learner gets the members' options, and keeps those that only the learners have", async () => {
  const cluster = await memoryCluster({ voters: 2 });
  await cluster.platform.configure(cluster, { 'quota-backend-bytes': '33554432', 'max-txn-ops': '200' });
  await cluster.pass(SETTLE_S);
  await addVoter(cluster, 'node003');
  await cluster.cmsh(`${OVERLAY}-learners; roles; use etcd::host; append options "--log-level=debug"; commit`);
  await cluster.cmsh(`${OVERLAY}; roles; use etcd::host; set options "--quota-backend-bytes=1073741824"; commit`);
  await cluster.pass(SETTLE_S);

  let flags: ReadonlyMap<string, string> | undefined;
  const at: AtMoment = () => {
    if (cluster.machine('node004').server) flags ??= cluster.machine('node004').runningFlags;
    return undefined;
  };
  const run = await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }, { at });
  expect(said(run)).toBe('');
  expect(['quota-backend-bytes', 'log-level', 'max-txn-ops'].map(flag => flags?.get(flag))).toEqual([
    '1073741824',
    'debug',
    undefined,
  ]);
  expect(JSON.stringify(run.events)).toContain("node004 starts with the members' options");
});

test('start-member gives a node its role back, so that the member survives a boot', async () => {
  const cluster = await memoryCluster({ voters: 5 });
  await runOn(cluster, 'backup-member', { node: 'node003' });
  expect(said(await runOn(cluster, 'start-member', { node: 'node003' }))).toBe('');
  cluster.machine('node003').powerOff();
  await cluster.pass(5);
  cluster.machine('node003').powerOn();
  await cluster.pass(SETTLE_S);
  expect(votersOf(cluster)).toHaveLength(5);
});

test('start-member does not start a unit that lacks an option of the members', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  await runOn(cluster, 'backup-member', { node: 'node003' });
  await cluster.platform.configure(cluster, { 'quota-backend-bytes': '4294967296' });
  await cluster.pass(SETTLE_S);
  const { run } = (await statusOn(cluster)).advice;
  expect(run).toEqual({ playbook: 'start-member', inputs: { node: 'node003' }, allow: ['voters-down'] });

  const quotas = new Set<number | undefined>();
  cluster.etcd.onSettled = () => quotas.add(cluster.machine('node003').server?.settings.quotaBytes);
  expect(said(await runOn(cluster, 'start-member', { node: 'node003' }, { allow: ['voters-down'] }))).toBe('');
  expect([...quotas]).toEqual([undefined, 2 ** 32]);
});

test('a stale copy is refused, and status then has the command that replaces the member', async () => {
  const cluster = await afterSlip('bcm, back up one of 3: stop after the reinstallation for node003');
  const { events } = await runOn(cluster, 'restore-member', { node: 'node003' }, { allow: ['voters-down'] });
  expect(events.at(-1)).toMatchObject({ next: ['quorate status'] });
  expect((await statusOn(cluster)).advice.command).toBe('quorate run replace-failed-member -e node=node003');
});

describe('a node that dies in the trial overlay', () => {
  async function setOptions(then: 'kill' | undefined) {
    const cluster = await memoryCluster({ voters: 3 });
    let dead = '';
    const at: AtMoment = () => {
      const trial = cluster.bcm.state.objects.configurationoverlay.find(({ name }) => name.endsWith('-new-options'));
      if (dead !== '' || !trial) return undefined;
      dead = String(trial.values.nodes);
      takeAway(cluster, dead);
      return then;
    };
    const run = await runOn(cluster, 'set-options', { options: { 'max-wals': 9 } }, { at });
    await cluster.pass(130);
    return { cluster, dead, run };
  }

  test('is taken out of that overlay by the undo', async () => {
    const { cluster, dead, run } = await setOptions(undefined);
    expect(run.events.at(-1)).toMatchObject({ undo: { done: [`Set the options on ${dead}`], left: [] } });
    expect(cluster.bcm.state.objects.configurationoverlay.map(({ name }) => name)).toEqual(['kube-default-etcd']);
  });

  test('can be replaced without an undo', async () => {
    const { cluster, dead } = await setOptions('kill');
    expect(said(await runOn(cluster, 'replace-failed-member', { node: dead, replacement: 'node004' }))).toBe('');
    expect(votersOf(cluster)).toEqual([...THREE.filter(node => node !== dead), 'node004']);
  });
});

test('a learner that is in sync replaces a voter that never comes back', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  await addLearner(cluster, 'node004');
  takeAway(cluster, 'node001');
  await cluster.pass(SETTLE_S);
  const commands = (await statusOn(cluster)).fallback?.plan.map(({ command }) => command);
  expect(commands?.[0]).toBe('quorate run replace-failed-member -e node=node001 -e replacement=node004');
  expect(commands?.join()).not.toContain('cancel-add');
  expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node001', replacement: 'node004' }))).toBe('');
});

test('under kubeadm, a learner that has founded its own cluster is added again', async () => {
  const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
  await runOn(cluster, 'remove-member', { node: 'node003' });
  await addLearner(cluster, 'node003');
  const machine = cluster.machine('node003');
  machine.stop();
  machine.disk.remove(`${machine.dataPaths.directory}/member`);
  const manifest = '/etc/kubernetes/manifests/etcd.yaml';
  machine.disk.writeText(manifest, machine.disk.text(manifest)?.replace('state=existing', 'state=new') ?? '');
  await cluster.pass(SETTLE_S);
  expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node003' }))).toBe('');
  expect(votersOf(cluster)).toEqual(THREE);
});

describe('for a cluster that has started empty, and of which nothing is recorded, status', () => {
  const ONLY_A_COPY = 'bcm, back up one of 1: skip the copy of 7.2 for node001';

  test.each([
    [ONLY_A_COPY, 'the copy /cm/shared/etcd-backups/node001/etcd has older data'],
    ['bcm, back up one of 1: name node005 in the commit of 7.2 for node001', '/var/lib/etcd on node001 has older data'],
  ])('reports an error until the user accepts the cluster: %s', async (slip, text) => {
    const cluster = await afterSlip(slip);
    expect(await screenOf(cluster)).toContain(text);
    expect((await runOn(cluster, 'snapshot', {})).outcome).toBe('done');
    expect(said(await runOn(cluster, 'compact', {}))).toContain(text);
    expect(await screenOf(cluster)).toContain(text);
    await acceptOn(cluster);
    expect(await screenOf(cluster)).not.toContain('older data');
    expect((await runOn(cluster, 'compact', {})).outcome).toBe('done');
  });

  test('advises no command once the new cluster has more writes than the older data', async () => {
    const cluster = await afterSlip(ONLY_A_COPY);
    for (let i = 0; i < 20; i += 1) cluster.write();
    const { causes, advice } = await statusOn(cluster);
    expect(causes).toMatchObject([{ kind: 'empty-members-run' }]);
    expect(advice.command).toBeFalsy();
  });

  test.each(['bcm', 'systemd'] as const)(
    'does not suspect an empty start merely because a founding member was removed, under %s',
    async platform => {
      const cluster = await memoryCluster({ platform, voters: 3 });
      await cluster.pass(SETTLE_S);
      for (let i = 0; i < 5; i += 1) cluster.write();
      await removeNode(cluster, 'node001');
      expect((await checkStatusOn(cluster)).recording.situation.olderData).toMatchObject({ found: [], unsearched: 0 });
      expect((await checkStatusOn(cluster)).recording.situation.olderData).toBeUndefined();
    },
  );
});

describe('for the backup of a member, while the others have a quorum, status', () => {
  async function backedUpElsewhere(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3 });
    expect((await runOn(cluster, 'backup-member', { node: 'node003' })).outcome).toBe('done');
    emptyDisk(cluster, 'node003');
    forgetCluster(cluster);
    return cluster;
  }

  test('recognizes the backup by its marker, without a record of the run, and advises restore-member', async () => {
    const cluster = await backedUpElsewhere();
    const run = (await statusOn(cluster)).advice.run ?? expect.unreachable();
    expect(run.playbook).toBe('restore-member');
    expect((await runOn(cluster, run.playbook, run.inputs, run)).outcome).toBe('done');
    expect(votersOf(cluster)).toEqual(THREE);
  });

  test('names a backup that was made by hand, but does not advise restoring it', async () => {
    const screen = await screenOf(await afterSlip('bcm, back up one of 3: stop after the reinstallation for node003'));
    expect(screen).toContain('/cm/shared/etcd-backups/node003 cannot be put back: no marker');
    expect(screen).toContain('type next: quorate run replace-failed-member');
  });
});
