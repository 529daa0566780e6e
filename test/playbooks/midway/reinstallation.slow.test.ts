// A run has stopped while one of its nodes is outside the members, or in the installer. `status` names the state of that
// node, and its advice ends with three voters.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { after, operatorAt } from './operator.ts';

const statusOf = (cluster, node) => cluster.bcm.state.objects.device.find(({ name }) => name === node).values.status;
const kindsIn = ({ causes }) => causes.map(({ kind }) => kind).filter(kind => kind !== 'backup-missing');
const votersOf = cluster => cluster.healthyVoters.map(({ host }) => host.name).toSorted();
const listedNodes = ({ healthyVoters: [voter] }) =>
  voter.data.database.members.map(({ peerUrls }) => `node00${new URL(peerUrls[0]).hostname.at(-1)}`);
const ALL = ['node001', 'node002', 'node003'];

async function passUntil(cluster, isReached) {
  for (let seconds = 0; seconds < 300 && !isReached(); seconds += 1) await cluster.pass(1);
  expect(isReached()).toBe(true);
}

describe.each(['learner', 'rsync'])('a reinstallation with way=%s', way => {
  const allow = way === 'rsync' ? ' --allow voters-down' : '';

  async function begin(site, at) {
    const cluster = await memoryCluster({ voters: 3, site });
    await cluster.cmsh('device; use node002; set datanode yes; commit');
    const operator = operatorAt(cluster);
    const boot = cluster.machine('node002').bootId;
    const command = `quorate run replace-online-member -e node=node002 -e way=${way} -e boot=${boot}${allow}`;
    return { cluster, ...operator, run: await operator.type(command, at?.(cluster)) };
  }

  const killAtReboot = cluster => () => (cluster.machine('node002').isOn ? undefined : 'kill');

  async function expectResumeToFinish({ cluster, status, type }) {
    const { advice, plan } = await status();
    expect(advice.command).toMatch(/^quorate resume /);
    expect(JSON.stringify(plan)).not.toContain('node004');
    expect((await type(advice.command + allow)).error).toBeUndefined();
    expect(votersOf(cluster)).toEqual(ALL);
  }

  test.each([
    ['', false],
    [', also after a resume has failed', true],
  ])('whose installer has failed is repaired first%s', async (_, hasResumed) => {
    const scene = await begin(['installer-fails']);
    const { cluster, status, type, run } = scene;
    expect(run.error.message).toContain('INSTALLER_FAILED');
    if (hasResumed) await type(`quorate resume ${[...cluster.journals.keys()].at(-1)}${allow}`);

    const report = await status();
    expect(kindsIn(report)).toEqual(['installation-failed', 'run-unfinished']);
    expect(report.advice.command).toBeNull();
    expect(report.plan.map(({ action }) => action).slice(0, 2)).toEqual([
      'repair the installation of node002',
      'resume the run, or take it back',
    ]);
    expect(JSON.stringify(report.plan)).not.toContain('node004');
    expect(report.fallback.nodes).toEqual(['node002']);
    expect(report.fallback.plan[0].command).toContain('node004');

    await cluster.cmsh(/cmsh -c '([^']*)'/.exec(report.plan[0].hint)[1]);
    await passUntil(cluster, () => statusOf(cluster, 'node002') === 'INSTALLING');
    await expectResumeToFinish(scene);
  });

  test('that was killed is resumed at once, although the installer answers ssh and waits for its confirmation', async () => {
    const scene = await begin([], killAtReboot);
    await scene.cluster.pass(120);
    expect(scene.cluster.machine('node002').installer).toBeDefined();
    expect((await scene.status()).causes[0].text).toBe(
      'the installer of node002 waits for a person to confirm its FULL install',
    );
    await expectResumeToFinish(scene);
  });

  test('whose node is off is resumed only when that is on again, and keeps its install mode', async () => {
    const scene = await begin([], killAtReboot);
    const { cluster, status } = scene;
    await cluster.pass(120);
    cluster.machine('node002').powerOff();
    await cluster.pass(60);

    const report = await status();
    expect(kindsIn(report)).toEqual(['node-off', 'run-unfinished']);
    expect(report.advice.command).toBeNull();
    expect(JSON.stringify(report.plan)).not.toMatch(/node004|NOSYNC/);
    expect(report.fallback.plan[0].command).toContain('node004');

    cluster.machine('node002').powerOn();
    await cluster.pass(60);
    await expectResumeToFinish(scene);
  });
});

test('if somebody gives the wiped node its role back, status advises a replacement, and no resume', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const { status, type } = operatorAt(cluster);
  const at = after('Reinstall node002', () => 'stop');
  const boot = cluster.machine('node002').bootId;
  await type(`quorate run replace-online-member -e node=node002 -e way=rsync -e boot=${boot} --allow voters-down`, at);
  await cluster.cmsh('configurationoverlay; use kube-default-etcd; append nodes node002; commit');
  await cluster.pass(300);
  const { advice } = await status();
  expect(advice.command).toBe('quorate run replace-failed-member -e node=node002');
  expect((await type(advice.command)).error).toBeUndefined();
  expect(votersOf(cluster)).toEqual(ALL);
});

describe.each(['bcm', 'systemd', 'kubeadm'])('under %s, if the node that is to join goes off', platform => {
  test.each([
    ['extend-to-three -e nodes=node001,node002,node003', 1, 'node003', ALL],
    ['replace-failed-member -e node=node003 -e replacement=node005', 3, 'node005', null],
  ])('status brings it back before it resumes %s', async (words, voters, node, wanted) => {
    const cluster = await memoryCluster({ voters, platform });
    if (voters === 3) cluster.machine('node003').powerOff();
    await cluster.pass(30);
    const { status, type } = operatorAt(cluster);
    const isHalfway = () => cluster.healthyVoters.length === 2 && !listedNodes(cluster).includes('node003');
    await type(`quorate run ${words}`, ({ event }) => (event?.type === 'ended' && isHalfway() ? 'stop' : undefined));
    cluster.machine(node).powerOff();
    await cluster.pass(60);

    const { advice, plan, fallback } = await status();
    expect(advice.command).toBeNull();
    expect(plan[0].action).toBe(`bring ${node} back`);
    expect(JSON.stringify(plan)).not.toContain('node004');
    expect(JSON.stringify(fallback.plan)).toContain('node004');

    cluster.machine(node).powerOn();
    await cluster.pass(60);
    expect((await type((await status()).advice.command)).error).toBeUndefined();
    expect(votersOf(cluster)).toEqual(wanted ?? ['node001', 'node002', node]);
  });
});
