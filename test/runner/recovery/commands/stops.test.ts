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
  const PLACE = "-e 'password=…'";
  const OF_ENVIRONMENT = "{{ lookup('env', 'VERSION') }}";

  test.each([
    ['its parameters', announce(`version-${OF_ENVIRONMENT}`)],
    ['its hidden parameters', announce(`version-${OF_ENVIRONMENT}`, 'no_log: true')],
    ['parameters that also have the time', announce(`version-${OF_ENVIRONMENT}{{ (now() | string)[:0] }}`)],
    ['its condition', announce('version-2', `when: "lookup('env', 'VERSION') == '2'"`)],
  ])('in %s stops the resume, although no file was edited', async (_, task) => {
    const { type, repair } = await failedRun(playOn('web', [task, GATE, LAST]));
    repair();
    const env = { VERSION: '2' };
    const asked = await type('resume RUN', { env });
    expect(printedOptions(asked)).toEqual(['--accept-changes', '--accept-changes --from p0.t0']);
    expect(asked.said).toContain('If the present value is right for them');
    expect(announced(await type(printedResumes(asked)[1], { env }))).toEqual(['version-2', 'last']);
  });

  test('is not suspected because it has the time, or a new password', async () => {
    const tasks = [
      announce('time-{{ now().timestamp() }}'),
      announce("key-{{ lookup('password', '/dev/null') }}"),
      GATE,
    ];
    const { type, repair } = await failedRun(playOn('web', tasks));
    repair();
    const resumed = await type('resume RUN');
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, []]);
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
    [
      'another secret is an edit',
      'other-secret',
      [`${PLACE} --accept-changes --from p0.t0`, `${PLACE} --accept-changes`],
    ],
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
    expect(announced(await type(printedResumes(asked)[index], { answers: ['v2'] }))).toEqual(['upload', published]);
  });

  test.each([
    ['a remaining task', [BUILD, READ, UPLOAD, GATE, PUBLISH]],
    ['a completed task', [BUILD, READ, PUBLISH, GATE]],
    ['no task', [BUILD, READ, UPLOAD, GATE]],
  ])('needs an answer to --from, if %s uses it', async (_, tasks) => {
    const { type } = await failedRun(playOn('web', tasks), ' -e version=v1');
    const asked = await type('resume RUN -e version=v1 --from Build');
    expect([asked.exitCode, asked.commands]).toEqual([exit.refused, []]);
    expect(printedOptions(asked)).toEqual([
      "-e 'version=…' --from Build --assume-done p0.t1",
      "-e 'version=…' --from Build --repeat p0.t1",
    ]);
  });

  test.each([
    ['no change has followed it', [BUILD, UPLOAD, READ, GATE, PUBLISH], 'Build'],
    ['nothing registers it', [BUILD, READ.replace(', register: read', ''), UPLOAD, GATE], 'Build'],
    ['--from names it', [BUILD, READ, UPLOAD, GATE, PUBLISH], 'Read'],
    ['--from does not pass it', [BUILD, READ, UPLOAD, GATE, PUBLISH], 'p0.t2'],
  ])('needs none if %s', async (_, tasks, from) => {
    const { type, repair } = await failedRun(playOn('web', tasks), ' -e version=v1');
    repair();
    expect((await type(`resume RUN -e version=v1 --from ${from}`)).exitCode).toBe(exit.done);
  });

  test('is kept although an edit has moved it', async () => {
    const { type, write, repair } = await failedRun(SITE, ' -e version=v1');
    repair();
    await write('site.yml', SITE.replace(BUILD, `${announce('new')}, ${BUILD}`));
    const asked = await type('resume RUN -e version=v2');
    expect(announced(await type(printedResumes(asked)[0], { answers: ['v2'] }))).toEqual(['new', 'upload', 'read-v1']);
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

describe('work that has gone on without a failed host', () => {
  const READY = '{ set_fact: { ready: true } }';
  const LIST = "{{ groups.web | map('extract', hostvars) | selectattr('ready', 'defined') | list | length }}";

  async function failedOnOne(site: string) {
    const project = await projectWith(site, { 'hosts.ini': '[web]\nnode004\nnode005\n[balancer]\nnode003\n' });
    project.cluster.machine('node004').disk.writeText('/etc/open', '');
    expect((await project.type(RUN)).exitCode).toBe(exit.failed);
    project.cluster.machine('node005').disk.writeText('/etc/open', '');
    return project;
  }

  test.each([
    ['a later play', playOn('web', [GATE, READY]) + playOn('balancer', [announce(`hosts-${LIST}`)])],
    [
      'the same play',
      playOn('web', [
        GATE,
        announce('hosts-{{ ansible_play_hosts | length }}', 'when: inventory_hostname == "node004"'),
      ]),
    ],
  ])('stops the resume if %s has left that host out', async (_, site) => {
    const { type } = await failedOnOne(site);
    const asked = await type('resume RUN');
    expect([asked.exitCode, announced(asked)]).toEqual([exit.refused, []]);
    const resumed = await type(printedResumes(asked)[0]);
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, ['hosts-2']]);
  });

  test('can stay as it is', async () => {
    const { type } = await failedOnOne(playOn('web', [GATE, READY]) + playOn('balancer', [announce(`hosts-${LIST}`)]));
    const resumed = await type(printedResumes(await type('resume RUN'))[1]);
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, []]);
  });

  test('is not suspected if it has used the whole group', async () => {
    const { type } = await failedOnOne(
      playOn('web', [GATE]) + playOn('balancer', [announce('hosts-{{ groups.web | length }}')]),
    );
    expect((await type('resume RUN')).exitCode).toBe(exit.done);
  });

  test('is not repeated unasked if its loop has a new item', async () => {
    const add = announce('add-{{ item }}', 'loop: "{{ groups.ready }}"');
    const { type } = await failedOnOne(
      playOn('web', [GATE, '{ group_by: { key: ready } }']) + playOn('balancer', [add, LAST]),
    );
    const asked = await type('resume RUN');
    expect([asked.exitCode, announced(asked)]).toEqual([exit.refused, []]);
    expect(asked.said).toContain('now has new items');
    const [keep] = /--assume-done p[\w.]*\d/.exec(asked.said) ?? [];
    const kept = await type(`resume RUN ${keep}`);
    expect([kept.exitCode, announced(kept)]).toEqual([exit.done, []]);
  });
});

