// Something breaks during a run. The printed commands must then finish the procedure or roll it back.
import { expect, test } from 'vitest';
import { recordedEnding } from '../../../src/cli/output/ending/ending.ts';
import { renderStatus } from '../../../src/cli/status/status-report.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { after, nextOf, operatorAt, printedRestore, rollBackCommand } from './operator.ts';

const MIGRATE = 'quorate run migrate-member -e from=node001 -e to=node002';

async function scene(voters: number, platform = 'bcm') {
  const cluster = await memoryCluster({ voters, platform });
  cluster.write();
  return { cluster, ...operatorAt(cluster) };
}

const votersOf = cluster => cluster.healthyVoters.map(({ host }) => host.name).toSorted();
const textsOf = (events, wanted) => JSON.stringify(events.filter(({ type }) => type === wanted));

test.each([
  ['bcm', 'status'],
  ['bcm', 'the run'],
  ['systemd', 'the run'],
])(
  'under %s, a closed peer port is named, and once it is open, the command of %s finishes',
  async (platform, source) => {
    const { cluster, status, type } = await scene(1, platform);
    cluster.etcd.closedPeerPorts.add('node001');
    const failed = await type(MIGRATE);
    expect(textsOf(failed.events, 'ended')).toContain('Unless that is opened');
    expect(textsOf(failed.events, 'progress')).toContain('cannot connect to the peer port');
    expect(failed.error.message).toContain('cannot connect to the peer port at https://10.141.0.1:2380');
    await cluster.pass(300);
    expect((await status()).advice).toMatchObject({ command: null, reason: expect.stringContaining('port 2380') });

    cluster.etcd.closedPeerPorts.clear();
    await cluster.pass(30);
    const command = source === 'status' ? (await status()).advice.command : nextOf(failed).at(-1);
    const { error, events } = await type(command);
    expect(error).toBeUndefined();
    expect(textsOf(events, 'warning')).not.toContain('the plan is incomplete');
    const firstStart = events.find(({ type, where }) => type === 'changing' && where.module !== 'etcd_snapshot');
    expect(firstStart.atMs - events[0].atMs).toBeLessThan(30_000);
    expect(votersOf(cluster)).toEqual(['node002']);
  },
);

test('if the only voter dies during an addition, the plan saves the writes that the learner has', async () => {
  const { cluster, status, type } = await scene(1);
  await type(
    MIGRATE,
    after('Wait until node002 has caught up', () => 'stop'),
  );
  cluster.write();
  cluster.machine('node001').powerOff();
  await cluster.pass(30);
  const { plan } = (await status()).fallback;
  expect(JSON.stringify(plan)).not.toContain('resume');
  const saved = await type(plan[0].command);
  expect(saved.error).toBeUndefined();
  expect((await type(printedRestore(saved))).error).toBeUndefined();
  expect(votersOf(cluster)).toContain('node002');
  expect(await stageOn(cluster).checkWrites()).toMatchObject({ acknowledged: 2, lost: 0 });
});

test('a restore is remembered after a failed resume, and so is the API server that it has stopped', async () => {
  const { cluster, status, type } = await scene(3);
  const powerOff = after('Take all nodes out', () => cluster.machine('node003').powerOff());
  const failed = await type(await rollBackCommand(cluster), powerOff);
  expect((await type(nextOf(failed).at(-1))).error).toBeDefined();
  const { causes, fallback } = await status();
  expect(causes.find(({ kind }) => kind === 'run-unfinished').text).toContain('restore-cluster');
  const [protection, choice, start] = fallback.plan;
  expect(protection.command).toBe('quorate run protect-data -e nodes=node003');
  expect((await type(protection.command)).error).toBeUndefined();
  expect(choice.hint).toMatch(/restore-cluster .*-e lost=node003/);
  expect(start.action).toContain('with the old data, which gives up the restore');
  expect((await type(start.command)).error).toBeUndefined();
  // The stand-in may restart the API server when the overlay gains a node, but that cannot be relied on.
  await cluster.pass(90);
  await stageOn(cluster).breakApiServer('stopped');
  expect((await status()).advice.command).toBe('quorate run start-api-servers');
});

