// Where a resume cannot know what is right, it stops and asks, instead of ending with 0 and wrong work.
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

const LAST = announce('last');

async function failedRun(site: string, options = '', env = {}) {
  const project = await projectWith(site);
  expect((await project.type(RUN + options, { env })).exitCode).toBe(exit.failed);
  return project;
}

describe('a completed task whose values differ now', () => {
  const OF_ENVIRONMENT = "{{ lookup('env', 'VERSION') }}";

  test.each([
    ['its parameters', announce(`version-${OF_ENVIRONMENT}`)],
    ['its hidden parameters', announce(`version-${OF_ENVIRONMENT}`, 'no_log: true')],
    ['its condition', announce('version-2', `when: "lookup('env', 'VERSION') == '2'"`)],
  ])('in %s stops the resume, although no file was edited', async (_, task) => {
    const { type, repair } = await failedRun(playOn('web', [task, GATE, LAST]));
    repair();
    const env = { VERSION: '2' };
    const asked = await type('resume RUN', { env });
    expect(printedOptions(asked)).toEqual(['--accept-changes --from p0.t0', '--accept-changes']);
    expect(announced(await type(printedResumes(asked)[0], { env }))).toEqual(['version-2', 'last']);
  });

  test('is not suspected because it depends on check mode', async () => {
    const { type, repair } = await failedRun(playOn('web', [announce('real', 'when: not ansible_check_mode'), GATE]));
    repair();
    expect((await type('resume RUN')).exitCode).toBe(exit.done);
  });

  test('is not asked about again once it is accepted, until it differs in another way', async () => {
    const { type } = await failedRun(playOn('web', [announce(`version-${OF_ENVIRONMENT}`), GATE]));
    const exitWith = async (line: string, VERSION: string) => (await type(line, { env: { VERSION } })).exitCode;
    expect(await exitWith('resume RUN --accept-changes', '2')).toBe(exit.failed);
    expect(await exitWith('resume RUN', '2')).toBe(exit.failed);
    expect(await exitWith('resume RUN', '3')).toBe(exit.refused);
  });

  test.each([
    ['the same secret asks nothing', 'first-secret', []],
    ['another secret is an edit', 'other-secret', ['--accept-changes --from p0.t0', '--accept-changes']],
  ])('%s', async (_, secret, options) => {
    const site = playOn('web', [announce('key-{{ password }}', 'no_log: true'), GATE]);
    const { type, repair } = await failedRun(site, ' -e password=first-secret');
    repair();
    const resumed = await type(`resume RUN -e password=${secret}`);
    expect([printedOptions(resumed), announced(resumed)]).toEqual([options, []]);
    expect(resumed.said).not.toContain('-secret');
  });

  test('counts as edited if its last line is removed, although its value cannot be compared', async () => {
    const siteWith = (lines: string): string =>
      `- hosts: web\n  gather_facts: false\n  tasks:\n    - command: >\n        wall {{ now() }}\n${lines}    - ${GATE}\n`;
    const { type, write } = await failedRun(siteWith('        more\n'));
    await write('site.yml', siteWith(''));
    expect(printedOptions(await type('resume RUN'))).toContain('--accept-changes --from p0.t0');
  });
});

describe('a reading that a change has followed', () => {
  const BUILD = '{ name: Build, copy: { content: "{{ version }}", dest: /etc/package } }';
  const READ = '{ name: Read, command: cat /etc/package, changed_when: false, register: read }';
  const [UPLOAD, PUBLISH] = [announce('upload'), announce('read-{{ read.stdout }}')];
  const SITE = playOn('web', [BUILD, READ, UPLOAD, GATE, PUBLISH]);

  test.each([
    [0, 'read-v1'],
    [1, 'read-v2'],
  ])('is kept or made again by the choices after an edit: %i gives %s', async (index, published) => {
    const { type, repair } = await failedRun(SITE, ' -e version=v1');
    repair();
    const asked = await type('resume RUN -e version=v2');
    expect(announced(await type(printedResumes(asked)[index]))).toEqual(['upload', published]);
  });

  test.each([
    ['a remaining task', [BUILD, READ, UPLOAD, GATE, PUBLISH]],
    ['a completed task', [BUILD, READ, PUBLISH, GATE]],
    ['no task', [BUILD, READ, UPLOAD, GATE]],
  ])('needs an answer to --from, if %s uses it', async (_, tasks) => {
    const { type } = await failedRun(playOn('web', tasks), ' -e version=v1');
    const asked = await type('resume RUN --from Build');
    expect([asked.exitCode, asked.commands]).toEqual([exit.refused, []]);
    expect(printedOptions(asked)).toEqual(['--from Build --assume-done p0.t1', '--from Build --repeat p0.t1']);
  });

  test.each([
    ['no change has followed it', [BUILD, UPLOAD, READ, GATE, PUBLISH], 'Build'],
    ['nothing registers it', [BUILD, READ.replace(', register: read', ''), UPLOAD, GATE], 'Build'],
    ['--from names it', [BUILD, READ, UPLOAD, GATE, PUBLISH], 'Read'],
    ['--from does not pass it', [BUILD, READ, UPLOAD, GATE, PUBLISH], 'p0.t2'],
  ])('needs none if %s', async (_, tasks, from) => {
    const { type, repair } = await failedRun(playOn('web', tasks), ' -e version=v1');
    repair();
    expect((await type(`resume RUN --from ${from}`)).exitCode).toBe(exit.done);
  });

  test('is kept although an edit has moved it', async () => {
    const { type, write, repair } = await failedRun(SITE, ' -e version=v1');
    repair();
    await write('site.yml', SITE.replace(BUILD, `${announce('new')}, ${BUILD}`));
    const asked = await type('resume RUN -e version=v2');
    expect(announced(await type(printedResumes(asked)[0]))).toEqual(['new', 'upload', 'read-v1']);
  });

  test('is not taken for work by hand on a host where it has failed', async () => {
    const read = READ.replace('/etc/package', '/etc/open');
    const site = playOn('node004,node005', [announce('first'), read, announce('read-{{ read.stdout }}x')]);
    const { type, cluster, repair } = await projectWith(site);
    cluster.machine('node004').disk.writeText('/etc/open', 'old');
    await type(RUN);
    repair();
    const resumed = await type('resume RUN --from p0.t0 --assume-done Read');
    expect(announced(resumed).toSorted()).toEqual(['first', 'first', 'read-oldx', 'read-x']);
  });
});

