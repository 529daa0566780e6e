// A procedure that must not begin changes nothing, says why, and names a next command that is not refused in its turn.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { updateMember } from '../../src/memory-cluster/membership.ts';
import {
  addLearner,
  announceLearner,
  loseData,
  memberOn,
  removeNode,
  stopForGood,
} from '../support/changes-by-hand.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';

type Prepare = (cluster: MemoryCluster) => unknown;

const OTHER_BOOT = '00000000-0000-4000-8000-00000000dead';
const healthy: Prepare = () => undefined;
const learner: Prepare = cluster => addLearner(cluster, 'node004');
const failed: Prepare = cluster => loseData(cluster, 'node003');
const stopped: Prepare = cluster => stopForGood(cluster, 'node003');
const backedUp: Prepare = cluster => runOn(cluster, 'backup-member', { node: 'node003' });
const removed: Prepare = cluster => removeNode(cluster, 'node003');
const off: Prepare = cluster => cluster.machine('node003').powerOff();
const unstarted: Prepare = cluster => announceLearner(cluster, 'node004');
const wrongUrl: Prepare = cluster =>
  updateMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, 'node003').id, ['https://wrong:2380']);

/** Runs a command line such as `add-member -e node=node004`. */
function typed(cluster: MemoryCluster, line: string): Promise<MemoryRun> {
  const [playbook = '', ...inputs] = line.replace(/^quorate run /, '').split(' -e ');
  return runOn(cluster, playbook, Object.fromEntries(inputs.map(input => input.split('='))));
}

const nextOf = ({ events }: MemoryRun): readonly string[] =>
  events.find(event => event.type === 'run-ended')?.next ?? [];
const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');

describe('after a refusal, the first command that the run suggests succeeds', () => {
  test.each<[command: string, voters: number, prepare: Prepare, reason: string]>([
    ['add-member -e node=node004', 3, healthy, '4 voters tolerate no more failures than 3'],
    ['add-member -e node=node005 -e even=true', 3, learner, 'node004 at https://10.141.0.4:2380 blocks the addition'],
    ['add-member -e node=node005 -e even=true', 3, unstarted, 'a member that never started'],
    ['add-member -e node=node004 -e even=true', 3, wrongUrl, 'etcd lists node003 at https://wrong:2380'],
    ['extend-to-three -e nodes=node002,node003', 1, healthy, 'node001 would still be a member'],
    ['extend-to-three -e nodes=node001,node002,node004', 3, healthy, 'node003 would still be a member'],
    ['extend-to-three -e nodes=node001,node002,node003', 4, healthy, 'node004 would still be a member'],
    ['extend-to-three -e nodes=node001,node002,node003', 3, learner, 'node004 would still be a member'],
    ['extend-to-three -e nodes=node002,node003,node004', 1, healthy, 'node001 would still be a member'],
    ['remove-member -e node=node001', 1, healthy, 'node001 is the only voter'],
    ['cancel-add -e node=node003', 3, healthy, 'node003 is already a voter'],
    ['replace-failed-member -e node=node004', 3, healthy, 'node004 is not a member'],
    ['replace-failed-member -e node=node003 -e replacement=node002', 3, failed, 'node002 is already a voter'],
    ['replace-failed-member -e node=node003', 3, off, 'node003 does not answer'],
    ['replace-failed-member -e node=node003', 3, stopped, 'its data are intact'],
    ['migrate-member -e from=node004 -e to=node003', 3, healthy, 'node004 is not a member, but node003 is'],
    ['migrate-member -e from=node003 -e to=node002', 3, healthy, 'node002 is already a voter'],
    ['migrate-member -e from=node003 -e to=node002', 4, healthy, 'node002 is already a voter'],
    ['migrate-member -e from=node003 -e to=node002', 3, backedUp, 'node002 is already a voter'],
    ['migrate-member -e from=node003 -e to=node002', 4, backedUp, 'node002 is already a voter'],
    ['migrate-member -e from=node003 -e to=node002', 3, removed, 'node002 is already a voter'],
    [
      'replace-failed-member -e node=node003 -e replacement=node002 -e despite_data=true',
      3,
      backedUp,
      'node002 is already a voter',
    ],
    ['replace-online-member -e node=node003', 3, healthy, 'this wipes the disk of node003'],
    [`replace-online-member -e node=node003 -e boot=${OTHER_BOOT}`, 3, healthy, 'has rebooted since'],
    [`replace-online-member -e node=node004 -e boot=${OTHER_BOOT}`, 3, learner, 'has rebooted since'],
    ['restore-member -e node=node004', 3, healthy, 'node004 is no longer a voter'],
    ['start-member -e node=node004', 3, healthy, 'node004 is not a member'],
    ['preflight', 3, learner, 'the cluster has a learner'],
  ])('%s (%#)', async (command, voters, prepare, reason) => {
    const cluster = await memoryCluster({ voters });
    await prepare(cluster);
    await cluster.pass(10);
    const refused = await typed(cluster, command);
    expect(refused.error).toMatchObject({ code: 'condition-not-met', message: expect.stringContaining(reason) });
    expect(changesOf(refused)).toEqual([]);
    const [next = ''] = nextOf(refused);
    expect(nextOf(refused)).not.toContain(`quorate run ${command}`);
    expect({ next, error: (await typed(cluster, next)).error }).toEqual({ next, error: undefined });
  });
});