test('an extension that has stopped at two voters is remembered after a failed resume', async () => {
  const { cluster, status, type } = await scene(1, 'systemd');
  const stopped = await type(
    'quorate run extend-to-three -e nodes=node001,node002,node005',
    after('Promote node002', () => 'stop'),
  );
  cluster.machine('node005').powerOff();
  expect((await type(nextOf(stopped).at(-1))).error).toBeDefined();
  const { plan, fallback } = await status();
  expect(plan.slice(0, 2)).toMatchObject([{ action: 'bring node005 back' }, { command: nextOf(stopped).at(-1) }]);
  expect((await type(fallback.plan[0].command)).error).toBeUndefined();
  expect(votersOf(cluster)).toHaveLength(3);
  expect((await status()).causes.map(({ kind }) => kind)).not.toContain('run-unfinished');
});

test('after Ctrl-C in a migration, the run and status name the way back, and a declined resume is not advised', async () => {
  const { cluster, status, type } = await scene(1);
  const stopped = await type(
    MIGRATE,
    after('Start node002', () => 'stop'),
  );
  await cluster.pass(90);
  expect((await status()).causes).toMatchObject([
    {
      evidence: ['its inputs: from=node001 to=node002', 'finishing it would remove node001'],
      command: nextOf(stopped)[0],
      hint: expect.stringContaining('quorate run cancel-add -e node=node002'),
    },
  ]);
  await stopped.resume({ prompts: { ask: async () => false } });
  expect((await status()).advice.command).toBe('quorate run cancel-add -e node=node002');
  const [back] = stopped.events.at(-1).back;
  expect((await type(back)).error).toBeUndefined();
  expect((await status()).causes.map(({ kind }) => kind)).toEqual(['voters-few']);
});

test.each(['bcm', 'systemd', 'kubeadm'])(
  'under %s, the run and status print how to roll back a migration that has stopped the old member',
  async platform => {
    const { cluster, status, type } = await scene(3, platform);
    const stop = after('Wait until etcd has stopped on node003', () => 'stop');
    const { events } = await type('quorate run migrate-member -e from=node003 -e to=node004', stop);
    expect(recordedEnding(events).advice.choices.slice(-3)).toMatchObject([
      { purpose: 'To continue the run', command: expect.stringMatching(/^quorate resume \S+$/) },
      { purpose: 'To take its changes back instead', command: 'quorate run start-member -e node=node003' },
      {
        cost: `removes node004 for good${platform === 'bcm' ? '; takes off its mark as a data node' : ''}`,
        command: expect.stringMatching(/^quorate run remove-member -e id=\w+( -e unmark=true)?$/),
      },
    ]);
    await cluster.pass(90);
    const back = ['quorate run start-member -e node=node003', 'quorate run remove-member -e node=node004'];
    expect(renderStatus(await status())).toContain(
      `instead: ${back[0]}\n  → And after that (removes node004 for good):\n      ${back[1]}\n`,
    );
    for (const command of back) expect((await type(command)).error).toBeUndefined();
    expect(votersOf(cluster)).toEqual(['node001', 'node002', 'node003']);
  },
);

test('a login that is rejected after a reinstallation ends the wait for the node', async () => {
  const { cluster, type } = await scene(3);
  const machine = cluster.machine('node003');
  const { error } = await type(`quorate run replace-online-member -e node=node003 -e boot=${machine.bootId}`, () => {
    if (!machine.isOn) machine.login = 'refused';
  });
  expect(error.message).toMatch(/^node003 is up, but /);
});

test('a resume that lacks an input is not offered again', async () => {
  const { type } = await scene(3);
  const resumed = await (await type('quorate run restore-cluster -e nodes=node001')).resume();
  expect(resumed.outcome).toBe('failed');
  expect(nextOf(resumed).join()).not.toContain('resume');
});

test("status leaves the learner of a user's playbook to its resume, although no input names it", async () => {
  const { cluster, status, type, earlierRuns } = await scene(1);
  await type(
    MIGRATE,
    after('Start node002', () => 'stop'),
  );
  await cluster.pass(90);
  for await (const { header } of earlierRuns()) Object.assign(header.about, { playbook: 'retire.yml', inputs: {} });
  expect((await status()).plan.map(({ command }) => command)).toEqual([expect.stringMatching(/^quorate resume/)]);
});
