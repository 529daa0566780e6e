// A node is shut down for a repair, and brought back.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { followAdvice } from '../../identity/operator.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { servingClusters } from '../../support/whereabouts.ts';
import { said, watch } from './watch.ts';

/** It leads at first. */
const NODE = 'node001';
const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  const newCluster = (voters = 3) => memoryCluster({ voters, platform });

  async function shutDown(node = NODE): Promise<MemoryCluster> {
    const cluster = await newCluster();
    expect(said(await runOn(cluster, 'shut-down-member', { node }))).toBe('');
    await cluster.pass(3600);
    return cluster;
  }

  /** Without BCM, a person presses the button a minute after the run has begun. */
  function start(cluster: MemoryCluster, at?: AtMoment, node = NODE): Promise<MemoryRun> {
    if (platform !== 'bcm') cluster.clock.after(60_000, () => bringBack(cluster, node));
    return runOn(cluster, 'start-member', { node }, { at });
  }

  test('status warns, and advises start-member, which ends with the member in sync', async () => {
    const cluster = await shutDown();
    expect(cluster.machine(NODE).isOn).toBe(false);
    cluster.write();
    const { causes, advice, fallback } = await statusOn(cluster);
    expect(causes).toMatchObject([
      { kind: 'member-shut-down', severity: 'warning', text: expect.stringContaining('no other voter may fail') },
    ]);
    expect([advice.command, fallback]).toEqual([`quorate run start-member -e node=${NODE}`, undefined]);
    const watched = watch(cluster);
    expect(said(await start(cluster, watched.at))).toBe('');
    expect(watched.starts).toEqual([NODE]);
    expect(servingClusters(cluster)).toMatchObject([{ nodes: { length: 3 }, missing: [] }]);
    expect((await statusOn(cluster)).causes).toEqual([]);
  });

  test('a later failure of the node is not taken for the shutdown', async () => {
    const cluster = await shutDown();
    await start(cluster);
    takeAway(cluster, NODE);
    await cluster.pass(60);
    expect((await statusOn(cluster)).causes[0].severity).toBe('error');
  });

  test('a second shutdown changes nothing', async () => {
    const again = await runOn(await shutDown(), 'shut-down-member', { node: NODE });
    expect([said(again), changesOf(again)]).toEqual(['', []]);
  });

  test('start-member names replace-failed-member if the disk has come back empty', async () => {
    const cluster = await shutDown('node003');
    emptyDisk(cluster, 'node003');
    const { error } = await start(cluster, undefined, 'node003');
    expect(error.hint, error.message).toContain('quorate run replace-failed-member -e node=node003');
  });

  test('if another voter fails meanwhile, the advice of status brings the quorum back', async () => {
    const cluster = await shutDown();
    takeAway(cluster, 'node002');
    await cluster.pass(60);
    const { advice, fallback } = await statusOn(cluster);
    expect(advice.command).toBe(`quorate run start-member -e node=${NODE}`);
    expect(fallback.nodes).toContain('node002');
    expect(said(await start(cluster))).toBe('');
    expect(cluster.write()).toBe(true);
  });

  test('a node that never returns can be replaced', async () => {
    const cluster = await shutDown();
    expect(said(await runOn(cluster, 'replace-failed-member', { node: NODE, replacement: 'node004' }))).toBe('');
    expect((await followAdvice(cluster)).typed).toEqual([]);
  });

  test.each([
    ['another of five voters is down', 5, 'node002', 'not healthy: node002'],
    ['the member itself is down', 3, NODE, 'is down already'],
    ['it is the only voter', 1, undefined, 'cannot spare'],
    ['it is one of two', 2, undefined, 'cannot spare'],
  ])('the shutdown is refused before any change if %s', async (_, voters, down, message) => {
    const cluster = await newCluster(voters);
    if (down) takeAway(cluster, down);
    await cluster.pass(60);
    const run = await runOn(cluster, 'shut-down-member', { node: NODE });
    expect([run.error?.message, changesOf(run)]).toEqual([expect.stringContaining(message), []]);
  });
});

test('under BCM, the shutdown is refused if the next boot would wipe the disk', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  await cluster.cmsh(`device; use ${NODE}; set nextinstallmode FULL; commit`);
  const run = await runOn(cluster, 'shut-down-member', { node: NODE });
  expect([run.error?.message, changesOf(run)]).toEqual([expect.stringContaining('install mode FULL'), []]);
});

test.each([
  ['kubeadm', { platform: 'kubeadm' }, true],
  ['a control plane of BCM', { bcm: '11', site: ['stacked-control-plane'] }, true],
  ['a node of BCM with only etcd', { platform: 'bcm' }, false],
  ['systemd', { platform: 'systemd' }, false],
] as const)('the question names an API server only if the node has one: %s', async (_, site, isNamed) => {
  const { events } = await runOn(await memoryCluster({ voters: 3, ...site }), 'shut-down-member', { node: 'node003' });
  const { notes = [] } = events.find(({ type }) => type === 'planned-changes');
  expect(notes.some(({ text }) => text.includes('API server of Kubernetes on node003'))).toBe(isNamed);
});

test('a node counts as shut down if its port of ssh stays closed', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const machine = cluster.machine(NODE);
  const at: AtMoment = moment => {
    if (!('event' in moment) || moment.event.type !== 'settling' || machine.isOn) return undefined;
    machine.powerOn();
    machine.stop();
    machine.isSshdDown = true;
    return undefined;
  };
  expect(said(await runOn(cluster, 'shut-down-member', { node: NODE }, { at }))).toBe('');
  expect(machine.isSshdDown).toBe(true);
  expect((await statusOn(cluster)).causes).toMatchObject([{ kind: 'member-shut-down' }]);
});

test('start-member says that it waits for a person, and gives up after boot_timeout', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  await runOn(cluster, 'shut-down-member', { node: NODE });
  const { error, events } = await runOn(cluster, 'start-member', { node: NODE, boot_timeout: 30 });
  expect(JSON.stringify(events)).toContain(`waiting for you to switch ${NODE} on`);
  expect(error).toMatchObject({ code: 'timed-out', hint: expect.stringContaining('switch it on yourself') });
});