test.each<[state: string, Prepare, inputs: string, reason: string, next: string[]]>([
  ['none is down', healthy, 'node=node002', 'nothing to replace', []],
  [
    'none is down',
    healthy,
    'node=node002 -e replacement=node004',
    'nothing to replace',
    ['migrate-member -e from=node002 -e to=node004'],
  ],
  ['another is stopped', stopped, 'node=node002 -e replacement=node004', 'node003 is down', []],
  [
    'another is off',
    off,
    'node=node002 -e replacement=node004',
    'node003 is down',
    ['replace-failed-member -e node=node003 -e replacement=node004'],
  ],
])(
  'replace-failed-member of a healthy member advises status first if %s (%#)',
  async (_, prepare, inputs, reason, others) => {
    const cluster = await memoryCluster({ voters: 3 });
    await prepare(cluster);
    await cluster.pass(10);
    const refused = await typed(cluster, `replace-failed-member -e ${inputs}`);
    expect(refused.error?.message).toContain(reason);
    expect(nextOf(refused)).toEqual(['quorate status', ...others.map(other => `quorate run ${other}`)]);
    for (const other of others) expect((await typed(cluster, other)).error).toBeUndefined();
  },
);

test('backup-member does not stop the only voter, and advises a snapshot', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  const { error } = await typed(cluster, 'backup-member -e node=node001');
  expect(error?.message).toBe('node001 is the only voter, so stopping it would stop the cluster');
  const [next = ''] = /quorate run .*/.exec(error?.hint ?? '') ?? [];
  expect([next, (await typed(cluster, next)).error]).toEqual(['quorate run snapshot', undefined]);
});

test('start-member fails while there is no quorum, and names the members that are missing', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  for (const node of ['node001', 'node002', 'node003']) await stopForGood(cluster, node);
  const { outcome, error } = await typed(cluster, 'start-member -e node=node001');
  const next = error?.advice?.choices[0].command;
  expect([outcome, next]).toEqual(['failed', 'quorate run start-member -e node=node002,node003']);
  expect((await typed(cluster, next)).error).toBeUndefined();
  expect(cluster.healthyVoters).toHaveLength(3);
});

test.each([
  ['voters: [node004]', 'node004 has not been fully added as a voter'],
  ['gone: [node003]', 'node003 is still a member, or still set up for etcd'],
  ['settled: true', 'a member is still being added'],
])('etcd_postconditions with %s fails beside a learner', async (wanted, reason) => {
  const cluster = await memoryCluster({ voters: 3 });
  await learner(cluster);
  const tasks = `[{ etcd_site: {}, register: site }, etcd_postconditions: { ${wanted}, site: "{{ site }}" }]`;
  expect((await runOn(cluster, `- hosts: headnode\n  tasks: ${tasks}\n`)).error?.message).toContain(reason);
});
