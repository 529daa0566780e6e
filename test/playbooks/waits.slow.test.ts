// Only time in which the cluster is proven to have been stable counts toward `stable_for`.
import { expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { idOf } from '../../src/memory-cluster/etcd.ts';
import { ETCD_UNIT } from '../../src/memory-cluster/machine.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const WAIT = 'etcd_health: { stable_for: 6, count_proven: true }';
const LOOK_AND_PAUSE = 'etcd_status: {}, pause: { seconds: 10 }';

/** The whole seconds that the last task takes. `meanwhile` happens during a pause, shortly before its end. */
async function secondsOf(cluster: MemoryCluster, tasks: string, meanwhile = () => {}): Promise<number> {
  cluster.clock.after(9000, meanwhile);
  const { error, events } = await runOn(cluster, `- hosts: headnode\n  tasks: [${tasks}]\n`);
  expect(error).toBeUndefined();
  return Math.floor(events.findLast(event => event.type === 'ended').durationMs / 1000);
}

async function settled(voters: number): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters });
  await cluster.pass(60);
  return cluster;
}

const follower = (cluster: MemoryCluster) => cluster.healthyVoters.find(one => one !== leadingServer(cluster));
const elect = (cluster: MemoryCluster) => cluster.etcd.moveLeader(leadingServer(cluster), idOf(follower(cluster)));

test('the uptime of a single member counts toward `stable_for`', async () => {
  expect(await secondsOf(await settled(1), WAIT)).toBe(0);
});

test('the uptime of three members does not count as stable, because there may have been an election', async () => {
  expect(await secondsOf(await settled(3), WAIT)).toBe(6);
});

test('the time since an earlier check counts toward `stable_for` only on request', async () => {
  expect(await secondsOf(await settled(3), `${LOOK_AND_PAUSE}, ${WAIT}`)).toBe(0);
  expect(await secondsOf(await settled(3), `${LOOK_AND_PAUSE}, etcd_health: { stable_for: 6 }`)).toBe(6);
});

test('an election during another task restarts the stability period', async () => {
  const cluster = await settled(3);
  expect(await secondsOf(cluster, `${LOOK_AND_PAUSE}, ${WAIT}`, () => elect(cluster))).toBeOneOf([4, 5]);
});

test('an election during the wait restarts the stability period', async () => {
  const cluster = await settled(3);
  expect(await secondsOf(cluster, 'etcd_health: { stable_for: 10 }', () => elect(cluster))).toBeGreaterThan(15);
});

test('after a restart between two checks, only the uptime of the new process counts as stable', async () => {
  const cluster = await settled(3);
  const restart = () => {
    const machine = cluster.machine(follower(cluster).host.name);
    machine.stop(ETCD_UNIT);
    machine.start(ETCD_UNIT);
  };
  expect(await secondsOf(cluster, `${LOOK_AND_PAUSE}, ${WAIT}`, restart)).toBeOneOf([2, 3, 4, 5]);
});

test('a unit counts as stable for the whole time that it has been active', async () => {
  const check = '{ systemd_check: { unit: etcd, stable_for: 30, count_proven: true }, delegate_to: node001 }';
  const cluster = await settled(3);
  cluster.machine('node001').stop(ETCD_UNIT);
  cluster.machine('node001').start(ETCD_UNIT);
  await cluster.pass(20);
  expect(await secondsOf(cluster, check)).toBeOneOf([8, 9, 10]);
});

test('extend-to-three takes one snapshot, and watches the cluster after the last promotion', async () => {
  const cluster = await settled(1);
  const { error, events } = await runOn(cluster, 'extend-to-three', { nodes: ['node001', 'node002', 'node003'] });
  expect(error).toBeUndefined();
  const changes = events.filter(event => event.type === 'changing');
  expect(changes.filter(({ where }) => where.module === 'etcd_snapshot')).toHaveLength(1);
  const promoted = changes.findLast(({ where }) => where.name.startsWith('Promote'));
  expect(events.at(-1).atMs - promoted.atMs).toBeGreaterThanOrEqual(6000);
});

test.each([
  ['is reused', 10, false, 1],
  ['is still reused after five minutes', 301, false, 1],
  ['is not reused after ten minutes', 601, false, 2],
  ['is not reused if it is gone', 10, true, 2],
])('with `reuse: true`, the earlier snapshot of etcd_snapshot %s', async (_, seconds, isDeleted, taken) => {
  const cluster = await settled(3);
  if (isDeleted) cluster.clock.after(9000, () => cluster.machine('headnode').disk.remove('/cm/shared/backup/etcd'));
  const tasks = `etcd_snapshot: {}, pause: { seconds: ${seconds} }, etcd_snapshot: { reuse: true }`;
  const { error, events } = await runOn(cluster, `- hosts: headnode\n  tasks: [${tasks}]\n`);
  expect(error).toBeUndefined();
  const snapshots = events.filter(event => event.type === 'changing' && event.where.module === 'etcd_snapshot');
  expect(snapshots).toHaveLength(taken);
});

