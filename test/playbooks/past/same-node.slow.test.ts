// `status`, the playbooks and the guard must agree on what a node is, and each step must work from each of its states.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../../src/cli/status/status-report.ts';
import { MANIFEST } from '../../../src/host/scripts/find-api-server.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { KUBEADM_MANAGE } from '../../../src/platforms/bcm/kubeadm-manage.ts';
import { addUnstartedMember, breakPeerUrl } from '../../../src/stage/by-hand.ts';
import { addVoter, announceLearner, saveSnapshot } from '../../support/changes-by-hand.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { addIdleNodes } from '../bcm/site.ts';
import { said } from '../maintenance/watch.ts';
import { stageSlips, trialCalled } from './trials.ts';
import { SETTLE_S } from './witness.ts';

const THREE = ['node001', 'node002', 'node003'];
const OVERLAY = 'configurationoverlay; use kube-default-etcd';

const votersOf = ({ healthyVoters }: MemoryCluster) => healthyVoters.map(({ host }) => host.name);
const screenOf = async (cluster: MemoryCluster) => renderStatus(await statusOn(cluster));
const afterSlips = async (title: string) => (await stageSlips(trialCalled(title))).cluster;

async function followPlan(cluster: MemoryCluster): Promise<void> {
  const stage = stageOn(cluster);
  for (const { command } of (await stage.status()).plan) {
    expect(await stage.type(command), command).toMatchObject({ exitCode: 0 });
    await stage.settle();
  }
}

test.each(['remove-member', 'docs/article/remove-member.yml'])(
  '%s stops a voter that runs outside the overlay',
  async name => {
    const cluster = await memoryCluster({ voters: 3 });
    await stageOn(cluster).retire('node003');
    await cluster.pass(SETTLE_S);
    cluster.machine('node003').start();
    await cluster.pass(SETTLE_S);
    const playbook = name.endsWith('.yml') ? readFileSync(name, 'utf8') : name;
    expect(said(await runOn(cluster, playbook, { node: 'node003' }))).toBe('');
    expect(votersOf(cluster)).toEqual(['node001', 'node002']);
  },
);

test("a stopped voter in the learners' overlay is not replaced while its data are intact", async () => {
  const cluster = await afterSlips('bcm, add to 2: skip 6.5 for node003');
  await stageOn(cluster).stop('node003');
  expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node003' }))).toContain('its data are intact');
});

