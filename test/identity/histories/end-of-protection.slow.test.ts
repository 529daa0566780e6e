// Only a look at the node ends the protection of its data, whatever the record says.
import { describe, expect, test } from 'vitest';
import { memoryText } from '../../../src/diagnosis/evidence/memory.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, emptyDisk } from '../../../src/memory-cluster/events.ts';
import { readMemory } from '../../../src/memory-cluster/record.ts';
import { addVoter } from '../../support/changes-by-hand.ts';
import { forgetCluster, rememberFor } from '../../support/memory-cluster/record.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { destroyedWrites } from '../../support/whereabouts.ts';
import { followAdvice } from '../operator.ts';
import { boot } from './boots.ts';
import { AS_BEFORE, kindsIn, PROTECTED, run, withLostNodes } from './lost-nodes.ts';
import { deviceOf, MOVES } from './mishaps.ts';

const END = { nodes: 'node002', end: true };
const [[DATA_DIR, OLD_DIR]] = MOVES;

const onHead = (task: string): string => `- hosts: headnode\n  gather_facts: false\n  tasks:\n    - ${task}\n`;

/** node002 is up, and has the only copy of some writes. */
async function withReturnedNode(): Promise<MemoryCluster> {
  const cluster = await withLostNodes();
  emptyDisk(cluster, 'node003');
  await boot(cluster, 'node002');
  return cluster;
}

function expectRefusal(cluster: MemoryCluster, { error }: MemoryRun): void {
  expect(error).toMatchObject({ code: 'guard-refused', message: expect.stringContaining('(only-copy)') });
  expect(deviceOf(cluster, 'node002')).toMatchObject(PROTECTED);
  expect(destroyedWrites(cluster)).toEqual([]);
}

async function expectEndWithoutLoss(cluster: MemoryCluster): Promise<void> {
  await followAdvice(cluster, undefined, { isOpen: ({ concerns, text }) => `${concerns}${text}`.includes('node002') });
  expect(deviceOf(cluster, 'node002').installmode).toBe('AUTO');
  await boot(cluster, 'node002');
  expect(destroyedWrites(cluster)).toEqual([]);
}

describe('the guard refuses to end a protection', () => {
  const doubts: Record<string, (cluster: MemoryCluster) => unknown> = {
    'has unsaved data': () => {},
    'refuses the login': cluster => Object.assign(cluster.machine('node002'), { login: 'refused' }),
    'has not mounted its data': cluster => cluster.machine('node002').disk.setMounted(DATA_DIR, false),
    'has a damaged database': cluster =>
      cluster.machine('node002').disk.move(`${DATA_DIR}/member/snap/db`, `${DATA_DIR}/member/snap/db.tmp`) ??
      cluster.machine('node002').disk.writeText(`${DATA_DIR}/member/snap/db`, 'damaged'),
    'waits in its installer': async cluster => {
      deviceOf(cluster, 'node002').nextinstallmode = 'FULL';
      cluster.machine('node002').powerOff();
      await cluster.pass(10);
      bringBack(cluster, 'node002');
      await cluster.pass(60);
      deviceOf(cluster, 'node002').nextinstallmode = '';
    },
  };

  test.each(Object.keys(doubts))('if the node %s, although the record has forgotten its data', async doubt => {
    const cluster = await withReturnedNode();
    rememberFor(cluster, memoryText({ ...readMemory(cluster), unsavedHosts: undefined }));
    await doubts[doubt](cluster);
    expect(await kindsIn(cluster)).not.toContain('protection-needless');
    expectRefusal(cluster, await runOn(cluster, 'protect-data', END));
  });

  test.each([
    'cmsh_device: { node: node002, install_mode: AUTO }',
    'cmsh_device: { node: node002, next_install_mode: AUTO }',
    'cmsh_device: { node: node002, data_node: false }',
    'cmsh_device: { node: node002, provision: FULL, gone: [/var/lib/etcd/member] }',
  ])('in the task %s', async task => {
    const cluster = await withReturnedNode();
    expectRefusal(cluster, await runOn(cluster, onHead(task)));
    await run(cluster, onHead(task.replace('node002', 'node004').replace(/provision.*\]/, 'install_mode: AUTO')), {});
  });
});

