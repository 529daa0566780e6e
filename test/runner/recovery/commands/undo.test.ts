// `quorate undo` takes back the blocks that a killed or interrupted run has left in effect, and nothing else.
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { removeNode } from '../../../support/changes-by-hand.ts';
import { announce, announced, GATE, playOn, projectWith, RUN } from './project.ts';

const undoable = (name: string, body = announce(name), undo = announce(`back-${name}`)): string =>
  `{ name: Set ${name}, block: [${body}], undo: [${undo}] }`;

const THREE_BLOCKS = [undoable('one'), undoable('two'), announce('middle'), undoable('three')];

async function killedRun(tasks: readonly string[] = THREE_BLOCKS) {
  const project = await projectWith(playOn('web', tasks));
  const killed = await project.type(`${RUN} --yes`, { killAfter: /wall middle/ });
  expect(killed.exitCode, killed.said).toBe('killed');
  return project;
}

test('an undo takes the blocks back once, the latest first, and the run cannot be resumed afterwards', async () => {
  const { type } = await killedRun();
  const undone = await type('undo RUN --yes');
  expect([undone.exitCode, announced(undone)]).toEqual([exit.done, ['back-two', 'back-one']]);
  expect(await type('undo RUN --yes')).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringMatching(/no changes that can be taken back.*quorate runs show/s),
  });
  expect(await type('resume RUN')).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringContaining('was taken back'),
  });
});

test('an undo lists the blocks and needs a confirmation, which the --yes of the run does not give', async () => {
  const { type } = await killedRun();
  expect(await type('undo RUN')).toMatchObject({
    exitCode: exit.refused,
    said: expect.stringMatching(/\[not-confirmed\]\n {2}Set two\n {2}Set one\n.*quorate undo \S+ --yes/),
    commands: [],
  });
  expect(await type('undo RUN', { answers: ['no'] })).toMatchObject({ exitCode: exit.interrupted, commands: [] });
  expect(announced(await type('undo RUN', { answers: ['yes'] }))).toEqual(['back-two', 'back-one']);
});

test('each section sees the results with which its own block has ended', async () => {
  const remembering = (name: string): string =>
    undoable(name, `{ set_fact: { old: ${name} } }, ${announce(name)}`, announce('back-{{ old }}'));
  const { type } = await killedRun([remembering('one'), remembering('two'), announce('middle')]);
  expect(announced(await type('undo RUN --yes'))).toEqual(['back-two', 'back-one']);
});

test('a block that has changed nothing, or whose changes were made final, is not taken back', async () => {
  const idle = undoable('idle', '{ debug: { msg: nothing } }');
  const { type } = await killedRun([
    undoable('one'),
    '{ meta: clear_undo }',
    idle,
    undoable('two'),
    announce('middle'),
  ]);
  expect(announced(await type('undo RUN --yes'))).toEqual(['back-two']);
});

test('a section that fails does not hold the others up, and a second undo tries only that one again', async () => {
  const stubborn = undoable('two', announce('two'), `${GATE}, ${announce('back-two')}`);
  const { type, repair } = await killedRun([undoable('one'), stubborn, announce('middle')]);
  const first = await type('undo RUN --yes');
  expect([first.exitCode, announced(first)]).toEqual([exit.failed, ['back-one']]);
  expect(first.said).toMatch(/quorate undo \S+/);
  repair();
  const second = await type('undo RUN --yes');
  expect([second.exitCode, announced(second)]).toEqual([exit.done, ['back-two']]);
});

test('a section that a guard refuses ends the undo, so that the earlier blocks stay in effect', async () => {
  const stop =
    '{ systemd_service: { name: etcd, state: stopped }, delegate_to: "{{ item }}", loop: [node002, node003] }';
  const { type } = await killedRun([undoable('one'), undoable('two', announce('two'), stop), announce('middle')]);
  const refused = await type('undo RUN --yes');
  expect([refused.exitCode, announced(refused)]).toEqual([exit.refused, []]);
});

test('an undo fails if a section declines to take its block back', async () => {
  const { type } = await killedRun([undoable('one', announce('one'), '{ meta: clear_undo }'), announce('middle')]);
  expect(await type('undo RUN --yes')).toMatchObject({
    exitCode: exit.failed,
    said: expect.stringContaining('does not take these changes back'),
  });
});

