// How the protection of unsaved data begins and ends under BCM, and the ordinary cases that need none.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import { removeMember } from '../../../src/memory-cluster/membership.ts';
import { addLearner, memberOn } from '../../support/changes-by-hand.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { checkStatusOn, statusOn } from '../../support/memory-cluster/status.ts';
import { destroyedWrites } from '../../support/whereabouts.ts';
import { followAdvice } from '../operator.ts';
import { boot, stageRecovery } from './boots.ts';
import { AS_BEFORE, kindsIn, PROTECTED, run, withLostNodes } from './lost-nodes.ts';
import { deviceOf } from './mishaps.ts';
import { forceNewCluster } from './scenes.ts';

describe('the protection of a lost node', () => {
  test('is shown by status, and outlasts --accept', async () => {
    const cluster = await withLostNodes();
    for (const { relevantRemarks } of [await statusOn(cluster), await acceptOn(cluster), await statusOn(cluster)])
      expect(relevantRemarks).toContainEqual(expect.stringContaining('node002, node003 are protected'));
  });

  test('is advised again if somebody has taken it off', async () => {
    const cluster = await withLostNodes();
    await cluster.cmsh('device; use node002; clear installmode; commit');
    expect((await statusOn(cluster)).advice.command).toBe('quorate run protect-data -e nodes=node002');
  });

  test.each([
    ['stop-old-members', { nodes: 'node002' }, false],
    ['remove-member', { node: 'node002' }, false],
    ['add-member', { node: 'node002', even: true }, true],
    ['extend-to-three', { nodes: 'node001,node002,node004' }, true],
  ])('ends with %s, which saves the data', async (playbook, inputs, datanode) => {
    const cluster = await withLostNodes();
    emptyDisk(cluster, 'node003');
    await boot(cluster, 'node002');
    await run(cluster, playbook, inputs);
    expect(deviceOf(cluster, 'node002')).toMatchObject({ ...AS_BEFORE, datanode });
    await boot(cluster, 'node002');
    expect(destroyedWrites(cluster)).toEqual([]);
    expect((await statusOn(cluster)).relevantRemarks.join()).not.toContain('node002');
  });

  test('ends with a replacement in which the node takes the place of another', async () => {
    const cluster = await withLostNodes();
    emptyDisk(cluster, 'node003');
    await run(cluster, 'extend-to-three', { nodes: 'node001,node004,node005' });
    takeAway(cluster, 'node005');
    await boot(cluster, 'node002');
    await run(cluster, 'replace-failed-member', { node: 'node005', replacement: 'node002' });
    expect(deviceOf(cluster, 'node002')).toMatchObject({ ...AS_BEFORE, datanode: true });
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test('ends with a FULL install by cmsh_device, if the data are given up', async () => {
    const cluster = await withLostNodes();
    await boot(cluster, 'node002');
    const task = 'cmsh_device: { node: node002, provision: FULL, gone: [/var/lib/etcd/member] }';
    await run(cluster, `- hosts: headnode\n  gather_facts: false\n  tasks:\n    - ${task}\n`, {}, ['only-copy']);
    expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
    expect(JSON.stringify((await statusOn(cluster)).relevantRemarks)).not.toContain('node002');
  });

  test('ends while the node is off only with --allow only-copy', async () => {
    const cluster = await withLostNodes();
    const inputs = { nodes: 'node002', end: true };
    expect((await runOn(cluster, 'protect-data', inputs)).error.message).toContain('(only-copy)');
    expect(deviceOf(cluster, 'node002')).toMatchObject(PROTECTED);
    await run(cluster, 'protect-data', inputs, ['only-copy']);
    expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
    expect(JSON.stringify(await statusOn(cluster))).not.toContain('node002');
  });

  test('leaves a mode alone that the administrator has set since', async () => {
    const cluster = await withLostNodes();
    await boot(cluster, 'node002');
    await cluster.cmsh('device; use node002; set installmode SKIP; commit');
    await run(cluster, 'stop-old-members', { nodes: 'node002' });
    expect(deviceOf(cluster, 'node002')).toMatchObject({ installmode: 'SKIP', datanode: false });
  });

  test('makes a FULL install ask, and status shows the question', async () => {
    const cluster = await withLostNodes();
    deviceOf(cluster, 'node002').nextinstallmode = 'FULL';
    bringBack(cluster, 'node002');
    await cluster.pass(60);
    expect((await statusOn(cluster)).causes[0]).toMatchObject({ kind: 'installer-waits' });
  });
});

test.each(['learner', 'rsync'])('replace-online-member with way=%s ends the protection of a member', async way => {
  const cluster = await memoryCluster({ voters: 3 });
  await run(cluster, 'protect-data', { nodes: 'node003' });
  const inputs = { node: 'node003', way, boot: cluster.machine('node003').bootId };
  await run(cluster, 'replace-online-member', inputs, ['voters-down']);
  expect(deviceOf(cluster, 'node003')).toMatchObject({ installmode: '', datanode: true });
  expect(await kindsIn(cluster)).toEqual([]);
});

test('status says once that unsaved data are gone, and monitoring does not use that up', async () => {
  const cluster = await withLostNodes();
  emptyDisk(cluster, 'node002');
  await boot(cluster, 'node002');
  await checkStatusOn(cluster, { isForMonitoring: true });
  const first = await statusOn(cluster);
  expect(first.causes[0]).toMatchObject({ kind: 'old-data-gone', text: expect.stringContaining('node002') });
  expect(first.plan.find(({ run }) => run?.playbook === 'extend-to-three').command).not.toContain('node002');
  expect(await kindsIn(cluster)).not.toContain('old-data-gone');
  await followAdvice(cluster, undefined, { isOpen: ({ kind }) => kind === 'protection-needless' });
  expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
});

describe('if the roles were taken by hand before a recovery', () => {
  const staged = (recovery = 'forced') => stageRecovery({ recovery, roles: 'taken before the recovery' });

  test.each(['none', 'forced', 'restored'])('status prints the protecting command first (%s)', async recovery => {
    const cluster = await staged(recovery);
    expect((await statusOn(cluster)).advice.command).toBe('quorate run protect-data -e nodes=node002,node003');
  });

  test('it does so after an --accept that was the first command', async () => {
    expect((await acceptOn(await staged())).advice.command).toBe('quorate run protect-data -e nodes=node002,node003');
  });

  test('it reports a node that has booted before', async () => {
    const cluster = await staged();
    await boot(cluster, 'node002');
    expect(await kindsIn(cluster)).toContain('old-data-gone');
    expect(await kindsIn(cluster)).not.toContain('old-data-gone');
  });
});

describe('no install mode is set', () => {
  test.each([false, true])('by an ordinary replacement (role taken by hand: %s)', async isRetired => {
    const cluster = await memoryCluster({ voters: 3 });
    await statusOn(cluster);
    takeAway(cluster, 'node003');
    if (isRetired) await cluster.platform.retire(cluster, cluster.machine('node003'));
    await cluster.pass(60);
    const { typed } = await followAdvice(cluster, undefined, { givesUpNodes: true });
    expect(typed).toEqual(['quorate run replace-failed-member -e node=node003 -e replacement=node004 → done']);
    expect(deviceOf(cluster, 'node003').installmode).toBe('');
  });

  test('for a learner that was removed by hand while it was off', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    await addLearner(cluster, 'node002');
    await statusOn(cluster);
    takeAway(cluster, 'node002');
    removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, 'node002').id);
    await cluster.pass(60);
    await statusOn(cluster);
    expect(await kindsIn(cluster)).toContain('removed-member-runs');
    await run(cluster, 'remove-member', { node: 'node002' });
    expect(deviceOf(cluster, 'node002').installmode).toBe('');
  });

  test('for a learner that a restore leaves out', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.write();
    await addLearner(cluster, 'node004');
    takeAway(cluster, 'node002', 'node003', 'node004');
    await cluster.pass(60);
    await followAdvice(cluster, undefined, { givesUpNodes: true });
    expect(['node003', 'node004'].map(node => deviceOf(cluster, node).installmode)).toEqual(['NOSYNC', '']);
  });
});

test('a learner that a run has promoted counts as a voter, although status has not seen that', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  await addLearner(cluster, 'node002');
  await statusOn(cluster);
  await run(cluster, 'extend-to-three', { nodes: 'node001,node002,node003' });
  takeAway(cluster, 'node002', 'node003');
  forceNewCluster(cluster, 'node001');
  await cluster.pass(60);
  await run(cluster, 'remove-member', { node: 'node002' });
  expect(deviceOf(cluster, 'node002')).toMatchObject(PROTECTED);
});