describe('the plan of status', () => {
  test('does not extend the cluster onto a node that is off', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    await stageOn(cluster).takeAway('node005');
    await cluster.cmsh(`${OVERLAY}; append nodes node005; commit`);
    await cluster.pass(SETTLE_S);
    // Beside a single voter, such a node cannot be told from a member that a recovery by hand has left out.
    const { plan, advice } = await statusOn(cluster);
    const removal = 'quorate run remove-member -e node=node005';
    expect(plan.map(({ action }) => action)).toEqual(['bring node005 back']);
    expect(advice.reason).toContain(`Only if node005 never comes back: ${removal}`);

    expect(await stageOn(cluster).type(removal)).toMatchObject({ exitCode: 0 });
    await followPlan(cluster);
    expect(votersOf(cluster)).toEqual(THREE);
  });

  test('passes over a spare node that the playbook would refuse', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    cluster.machine('node002').disk.remove('/cm/local/apps/etcd');
    expect(said(await runOn(cluster, 'extend-to-three', { nodes: THREE }))).toContain('cm-etcd');
    await followPlan(cluster);
    expect(votersOf(cluster)).toEqual(['node001', 'node003', 'node004']);
  });

  test('skips an unsuitable spare node on a large site with a second network too', async () => {
    const cluster = await memoryCluster({ voters: 1, site: ['second-network'] });
    await addIdleNodes(cluster, 20);
    cluster.machine('node002').disk.remove('/cm/local/apps/etcd');
    await followPlan(cluster);
    expect(votersOf(cluster)).toEqual(['node001', 'node003', 'node004']);
  });

  test.each<[playbook: string, voters: number, strike: (cluster: MemoryCluster) => unknown]>([
    [
      'update-api-servers',
      3,
      ({ apiHost: { disk } }) => disk.writeText(MANIFEST, disk.text(MANIFEST).replace(',https://10.141.0.3:2379', '')),
    ],
    ['extend-to-three', 1, () => {}],
    ['replace-failed-member', 3, cluster => stageOn(cluster).loseData('node003')],
  ])('asks to install a missing cm-kubeadm-manage before %s', async (playbook, voters, strike) => {
    const cluster = await memoryCluster({ voters, bcm: '11', site: ['no-kubeadm-manage'] });
    saveSnapshot(cluster);
    await strike(cluster);
    await cluster.pass(SETTLE_S);
    const [first, ...rest] = (await statusOn(cluster)).plan;
    expect(first).toEqual({ action: `install ${KUBEADM_MANAGE}`, hint: expect.stringContaining('download') });
    expect(rest).toMatchObject([{ run: { playbook } }]);
    expect(said(await runOn(cluster, playbook, rest[0].run.inputs))).toContain(`has no ${KUBEADM_MANAGE}`);
    cluster.machine('headnode').disk.writeText(KUBEADM_MANAGE, 'a program', 0o755);
    expect((await statusOn(cluster)).plan).toEqual(rest);
  });

  test('asks to install a missing cm-kubeadm-manage before a restore on fewer nodes', async () => {
    const cluster = await memoryCluster({ voters: 3, bcm: '11', site: ['no-kubeadm-manage'] });
    cluster.write();
    saveSnapshot(cluster);
    for (const node of ['node002', 'node003']) await stageOn(cluster).takeAway(node);
    const { plan } = (await statusOn(cluster)).fallback;
    const at = plan.findIndex(({ run }) => run?.playbook === 'restore-cluster');
    expect(plan[at - 1].action).toBe(`install ${KUBEADM_MANAGE}`);
  });

  test('names the settings that a single member on localhost lacks, as the playbook does', async () => {
    const cluster = await memoryCluster({ platform: 'systemd', voters: 1 });
    const url = 'http://localhost:2380';
    await breakPeerUrl(stageOn(cluster), 'node001', url);
    const machine = cluster.machine('node001');
    setFlags(machine, { 'listen-peer-urls': url, 'initial-advertise-peer-urls': url });
    machine.stop();
    machine.start();
    await cluster.pass(SETTLE_S);
    const screen = await screenOf(cluster);
    expect(screen).not.toContain('extend-to-three');
    expect(screen).toContain('--initial-advertise-peer-urls');
    expect(said(await runOn(cluster, 'extend-to-three', { nodes: THREE }))).toContain('--initial-advertise-peer-urls');
  });
});

describe('the peer URL in the member list', () => {
  test.each(
    ['mistype the address', 'give the client port', 'give the wrong scheme'].flatMap(slip => [
      `bcm, add to 2: ${slip} in 6.2 for node003, and stop after 6.3 for node003`,
      `bcm, extend 1: ${slip} in 6.2 for node002, and forget --learner in 6.2 for node002, and stop after 6.3 for node002`,
      `systemd, extend 1: ${slip} in member add for node002, and forget --learner in member add for node002, and stop after start for node002`,
    ]),
  )('is named by status as the likely cause after: %s', async title => {
    const screen = await screenOf(await afterSlips(title));
    expect(screen).toContain('was added with the peer URL');
    expect(screen).not.toMatch(/Set --initial-cluster|newer-data/);
  });

  test('may have a host name', async () => {
    const cluster = await memoryCluster({ voters: 2 });
    await addUnstartedMember(stageOn(cluster), 'node003', 'learner', 'https://node003:2380');
    expect(await screenOf(cluster)).not.toContain('was added with the peer URL');
    await followPlan(cluster);
    expect(votersOf(cluster)).toEqual(THREE);
  });
});

describe('a role from outside the overlays', () => {
  const withRoleOn = (object: string) =>
    afterSlips(`bcm, add to 2: assign the role to the ${object} in 6.3 for node003, and stop after 6.3 for node003`);

  test('is removed from the device by add-member', async () => {
    const cluster = await withRoleOn('device');
    expect(said(await runOn(cluster, 'add-member', { node: 'node003' }))).toBe('');
    expect(votersOf(cluster)).toEqual(THREE);
    expect(cluster.bcm.state.objects.device.find(({ name }) => name === 'node003')?.roles).toEqual([]);
  });

  test('is named if it comes from a category', async () => {
    const cluster = await withRoleOn('category');
    const command = "cmsh -c 'category; use default; roles; unassign etcd::host; commit'";
    expect(said(await runOn(cluster, 'add-member', { node: 'node003' }))).toContain(command);
    expect((await statusOn(cluster)).advice.command).toBe(command);
  });
});