describe('a command of cmsh', () => {
  const cmsh = (commands: string): string => onHead(`command: cmsh -c '${commands}'`);

  test.each([
    'device; imageupdate -w -n node002,node004',
    'device; use node002; imageupdate -w',
    'device; imageupdate -w -c default',
    'device; foreach -n node002..node004 (imageupdate --write)',
    'device; use node002; clear installmode; commit; reboot',
    'device; use node002; set nextinstallmode AUTO; commit',
  ])('is refused for a node with unsaved data: %s', async commands => {
    const cluster = await withReturnedNode();
    const refused = await runOn(cluster, cmsh(commands));
    await cluster.pass(120);
    expectRefusal(cluster, refused);
  });

  test('updates the image of other nodes, and of that node when its data are saved', async () => {
    const cluster = await withReturnedNode();
    await run(cluster, cmsh('device; imageupdate -w -n node004'), {});
    await run(cluster, cmsh('device; imageupdate -n node002'), {});
    await run(cluster, 'stop-old-members', { nodes: 'node002' });
    await run(cluster, cmsh('device; imageupdate -w -n node002'), {});
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test.each(['clear installmode', 'set datanode no'])('that hides `%s` in a file is found out', async edit => {
    const cluster = await withReturnedNode();
    cluster.machine('headnode').disk.writeText('/root/tidy.cmsh', `device\nuse node002\n${edit}\ncommit\n`);
    const ended = await runOn(cluster, onHead('command: cmsh -f /root/tidy.cmsh'));
    await cluster.cmsh(/^cmsh -c '(.*)'$/.exec(ended.error.advice.choices[0].command)[1]);
    expectRefusal(cluster, ended);
  });
});

describe('the protection ends without --allow', () => {
  test('if the node has a new disk', async () => {
    const cluster = await withLostNodes();
    emptyDisk(cluster, 'node002');
    await boot(cluster, 'node002');
    await run(cluster, 'protect-data', END);
    expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
  });

  test('if a snapshot has its data, which does not permit `imageupdate -w` before that', async () => {
    const cluster = await withReturnedNode();
    const { disk } = cluster.machine('node002');
    const { database } = cluster.machine('node002').data;
    disk.write('/cm/shared/backup/etcd/etcd-node002-20300101000000', { kind: 'snapshot', database });
    expectRefusal(cluster, await runOn(cluster, onHead("command: cmsh -c 'device; imageupdate -w node002'")));
    await run(cluster, 'protect-data', END);
    expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
  });

  test('if the data are saved in another directory', async () => {
    const cluster = await withReturnedNode();
    await run(cluster, 'stop-old-members', { nodes: 'node002', backup_dir: '/cm/shared/elsewhere' });
    expect(deviceOf(cluster, 'node002')).toMatchObject(AS_BEFORE);
  });
});

describe('data that were moved aside', () => {
  test.each(MOVES)('from %s to %s are not called gone, and are saved', async (from, to) => {
    const cluster = await withReturnedNode();
    cluster.machine('node002').disk.move(from, to);
    expect((await statusOn(cluster)).causes.map(({ kind }) => kind)).not.toContain('old-data-gone');
    expectRefusal(cluster, await runOn(cluster, 'protect-data', END));
    await expectEndWithoutLoss(cluster);
  });

  test.each([
    ['add-member', cluster => run(cluster, 'add-member', { node: 'node002', even: true })],
    ['the administrator', cluster => addVoter(cluster, 'node002')],
  ])('are saved after %s has made the node a member', async (_, add) => {
    const cluster = await withReturnedNode();
    cluster.machine('node002').disk.move(DATA_DIR, OLD_DIR);
    await add(cluster);
    await expectEndWithoutLoss(cluster);
  });
});

describe('without the record', () => {
  test('end=true fails, and prints the line for cmsh', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    await run(cluster, 'protect-data', { nodes: 'node002' });
    forgetCluster(cluster);
    const { error } = await runOn(cluster, 'protect-data', END, { allow: ['only-copy'] });
    const [, commands] = /^cmsh -c '(.*)'$/.exec(error.advice.choices[0].command);
    await cluster.cmsh(commands);
    expect(deviceOf(cluster, 'node002').installmode).toBe('');
    await run(cluster, 'protect-data', END);
  });

  test('end=true first has unsaved data saved', async () => {
    const cluster = await withReturnedNode();
    cluster.machine('node002').disk.move(DATA_DIR, OLD_DIR);
    forgetCluster(cluster);
    const { choices } = (await runOn(cluster, 'protect-data', END)).error.advice;
    expect(choices[0].command).toBe('quorate run stop-old-members -e nodes=node002');
    await run(cluster, 'stop-old-members', { nodes: 'node002' });
    await cluster.cmsh('device; use node002; clear installmode; commit');
    await boot(cluster, 'node002');
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test("the site's own NOSYNC survives add-member", async () => {
    const cluster = await memoryCluster({ voters: 1 });
    await cluster.cmsh('device; use node002; set installmode NOSYNC; commit');
    await run(cluster, 'add-member', { node: 'node002', even: true });
    expect(deviceOf(cluster, 'node002').installmode).toBe('NOSYNC');
  });
});
