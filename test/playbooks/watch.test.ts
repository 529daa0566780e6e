// A run watches the members between its own readings, and only time without a gap counts toward `stable_for`.

import { describe, expect, test } from 'vitest';
import { CLUSTER_LOOK } from '../../src/host/read-command.ts';
import { leadingServer, peerUrlOf } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { ETCD_UNIT } from '../../src/memory-cluster/machine.ts';
import type { Moment } from '../../src/memory-cluster/process.ts';
import { setLogin } from '../support/cluster-events.ts';
import { type ProcessOptions, runOn } from '../support/memory-cluster/runs.ts';

const NODES = ['node001', 'node002', 'node003'];
const WAIT = 'etcd_health: { stable_for: 6, count_proven: true }';
const playbook = (tasks: string): string => `- hosts: node001\n  lowers_fault_tolerance: true\n  tasks: [${tasks}]\n`;
const pausingFor = (seconds: number): string => playbook(`etcd_status: {}, pause: { seconds: ${seconds} }, ${WAIT}`);
const isLook = (command: string): boolean => command.includes(CLUSTER_LOOK);

/** The whole seconds that the last task takes. */
async function secondsOfLastTask(cluster: MemoryCluster, text: string, options?: ProcessOptions): Promise<number> {
  const { error, events } = await runOn(cluster, text, {}, options);
  expect(error).toBeUndefined();
  return Math.floor(events.findLast(event => event.type === 'ended').durationMs / 1000);
}

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('the background watch of the members on %s', platform => {
  async function settled(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ platform, voters: 3 });
    await cluster.pass(60);
    return cluster;
  }

  test('time in which other tasks run counts toward `stable_for`, because the members are read each second', async () => {
    const cluster = await settled();
    const lookedAtMs: number[] = [];
    const at = (moment: Moment) => {
      if ('job' in moment && moment.job.argv.includes(CLUSTER_LOOK)) lookedAtMs.push(cluster.clock.now());
      return undefined;
    };
    expect(await secondsOfLastTask(cluster, pausingFor(10), { at })).toBe(0);
    expect(lookedAtMs.length).toBeGreaterThanOrEqual(9);
    expect(Math.max(...lookedAtMs.slice(1).map((ms, i) => ms - lookedAtMs[i]))).toBeLessThanOrEqual(1000);
  });

  test('a member that is cut off briefly restarts the stability period, even without a restart or an election', async () => {
    const cluster = await settled();
    const follower = cluster.healthyVoters.findLast(one => one !== leadingServer(cluster));
    const machine = cluster.machine(follower.host.name);
    const { term } = follower.data.log;
    cluster.clock.after(6500, () => machine.setCut(true));
    cluster.clock.after(7500, () => machine.setCut(false));
    expect(await secondsOfLastTask(cluster, pausingFor(10))).toBe(6);
    expect(leadingServer(cluster).data.log.term).toBe(term);
  });

  test('time in which the connection hangs does not count, and does not fail the run', async () => {
    const cluster = await settled();
    const setLogins = login => () => {
      for (const node of NODES) setLogin(cluster, node, login);
    };
    cluster.clock.after(2500, setLogins('hangs'));
    cluster.clock.after(8500, setLogins('root'));
    expect(await secondsOfLastTask(cluster, pausingFor(10))).toBeOneOf([4, 5, 6]);
  });

  test('the watch skips a member that is down, and still counts the stable time of the others', async () => {
    const cluster = await settled();
    const machine = cluster.machine(cluster.healthyVoters.findLast(one => one !== leadingServer(cluster)).host.name);
    const remove = `etcdctl_member: { peer_url: "${peerUrlOf(cluster, machine.name)}", state: absent }`;
    machine.setCut(true);
    const asked: string[] = [];
    const at = (moment: Moment) => {
      if ('job' in moment && moment.job.id.startsWith('watch')) asked.push(moment.job.argv.join(' '));
      return undefined;
    };
    expect(await secondsOfLastTask(cluster, playbook(`pause: { seconds: 10 }, ${remove}, ${WAIT}`), { at })).toBe(0);
    expect(new Set(asked.map(command => command.includes(machine.address)))).toEqual(new Set([false]));
  });

  test('the watch pauses after five minutes without a task that reads the cluster', async () => {
    const { commands } = await runOn(await settled(), pausingFor(3600));
    expect(commands.filter(isLook).length).toBeLessThan(320);
  });

  test('the watch does not run for a playbook that never counts earlier time toward `stable_for`', async () => {
    const { commands } = await runOn(await settled(), playbook('etcd_status: {}, pause: { seconds: 10 }'));
    expect(commands.filter(isLook)).toEqual([]);
  });

  test('Ctrl-C ends the watch with the run', async () => {
    const cluster = await settled();
    const at = (moment: Moment) => ('job' in moment && moment.job.id.startsWith('watch') ? 'stop' : undefined);
    const { outcome, commands } = await runOn(cluster, pausingFor(60), {}, { at });
    expect([outcome, commands.filter(isLook).length]).toEqual(['interrupted', 1]);
  });

  test('a guard sees a voter fail after the reading that its own task has just made', async () => {
    const cluster = await settled();
    const remove = `etcdctl_member: { peer_url: "${peerUrlOf(cluster, 'node003')}", state: absent }`;
    let isPlaying = false;
    // The run confirms its lock after the task's observation, and right before the guard is asked.
    const at = (moment: Moment) => {
      if ('event' in moment) isPlaying ||= moment.event.type === 'play-started';
      else if (isPlaying && moment.job.argv.includes('quorate/lock')) cluster.machine('node002').setCut(true);
      return undefined;
    };
    // The first change of a run is preceded by a test write, which would outdate the task's reading anyway.
    const first = 'copy: { dest: /var/lib/note, content: text }';
    const { outcome, events } = await runOn(cluster, playbook(`${first}, ${remove}`), {}, { at });
    const changed = events.filter(event => event.type === 'changing').map(({ where }) => where.module);
    expect(events.findLast(event => event.type === 'judged').verdict).toMatchObject({ before: { healthy: 2 } });
    expect([outcome, changed]).toEqual(['refused', ['copy']]);
  });

  test('in a whole procedure, each guard reads the cluster after the last change and after the lock is confirmed', async () => {
    const cluster = await settled();
    let hasRead = false;
    const verdicts: boolean[] = [];
    const at = (moment: Moment) => {
      if ('event' in moment) {
        const { event } = moment;
        if (event.type === 'judged' && 'access' in event.verdict.risk) verdicts.push(hasRead);
      } else if (moment.job.id.includes('.do-') || moment.job.id.startsWith('lock')) hasRead = false;
      else if (moment.job.id.startsWith('p0') && /endpoint status/.test(moment.job.argv.join(' '))) hasRead = true;
      return undefined;
    };
    const { error } = await runOn(cluster, 'remove-member', { node: 'node003' }, { at });
    expect(error).toBeUndefined();
    expect(new Set(verdicts)).toEqual(new Set([true]));
  });
});

test('a change to a member restarts the stability period, even if its process keeps running', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  await cluster.pass(60);
  const change = 'etcd_unit: { options: { snapshot-count: 5000 } }';
  const tasks = `etcd_status: {}, pause: { seconds: 10 }, ${change}, ${WAIT}`;
  expect(await secondsOfLastTask(cluster, playbook(tasks))).toBe(6);
});

test.each(['bcm', 'systemd'] as const)('on %s, a member that is still starting is not waited for', async platform => {
  const cluster = await memoryCluster({ platform, voters: 3 });
  await cluster.pass(60);
  for (const node of NODES) cluster.machine(node).stop(ETCD_UNIT);
  // Without a quorum, etcd opens its port and never becomes ready.
  cluster.machine('node001').start(ETCD_UNIT);
  const { events } = await runOn(cluster, playbook('{ etcd_status: { without_quorum: tell }, register: found }'));
  const { result, durationMs } = events.findLast(event => event.type === 'ended');
  expect(result.unseen).toContain('node001: it is still starting');
  expect(durationMs).toBeLessThan(1000);
});
