// Which completed changes a resume may make again, and which it has to ask about.
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

describe('a shipped playbook', () => {
  async function interruptedRun() {
    const project = await projectWith('');
    await project.type('run rolling-restart -i hosts.ini --yes', { killAfter: /systemctl.* restart/ });
    return project;
  }

  test.each([
    ['-e etcd_cluster=other', exit.invalid, 'cannot be changed in this resume'],
    ['--from p0.t0', exit.usage, 'belongs to a shipped playbook'],
  ])('is not resumed with %s', async (options, exitCode, words) => {
    const { type } = await interruptedRun();
    expect(await type(`resume RUN --yes ${options}`)).toMatchObject({
      exitCode,
      said: expect.stringContaining(words),
      commands: [],
    });
  });
});

describe('a completed call of a shipped playbook', () => {
  const FIRST = announce('first', 'delegate_to: node005');
  const site = playOn('localhost', [
    FIRST,
    '{ name: Roll, include_procedure: rolling-restart }',
    GATE.replace(' }', ', delegate_to: node005 }'),
  ]);

  test.each([
    ['is made again after --from', site, '--from p0.t0', 3],
    ['is kept by --assume-done', site, '--from p0.t0 --assume-done Roll', 0],
    [
      'is found again after an edit has moved it',
      site.replace(FIRST, `{ debug: { msg: hi } }, ${FIRST}`),
      '--accept-changes',
      0,
    ],
  ])('%s', async (_, edited, options, restarts) => {
    const { type, write, repair } = await projectWith(site);
    expect((await type(`${RUN} --yes`)).exitCode).toBe(exit.failed);
    repair();
    await write('site.yml', edited);
    const { exitCode, commands, said } = await type(`resume RUN --yes ${options}`);
    expect([exitCode, commands.filter(line => /systemctl.* restart/.test(line)).length], said).toEqual([
      exit.done,
      restarts,
    ]);
    expect(said).not.toContain('has no effect');
  });
});

test('a resume that fails in its dry run names what each choice repeats', async () => {
  const restart = '{ systemd: { name: etcd, state: restarted } }';
  const check = "{ assert: { that: \"lookup('env', 'OPEN') == 'yes' or first is not changed\" } }";
  const { type } = await projectWith(playOn('node003', [announce('first', 'register: first'), check, restart]));
  await type(`${RUN} --yes`);
  expect((await type('resume RUN --yes')).said).toContain('go back to “Announce first” (repeats it on node003)');
});

describe('a change that is made again', () => {
  const RESTART = '{ name: Restart, systemd: { name: etcd, state: restarted } }';

  async function failedRun() {
    const project = await projectWith(playOn('node003', [RESTART, GATE]));
    expect((await project.type(`${RUN} --yes`)).exitCode).toBe(exit.failed);
    project.repair();
    return project;
  }

  test('passes the guards again', async () => {
    const { type, cluster } = await failedRun();
    cluster.machine('node002').powerOff();
    const refused = await type('resume RUN --from Restart --yes');
    expect([refused.exitCode, refused.commands.filter(line => /systemctl.* restart/.test(line))]).toEqual([
      exit.refused,
      [],
    ]);
  });

  test('is confirmed again, and the printed command keeps --from, which a plain resume has not taken over', async () => {
    const { type } = await failedRun();
    expect(printedOptions(await type('resume RUN --from Restart'))).toEqual(['--from Restart --yes']);
    const resumed = await type('resume RUN --yes');
    expect([resumed.exitCode, resumed.commands.filter(line => /systemctl.* restart/.test(line))]).toEqual([
      exit.done,
      [],
    ]);
  });
});

describe('a later play on a shared host', () => {
  const write = (path: string): string =>
    `{ name: Write ${path}, copy: { dest: ${path}, content: "{{ 99999 | random }}" } }`;

  test.each([
    ['another file', write('/etc/a'), write('/etc/ab'), exit.done],
    ['the same file', write('/etc/a'), '{ file: { path: /etc/a, state: absent } }', exit.refused],
    [
      'its folder',
      '{ file: { path: /srv/a/b, state: directory } }',
      '{ file: { path: /srv/a, state: absent } }',
      exit.refused,
    ],
    ['a file, and then something unknown', write('/etc/a'), `${write('/etc/b')}, ${announce('release')}`, exit.refused],
  ])('that changes %s', async (_, first, later, exitCode) => {
    const plays = [playOn('node004', [first]), playOn('web', [GATE]), playOn('node004', [later])];
    const { type, repair } = await projectWith(plays.join(''));
    expect((await type(`${RUN} --yes`)).exitCode).toBe(exit.failed);
    repair();
    expect((await type('resume RUN --yes')).exitCode).toBe(exitCode);
  });
});

test('changes in doubt get three choices, however many they are, and the first repeats only one', async () => {
  const work = [announce('drain'), announce('patch'), announce('tune'), announce('check')];
  const { type } = await projectWith(playOn('web', [`{ block: [${work}], always: [${announce('undrain')}] }`]));
  const stopped = await type(RUN, { stopAfter: /wall tune/ });
  expect(printedOptions(stopped)).toEqual(['--repeat p0.t0.b0 --assume-done p0', '--repeat p0', '--assume-done p0']);
  expect(announced(await type(printedResumes(stopped)[0]))).toEqual(['drain', 'check', 'undrain']);
});