describe('a task that had nothing to change', () => {
  const DRAIN = '{ name: Drain, copy: { dest: /etc/pool, content: out } }';

  async function drainedRun(always: string) {
    const project = await projectWith(
      playOn('web', [`{ block: [${DRAIN}, ${GATE}, ${announce('work')}], always: [${always}] }`]),
    );
    project.cluster.machine('node005').disk.writeText('/etc/pool', 'out');
    await project.type(RUN);
    project.repair();
    return project;
  }

  test('stops the resume if an `always` section has reversed its state', async () => {
    const { type } = await drainedRun('{ name: Undrain, copy: { dest: /etc/pool, content: in } }');
    const asked = await type('resume RUN');
    expect([asked.exitCode, announced(asked)]).toEqual([exit.refused, []]);
    const resumed = await type(printedResumes(asked)[0]);
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, ['work']]);
    expect(resumed.said).toMatch(/changed.*Drain/);
  });

  test('is not asked about if its state still holds', async () => {
    const { type } = await drainedRun(announce('cleanup'));
    expect(announced(await type('resume RUN'))).toEqual(['work', 'cleanup']);
  });
});

describe('a hidden read', () => {
  const READ = '{ name: Read, slurp: { src: /etc/key }, register: key, no_log: true }';

  test.each([
    ['is read again if its file is the same', 'old', exit.done, ['key-old']],
    ['is lost if somebody has changed its file', 'new', exit.refused, []],
  ])('%s', async (_, key, exitCode, revoked) => {
    const gate = '{ name: Gate, slurp: { src: /etc/open } }';
    const { type, cluster, repair } = await projectWith(
      playOn('web', [READ, gate, announce('key-{{ key.content | b64decode }}')]),
    );
    cluster.machine('node005').disk.writeText('/etc/key', 'old');
    await type(RUN);
    repair();
    cluster.machine('node005').disk.writeText('/etc/key', key);
    const resumed = await type('resume RUN --from p0.t1');
    expect([resumed.exitCode, announced(resumed)]).toEqual([exitCode, revoked]);
  });
});

describe('a completed item that a lookup no longer returns', () => {
  const takeEach = (keywords: string): string =>
    `{ name: Take, command: "cat /etc/{{ item }}", loop: "{{ lookup('file', 'queue').split() }}", ${keywords} }`;

  async function withQueue(tasks: readonly string[], left: string) {
    const project = await projectWith(playOn('web', tasks, `handlers: [${announce('restart')}]`), {
      queue: 'first open',
    });
    project.cluster.machine('node005').disk.writeText('/etc/first', '');
    await project.type(RUN, { killAfter: /cat \/etc\/first/ });
    await project.type('resume RUN', { killAfter: /cat \/etc\/open/ });
    await project.write('queue', left);
    project.repair();
    return project;
  }

  test('still notifies its handler', async () => {
    const { type } = await withQueue([takeEach('notify: Announce restart, changed_when: item == "first"')], 'open');
    expect(announced(await type('resume RUN'))).toEqual(['restart']);
  });

  test('stops the resume if the loop registers its results', async () => {
    const { type } = await withQueue([takeEach('register: taken')], 'open');
    expect(await type('resume RUN')).toMatchObject({
      exitCode: exit.refused,
      said: expect.stringContaining('would lack'),
    });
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

test('a `fail` on one host sends only that host back to the script that it checks', async () => {
  const check = '{ name: Check, command: wall check, changed_when: false, register: checked }';
  const fail = `{ fail: { msg: bad }, when: "checked.rc == 0 and inventory_hostname == groups.web[0]" }`;
  const { type } = await projectWith(playOn('all', [check, fail, LAST]));
  expect(printedOptions(await type(RUN))[0]).toBe('--from p0.t0 --only-failed');
});