test('an undo does not read a hidden result anew, because its section needs the value of that time', async () => {
  const hidden = '{ command: hostname, changed_when: false, register: old, no_log: true }';
  const { type } = await killedRun([
    hidden,
    undoable('one', announce('one'), announce('back-{{ old.rc }}')),
    announce('middle'),
  ]);
  const refused = await type('undo RUN --yes');
  expect(refused.said).toContain('“Set one” cannot be taken back');
  expect([refused.exitCode === exit.done, announced(refused)]).toEqual([false, []]);
});

test('a run whose work a later run has completed cannot be undone', async () => {
  const { type } = await killedRun();
  const [killed] = /\d{8}-\d{6}-site-\w+/.exec((await type('runs')).said);
  expect((await type(RUN)).exitCode).toBe(exit.done);
  expect(await type(`undo ${killed} --yes`)).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringContaining('a later run has completed'),
    commands: [],
  });
});

test('an undo with an edited playbook needs --accept-changes, and does not offer a new run', async () => {
  const { type, write } = await killedRun();
  await write('site.yml', playOn('web', THREE_BLOCKS).replace('wall back-one', 'wall corrected'));
  const refused = await type('undo RUN --yes');
  expect(refused.said).toMatch(/To undo with the edit:\n.*quorate undo \S+ .*--accept-changes/);
  expect(refused.said).not.toContain('quorate run');
  expect(announced(await type('undo RUN --yes --accept-changes'))).toEqual(['back-two', 'corrected']);
});

test('an undo needs --allow cluster-changed if the members have changed since the run', async () => {
  const restart = '{ systemd_service: { name: etcd, state: restarted }, delegate_to: node002 }';
  const { type, cluster } = await killedRun([undoable('one'), restart, announce('middle')]);
  await cluster.pass(10);
  await removeNode(cluster, 'node003');
  const refused = await type('undo RUN --yes');
  expect([refused.exitCode, announced(refused)]).toEqual([exit.refused, []]);
  expect(refused.said).toMatch(/quorate undo \S+ --allow cluster-changed/);
  expect(announced(await type('undo RUN --yes --allow cluster-changed'))).toEqual(['back-one']);
});

test('for a change of the members, an undo only prints the way back', async () => {
  const { type } = await projectWith('', {}, { voters: 2 });
  await type('run add-member -i hosts.ini -e node=node003 --yes', { stopAfter: /member add/ });
  expect(await type('undo RUN --yes')).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringMatching(/added node003 as a learner.*quorate run cancel-add -i hosts.ini/s),
    commands: [],
  });
});

test('a failed run takes its blocks back by itself, and its resume makes their changes again', async () => {
  const { type, repair } = await projectWith(playOn('web', [undoable('one'), undoable('two'), GATE, announce('last')]));
  expect(announced(await type(RUN))).toEqual(['one', 'two', 'back-two', 'back-one']);
  repair();
  expect(announced(await type('resume RUN'))).toEqual(['one', 'two', 'last']);
});

test('after Ctrl-C, the block that has begun is finished, and stays in effect', async () => {
  const tasks = [undoable('one', `${announce('one')}, ${announce('rest')}`), announce('last')];
  const { type } = await projectWith(playOn('web', tasks));
  const stopped = await type(RUN, { stopAfter: /wall one/ });
  expect([stopped.exitCode, announced(stopped)]).toEqual([exit.interrupted, ['one', 'rest']]);
  expect(announced(await type('undo RUN --yes'))).toEqual(['back-one']);
});

test('after Ctrl-C, only a block that then fails is taken back', async () => {
  const tasks = [undoable('one'), undoable('two', `${announce('two')}, ${GATE}`)];
  const { type } = await projectWith(playOn('web', tasks));
  expect(announced(await type(RUN, { stopAfter: /wall two/ }))).toEqual(['one', 'two', 'back-two']);
});

test('a second playbook makes the changes of the first final, and does not begin after a failure', async () => {
  const { type } = await projectWith(playOn('web', [undoable('one')]), {
    'fails.yml': playOn('node004,node005', [`{ fail: {}, when: "inventory_hostname == 'node004'" }`]),
    'last.yml': playOn('web', [announce('last')]),
  });
  const failed = await type('run site.yml fails.yml last.yml -i hosts.ini');
  expect([failed.exitCode, announced(failed)]).toEqual([exit.failed, ['one']]);
});
