// What `quorate resume` takes over from the run that it continues, and what it must be told again.
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, projectWith, RUN } from './project.ts';

const AROUND_GATE = playOn('web', [announce('first'), GATE, announce('last')]);

test('a resume goes on at the failed task, and a complete run cannot be resumed', async () => {
  const { type, repair } = await projectWith(AROUND_GATE);
  expect((await type(RUN)).exitCode).toBe(exit.failed);
  const tooEarly = await type('resume RUN');
  expect([tooEarly.exitCode, announced(tooEarly)]).toEqual([exit.failed, []]);
  repair();
  const resumed = await type('resume RUN');
  expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, ['last']]);
  expect(await type('resume RUN')).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringContaining('is complete: there is nothing to resume'),
    commands: [],
  });
});

test('a resume of a run that does not exist runs nothing', async () => {
  const { type } = await projectWith(AROUND_GATE);
  await type(RUN);
  expect(await type('resume another')).toMatchObject({ exitCode: exit.invalid, commands: [] });
});

test('without a name, a resume needs --yes or a confirmation', async () => {
  const { type, repair } = await projectWith(AROUND_GATE);
  await type(RUN);
  repair();
  expect(await type('resume')).toMatchObject({ exitCode: exit.usage, commands: [] });
  expect(announced(await type('resume', { answers: ['no'] }))).toEqual([]);
  expect(announced(await type('resume --yes'))).toEqual(['last']);
});

test('a resume keeps the limit, the tags and the folder of the run', async () => {
  const tasks = [
    GATE,
    announce('last-{{ inventory_hostname }}-{{ word }}-{{ lookup("file", "note") }}'.replaceAll('"', "'")),
    announce('unwanted', 'tags: [extra]'),
  ];
  const { type, repair } = await projectWith(playOn('node004,node005', tasks), { note: 'here', 'other/note': 'there' });
  await type(`${RUN} -e word=given --limit node005 --skip-tags extra`);
  repair();
  expect(announced(await type('resume RUN -e word=given', { cwd: 'other' }))).toEqual(['last-node005-given-here']);
});

test('a resume draws the same random values as its run would have', async () => {
  const draw = announce('drawn-{{ 1000000 | random }}');
  const { type, repair } = await projectWith(playOn('web', [GATE, draw]));
  repair();
  const [undisturbed] = announced(await type(RUN, { seed: 'first' }));
  await type(RUN, { seed: 'first', killAfter: /cat \/etc\/open/ });
  expect(announced(await type('resume RUN', { seed: 'second' }))).toEqual([undisturbed]);
});

test('a resume evaluates a hidden fact with a lookup again', async () => {
  const fact = `{ set_fact: { word: "{{ lookup('env', 'TERM') }}" }, no_log: true }`;
  const { type, repair } = await projectWith(
    playOn('web', [announce('first'), fact, GATE, announce('last-{{ word }}')]),
  );
  await type(RUN);
  repair();
  expect(announced(await type('resume RUN'))).toEqual(['last-dumb']);
});

describe('inputs', () => {
  const tasks = [GATE, announce('last-{{ word }}-{{ token }}', 'no_log: true')];
  const params = 'params: { word: { type: string }, token: { type: string, secret: true } }';

  async function failedRun() {
    const project = await projectWith(playOn('web', tasks, params));
    await project.type(`${RUN} -e word=0644 -e token=first-secret`);
    project.repair();
    return project;
  }

  test('a secret one must be given again, and another value of any is an edit', async () => {
    const { type } = await failedRun();
    expect(await type('resume RUN')).toMatchObject({
      exitCode: exit.invalid,
      said: expect.stringMatching(/does not keep the value of `token`.*quorate resume \S+ -e 'token=…'/s),
    });
    const resumed = await type('resume RUN -e token=second-secret -e word=other');
    expect(resumed.said).toContain('changed since the run began: -e word, -e token\n');
    expect(announced(resumed)).toEqual(['last-other-second-secret']);
  });

  test('a terminal asks for a secret one, and does not show it', async () => {
    const { type } = await failedRun();
    const resumed = await type('resume RUN', { answers: ['typed-secret', 'yes'] });
    expect(announced(resumed)).toEqual(['last-0644-typed-secret']);
    expect(resumed.said).not.toContain('typed-secret');
  });
});

describe('a playbook that was edited', () => {
  async function editedRun(edited = playOn('web', [announce('first'), announce('corrected'), announce('last')])) {
    const project = await projectWith(AROUND_GATE);
    await project.type(RUN);
    await project.write('site.yml', edited);
    return project;
  }

  test('is resumed without a question, after its differences, if no completed task has changed', async () => {
    const { type } = await editedRun();
    const resumed = await type('resume RUN');
    expect(resumed.said).toMatch(/^quorate: changed since the run began: \S+site.yml\n.*^\+.*wall corrected/ms);
    expect(announced(resumed)).toEqual(['corrected', 'last']);
  });

  test('needs an answer if one has, which --yes does not replace', async () => {
    const { type } = await editedRun(AROUND_GATE.replace('wall first', 'wall other'));
    expect(await type('resume RUN --yes')).toMatchObject({ exitCode: exit.refused, commands: [] });
  });

  test('is not resumed if it has become invalid', async () => {
    const { type } = await editedRun(playOn('web', ['{ comand: wall }']));
    expect(await type('resume RUN --accept-changes')).toMatchObject({ exitCode: exit.invalid, commands: [] });
  });
});

test('a resume uses the groups of the inventory as they are now', async () => {
  const { type, write, repair } = await projectWith(playOn('web', [GATE, announce('last-{{ inventory_hostname }}')]), {
    'hosts.ini': 'node004\n[web]\nnode005\n',
  });
  await type(RUN);
  repair();
  await write('hosts.ini', '[web]\nnode004\nnode005\n');
  expect(announced(await type('resume RUN')).toSorted()).toEqual(['last-node004', 'last-node005']);
});

describe('a command that was running when the process was killed', () => {
  const playbook = playOn('web', [announce('first'), announce('middle'), announce('last')]);

  async function killedRun({ reboots }: { readonly reboots: boolean }) {
    const project = await projectWith(playbook);
    expect((await project.type(RUN, { killAfter: /wall middle/ })).exitCode).toBe('killed');
    if (reboots) project.cluster.machine('node005').powerOff();
    project.cluster.machine('node005').powerOn();
    return project;
  }

  test('is looked up on its host, and does not run again', async () => {
    const { type } = await killedRun({ reboots: false });
    expect(announced(await type('resume RUN'))).toEqual(['last']);
  });

  test('keeps all other tasks from running while its host is off', async () => {
    const { type, cluster } = await killedRun({ reboots: false });
    cluster.machine('node005').powerOff();
    expect(await type('resume RUN')).toMatchObject({
      exitCode: exit.unreachable,
      said: expect.stringContaining('“Announce middle” was interrupted there'),
    });
  });

  test.each([
    ['--assume-done p0.t1', undefined, ['last']],
    ['--repeat p0.t1', undefined, ['middle', 'last']],
    ['--assume-done p0.t0', undefined, []],
    ['--yes', undefined, []],
    ['--diff', ['done'], ['last']],
    ['--diff', ['again'], ['middle', 'last']],
    ['--diff', ['stop'], []],
  ])('needs a decision after a reboot: with %s and the answers %j', async (options, answers, expected) => {
    const { type } = await killedRun({ reboots: true });
    const resumed = await type(`resume RUN ${options}`, { answers });
    expect([resumed.exitCode, announced(resumed)]).toEqual([expected.length > 0 ? exit.done : exit.refused, expected]);
  });
});
