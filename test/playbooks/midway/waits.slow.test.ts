// A wait reports why it is stuck, tolerates a late reading, and is not repeated in full.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { after } from './operator.ts';

const play = (...tasks) => `- hosts: node002\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
const RESTART = 'systemd_service: { name: etcd, state: restarted, no_block: true }';
const secondsOf = ({ events }) => events.at(-1).durationMs / 1000;

function fillDisk(machine) {
  machine.isFull = true;
  machine.disk.freeMb = 0;
}

test.each([
  ['a snapshot', 'etcd_snapshot: { member: node001 }'],
  ['a skipped change', 'directory: { path: /srv/new }'],
])('a wait that times out after %s uses up its timeout only once', async (_, first) => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await runOn(cluster, play(first, 'etcd_health: { voters: 4, timeout: 60 }', RESTART));
  expect(run.error.message).toContain('there are 3 voters, not 4');
  expect(secondsOf(run)).toBeGreaterThan(60);
  expect(secondsOf(run)).toBeLessThan(90);
});

test.each([
  [200, undefined],
  [Infinity, 'unknown-state'],
])('if etcd cannot be asked for %d s, a wait of 400 s ends with the error %s', async (seconds, code) => {
  const cluster = await memoryCluster({ voters: 3 });
  const untilMs = cluster.clock.now() + seconds * 1000;
  cluster.hangs = (_, { argv }) => cluster.clock.now() < untilMs && argv.join(' ').includes('etcdctl');
  const run = await runOn(cluster, play('etcd_health: { timeout: 400 }'));
  expect(run.error?.code).toBe(code);
  expect(JSON.stringify(run.events.filter(({ type }) => type === 'progress'))).toContain('could not be asked in time');
});

test("the runner's own wait for a restarted member names a full disk", async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const at = ({ event }) => void (event?.type === 'changing' && fillDisk(cluster.machine('node002')));
  const { outcome, events } = await runOn(cluster, play(RESTART), {}, { at });
  expect(outcome).not.toBe('done');
  const named = events.find(({ message }) => message?.includes('no space left'));
  expect(named.atMs - events.findLast(({ type }) => type === 'changing').atMs).toBeLessThan(30_000);
});

test('a wait for BCM to start etcd names a full disk long before it expires', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  fillDisk(cluster.machine('node004'));
  const { events } = await runOn(
    cluster,
    play('{ systemd_check: { unit: etcd, timeout: 300 }, delegate_to: node004 }'),
  );
  const named = events.find(({ progress }) => progress?.text.includes('no space left on device'));
  expect(named?.atMs - events[0].atMs).toBeLessThan(60_000);
});

test('a wait that expires names a full disk, although no start has failed', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  fillDisk(cluster.machine('node004'));
  const { error } = await runOn(cluster, play('{ systemd_check: { unit: etcd, timeout: 20 }, delegate_to: node004 }'));
  expect(error.message).toContain('no space left on device');
});

test.each([
  ['disk-full', fillDisk, null],
  ['node-unreachable', machine => machine.powerOff(), 'quorate run remove-member -e node=node004'],
])('status also reports %s for a voter that never started', async (kind, strike, command) => {
  const cluster = await memoryCluster({ voters: 3 });
  await stageOn(cluster).etcdctl('node001', ['member', 'add', 'node004', '--peer-urls=https://10.141.0.4:2380']);
  strike(cluster.machine('node004'));
  const { causes, advice } = await statusOn(cluster);
  expect(causes.map(cause => cause.kind)).toEqual(expect.arrayContaining([kind, 'voter-never-started']));
  expect(advice.command).toBe(command);
});

/** Edits the output of commands, for facts that the model lacks. */
const editing = edit => async (cluster, host) => {
  const direct = await connect(cluster, host);
  const execute = job => direct.execute(job).then(out => ({ ...out, stdout: edit(out.stdout, job.argv) }));
  return { ...direct, execute };
};

test('a wait uses its full timeout, and then names the data directory that etcd may not write to, with its repair', async () => {
  const cluster = await memoryCluster({ voters: 3, site: ['etcd-user'] });
  const machine = cluster.machine('node002');
  machine.stop();
  machine.disk.setOwner('/var/lib/etcd', 'root');
  machine.start();
  const denied = editing((out, argv) => (argv[3] === 'inspect' ? `denied-w=/var/lib/etcd\n${out}` : out));
  const { error } = await runOn(cluster, play('systemd_check: { unit: etcd }'), {}, { connect: denied });
  expect(error.message).toMatch(/after 90 s.* may not write to \/var\/lib\/etcd/);
  expect(error.hint).toContain("give the data back to etcd: ssh node002 'chown -R etcd: /var/lib/etcd/ &&");
});

describe('if the data directory of a new member belongs to root', () => {
  async function withFreeNode() {
    const cluster = await memoryCluster({ voters: 3, site: ['etcd-user'] });
    await runOn(cluster, 'remove-member', { node: 'node003' });
    return { cluster, giveToRoot: () => cluster.machine('node003').disk.setOwner('/var/lib/etcd', 'root') };
  }

  test("it is given to etcd's user before the addition", async () => {
    const { cluster, giveToRoot } = await withFreeNode();
    giveToRoot();
    expect((await runOn(cluster, 'add-member', { node: 'node003' })).error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('only after the addition, the failed wait has the command that repairs it', async () => {
    const { cluster, giveToRoot } = await withFreeNode();
    const denied = editing((out, argv) => (argv[3] === 'inspect' ? `denied-w=/var/lib/etcd\n${out}` : out));
    const at = after('Add node003 as a learner', giveToRoot);
    const connectTo = (to, host) => (host === 'node003' ? denied : connect)(to, host);
    const { error } = await runOn(cluster, 'add-member', { node: 'node003' }, { at, connect: connectTo });
    expect(error.hint).toContain("ssh node003 'chown -R etcd: /var/lib/etcd/ &&");
  });
});

test.each([
  ['DOWN', true],
  ['UP', false],
])(
  'a wait for etcd on a node that BCM lists as %s mentions that status only if it is DOWN',
  async (status, isNamed) => {
    const listed = editing((out, [program]) => (program.endsWith('cmsh') ? out.replace(/\bUP\b/, status) : out));
    const task = '{ systemd_check: { unit: etcd, timeout: 60 }, delegate_to: node004 }';
    const { error } = await runOn(await memoryCluster({ voters: 3 }), play(task), {}, { connect: listed });
    expect(error.message.includes('BCM lists node004 as DOWN, although it answers ssh')).toBe(isNamed);
  },
);

test.each(['local', 'kubeadm'])(
  'on %s, a serving member is not reported as starting, even if its log is quiet',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const quiet = editing(out => out.replaceAll('ready to serve', ''));
    const run = await runOn(cluster, play('etcd_health: { voters: 4 }'), {}, { connect: quiet });
    expect(run.error.message).toBe('there are 3 voters, not 4');
    expect(secondsOf(run)).toBeLessThan(70);
  },
);