describe('tasks without names', () => {
  const site = (...words: readonly string[]): string =>
    playOn('web', [...words.map(word => `{ command: wall ${word} }`), '{ command: cat /etc/open }']);

  test('are not guessed at, if a new one stands before an edited one', async () => {
    const { type, write, repair } = await failedRun(site('old'));
    repair();
    await write('site.yml', site('new', 'edited'));
    const asked = await type('resume RUN --accept-changes');
    expect([asked.exitCode, asked.commands]).toEqual([exit.refused, []]);
    expect(asked.said).toContain('give the tasks names');
  });

  test('need no names if only one of them is edited', async () => {
    const { type, write, repair } = await failedRun(site('old'));
    repair();
    await write('site.yml', site('edited'));
    const resumed = await type('resume RUN --accept-changes');
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, []]);
  });
});

describe('an owed handler', () => {
  const WRITE = '{ name: Write, copy: { dest: /etc/main, content: new }, notify: Announce restart }';
  const hostsWith = (...names: readonly string[]): string => `[web]\n${names.join('\n')}\n`;

  async function withoutHost() {
    const site = playOn('web', [WRITE, GATE], `handlers: [${announce('restart')}]`);
    const project = await projectWith(site, { 'hosts.ini': hostsWith('node004', 'node005') });
    project.cluster.machine('node004').disk.writeText('/etc/open', '');
    await project.type(RUN);
    await project.write('hosts.ini', hostsWith('node004'));
    const ended = await project.type('resume RUN --accept-changes');
    const bringBack = () => project.write('hosts.ini', hostsWith('node004', 'node005'));
    return { ...project, ended, bringBack };
  }

  test('of a host that has left the inventory is named, and runs when the host is back', async () => {
    const { type, ended, bringBack } = await withoutHost();
    expect(ended.said).toContain('This run still owes the handler “Announce restart” on node005');
    const [command] = printedResumes(ended);
    expect((await type(command)).exitCode).toBe(exit.refused);
    await bringBack();
    expect(await type(command)).toMatchObject({ exitCode: exit.done, commands: ['node005: wall restart'] });
  });

  test('is still named after many later runs', async () => {
    const { type, repair, bringBack } = await withoutHost();
    for (let count = 0; count < 6; count += 1) await type(RUN);
    repair();
    await bringBack();
    expect((await type(RUN)).said).toContain('An earlier run still owes the handler “Announce restart” on node005');
  });

  test('whose condition needs a remaining task is left to the whole resume', async () => {
    const check = '{ name: Check, command: cat /etc/open, changed_when: false, register: checked }';
    const handlers = `handlers: [${announce('restart', 'when: checked is defined')}]`;
    const { type, repair } = await failedRun(playOn('web', [WRITE, GATE, check], handlers));
    repair();
    const refused = await type('resume RUN --from handlers');
    expect([refused.exitCode, printedOptions(refused)]).toEqual([exit.refused, ['']]);
    expect(announced(await type('resume RUN'))).toEqual(['restart']);
  });

  test('is no longer owed if an edit has renamed it', async () => {
    const site = playOn('web', [WRITE, GATE], `handlers: [${announce('restart')}]`);
    const { type, write, repair } = await failedRun(site);
    repair();
    await write('site.yml', site.replaceAll('Announce restart', 'Restart'));
    const resumed = await type('resume RUN --accept-changes');
    expect([announced(resumed), resumed.said.includes('still owes')]).toEqual([['restart'], false]);
  });
});