test('a member is not added within two seconds of the removal of one that may be as young', async () => {
  const cluster = await settled(1);
  const member = state => `etcdctl_member: { name: node002, peer_url: "https://10.141.0.2:2380", state: ${state} }`;
  const tasks = ['learner', 'absent', 'learner'].map(member).join(', ');
  const { error, events } = await runOn(cluster, `- hosts: headnode\n  tasks: [${tasks}]\n`);
  expect(error).toBeUndefined();
  const [, removed, added] = events.filter(event => event.type === 'ended');
  expect(removed.durationMs).toBeLessThan(2000);
  expect(added.atMs - removed.atMs).toBeGreaterThan(1500);
});

test('a voter that has served is too old for its ID to recur, so its removal delays no addition', async () => {
  const cluster = await settled(3);
  const member = state => `etcdctl_member: { name: node003, peer_url: "https://10.141.0.3:2380", state: ${state} }`;
  const tasks = `etcd_snapshot: {}, pause: { seconds: 10 }, ${member('absent')}, ${member('learner')}`;
  const playbook = `- hosts: headnode\n  lowers_fault_tolerance: true\n  tasks: [${tasks}]\n`;
  const { error, events } = await runOn(cluster, playbook);
  expect(error).toBeUndefined();
  expect(events.findLast(event => event.type === 'ended').durationMs).toBeLessThan(1000);
});

test('the task that starts a learner does not ask it anything while it starts', async () => {
  const commands: string[] = [];
  const at = moment => {
    if ('job' in moment) commands.push(moment.job.argv.join(' '));
  };
  const cluster = await memoryCluster({ platform: 'systemd', voters: 2 });
  expect((await runOn(cluster, 'add-member', { node: 'node003' }, { at })).error).toBeUndefined();
  const started = commands.findIndex(command => command.startsWith('systemctl start'));
  const awaited = commands.findIndex((command, i) => i > started && command.includes('NRestarts'));
  expect(started).toBeGreaterThan(0);
  expect(awaited).toBeGreaterThan(started);
  expect(commands.slice(started, awaited).filter(command => command.includes('etcdctl'))).toEqual([]);
});

test("extend-to-three counts a voter's uptime as stable, although its etcd did not answer earlier in the run", async () => {
  const { events } = await runOn(await settled(1), 'extend-to-three', { nodes: ['node001', 'node002', 'node003'] });
  const waits = events.filter(
    ({ type, where }) => type === 'ended' && where.name === 'Wait until the voters are stable',
  );
  expect(waits.map(({ durationMs }) => durationMs < 1000)).toEqual([true, true]);
});

const NO_SPACE = 'node003 cannot become healthy: no space left on device';

/** Adds a third voter, whose disk fills up once it is a learner. */
async function addOnFullDisk(cluster: MemoryCluster) {
  const at = moment => {
    if ('job' in moment && moment.job.argv.includes('--learner')) cluster.machine('node003').isFull = true;
  };
  return await runOn(cluster, 'add-member', { node: 'node003' }, { at });
}

test('an addition ends within a minute, with the cause, if etcd keeps failing', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 2 });
  const startMs = cluster.clock.now();
  expect((await addOnFullDisk(cluster)).error?.message).toBe(NO_SPACE);
  expect(cluster.clock.now() - startMs).toBeLessThan(60_000);
});

test.each([
  ['systemd', 10, 40],
  ['bcm', 10, 40],
] as const)(
  'under %s, wait_for_learner fails for a learner with a full disk after %d to %d s',
  async (platform, least, most) => {
    const cluster = await memoryCluster({ platform, voters: 2 });
    await addOnFullDisk(cluster);
    const startMs = cluster.clock.now();
    const wait = '- hosts: node001\n  tasks: [wait_for_learner: { peer_url: "https://10.141.0.3:2380", stall: 600 }]\n';
    expect((await runOn(cluster, wait)).error).toMatchObject({ code: 'stalled', message: NO_SPACE });
    expect(cluster.clock.now() - startMs).toSatisfy(ms => ms >= least * 1000 && ms < most * 1000);
  },
);

test('a wait that does not tolerate a failed unit names the cause too', async () => {
  const cluster = await memoryCluster({ voters: 2 });
  await addOnFullDisk(cluster);
  await cluster.pass(300);
  const wait = '- hosts: node003\n  tasks: [systemd_check: { unit: etcd, tolerate_for: 0 }]\n';
  expect((await runOn(cluster, wait)).error.message).toMatch(/the unit is failed.*no space left on device/);
});