test("after a copy of its data has run elsewhere, a member stays on its node, and is not asked at the copy's URL", async () => {
  const cluster = await afterSlips('bcm, back up one of 3: take the data of node001 in the copy of 7.2 for node003');
  const { causes } = await statusOn(cluster);
  expect(causes[0]?.text).toMatch(/^etcd lists the member on node001 as node003/);
  expect(causes.map(({ kind }) => kind)).not.toContain('removed-member-runs');
  const { commands } = await runOn(cluster, 'remove-member', { node: 'node004' }, { check: true });
  expect(commands.filter(command => /10\.141\.0\.3:2379.*hashkv/.test(command))).toEqual([]);
});

describe("a learners' overlay whose quota is below the size of the database", () => {
  const EXAMPLE = readFileSync('docs/article/add-member.yml', 'utf8');

  async function withOldOverlay(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 2 });
    await cluster.platform.configure(cluster, { 'quota-backend-bytes': '8388608' });
    await cluster.pass(SETTLE_S);
    await addVoter(cluster, 'node003');
    await cluster.cmsh(`${OVERLAY}; roles; use etcd::host; set options "--quota-backend-bytes=1073741824"; commit`);
    await cluster.pass(SETTLE_S);
    await stageOn(cluster).fillHistory();
    return cluster;
  }

  test('stops all writes if a learner is started in it by hand', async () => {
    const cluster = await withOldOverlay();
    await announceLearner(cluster, 'node004');
    await cluster.cmsh(`${OVERLAY}-learners; append nodes node004; commit`);
    await cluster.pass(SETTLE_S);
    expect([cluster.write(), cluster.write()]).toEqual([true, false]);
  });

  test("is refused in a playbook that keeps its options, and brought up to date by the manual's example", async () => {
    const cluster = await withOldOverlay();
    const keeping = EXAMPLE.replace(
      'options: "{{ site.learner_options }}"',
      'options_present: [--initial-cluster-state=existing]',
    );
    const refused = await runOn(cluster, keeping, { node: 'node004', even: true });
    expect(said(refused)).toContain('small-quota');
    expect(refused.events.filter(({ type }) => type === 'changing')).toEqual([]);
    expect(said(await runOn(cluster, EXAMPLE, { node: 'node004', even: true }))).toBe('');
  });
});

test.each(['bcm', 'systemd'] as const)(
  'under %s, the restore that snapshot-without-quorum prints is not refused',
  async platform => {
    const cluster = await memoryCluster({ platform, voters: 3, version: '3.5.16' });
    cluster.write();
    const stage = stageOn(cluster);
    for (const node of ['node002', 'node003']) await stage.takeAway(node);
    await cluster.pass(SETTLE_S);
    const { events } = await runOn(cluster, 'snapshot-without-quorum', { node: 'node001' });
    const [command] = /quorate run restore-cluster[^"]*/.exec(JSON.stringify(events)) ?? [];
    expect(await stage.type(command)).toMatchObject({ exitCode: 0 });
  },
);

test('status does not count a member that was replaced among the lost nodes', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3, version: '3.5.16' });
  const stage = stageOn(cluster);
  await stage.takeAway('node003');
  await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
  cluster.write();
  for (const node of ['node002', 'node004']) await stage.takeAway(node);
  await cluster.pass(SETTLE_S);
  const actions = (await stage.status()).fallback?.plan.map(({ action }) => action);
  expect(actions).toContain('make sure that node002, node004 are off, and stay off');
});

test('status reports that a replaced member which is switched on after a restore predates the restore', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3, version: '3.5.16' });
  const stage = stageOn(cluster);
  await stage.takeAway('node003');
  await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
  cluster.write();
  const inputs = {
    nodes: 'node001,node002,node004',
    lost: 'node003',
    snapshot: saveSnapshot(cluster),
    despite_quorum: true,
  };
  expect(said(await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'newer-data'] }))).toBe('');
  await stage.bringBack('node003');
  await cluster.pass(SETTLE_S);
  expect(JSON.stringify((await statusOn(cluster)).causes)).toMatch(/node003[^"]*from before a restore/);
});

test('the hint "only cut off" names the unreachable node, and not the node with a damaged log', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3, version: '3.5.16' });
  const stage = stageOn(cluster);
  cluster.write();
  await stage.damage('node002', 'log');
  await stage.takeAway('node003');
  await cluster.pass(SETTLE_S);
  const hints = JSON.stringify(await statusOn(cluster)).match(/If [^."]* only cut off/g);
  expect(new Set(hints)).toEqual(new Set(['If node003 is only cut off']));
});
