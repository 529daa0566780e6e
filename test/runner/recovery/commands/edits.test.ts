// A resume after an edit finds the completed tasks that the edit has changed, and offers to go back to the first of them.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { INPUT_FILE } from '../../../../src/core/host.ts';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

const [FIRST, LAST] = [announce('first'), announce('last')];
const PORT = announce('port-{{ port }}');
const PLAIN = ['--accept-changes'];
const FROM = '--accept-changes --from p0.t1';
const BACK = [FROM, ...PLAIN];
/** Unless the completed work is known to be wrong, the first choice keeps it. */
const KEEP = [...PLAIN, FROM];
const NONE: readonly string[] = [];

type Files = Readonly<Record<string, string>>;

const siteWith = (task: string, keywords = 'vars: { port: 1, other: 1 }', hosts = 'web'): string =>
  playOn(hosts, [FIRST, task, GATE, LAST], keywords);

/** Lets the run fail at its gate, opens that, and makes the edits. An edit is a file with a text to replace. */
async function editedRun(files: Files, edits: readonly (readonly [string, string, string])[], options = '') {
  const project = await projectWith(files['site.yml'], files);
  expect((await project.type(RUN + options)).exitCode).toBe(exit.failed);
  project.repair();
  for (const [file, old, corrected] of edits) {
    expect(files[file]).toContain(old);
    await project.write(file, files[file].replace(old, corrected));
  }
  return project;
}

const TEMPLATE = '{ name: Write, template: { src: main.j2, dest: /etc/main } }';
const COPY = '{ name: Copy, copy: { src: main.conf, dest: /etc/main } }';
const STAMP = announce('at-{{ now() }}-{{ port }}');
const HIDDEN = announce('port-{{ port }}', 'no_log: true');
const SECRET = '{ name: Key, command: wall key, register: key, no_log: true }';
const lines = (task: string): string =>
  `- hosts: web\n  gather_facts: false\n  vars:\n    port: 1\n    other: 1\n  tasks:\n${[FIRST, task, GATE, LAST].map(one => `    - ${one}\n`).join('')}`;

test.each<[string, Files, [string, string, string], readonly string[]]>([
  ['the failed task', { 'site.yml': siteWith(PORT) }, ['site.yml', '/etc/open', '/etc/open /etc/open'], NONE],
  ['a later task', { 'site.yml': siteWith(PORT) }, ['site.yml', 'wall last', 'wall end'], NONE],
  ['the name of a completed task', { 'site.yml': siteWith(PORT) }, ['site.yml', 'Announce port', 'Say port'], NONE],
  [
    'a variable that no completed task uses',
    { 'site.yml': siteWith(PORT) },
    ['site.yml', 'other: 1', 'other: 2'],
    NONE,
  ],
  ['a completed message', { 'site.yml': siteWith('{ debug: { msg: hi } }') }, ['site.yml', 'msg: hi', 'msg: ho'], NONE],
  [
    'a new task before the failed one',
    { 'site.yml': siteWith(PORT) },
    ['site.yml', GATE, `${announce('new')}, ${GATE}`],
    NONE,
  ],
  ['the failed task, by removing it', { 'site.yml': siteWith(PORT) }, ['site.yml', `${GATE}, `, ''], NONE],
  ['a completed command', { 'site.yml': siteWith(PORT) }, ['site.yml', 'wall port', 'wall socket'], BACK],
  ['its variable', { 'site.yml': siteWith(PORT) }, ['site.yml', 'port: 1', 'port: 2'], BACK],
  [
    'the condition of a skipped task',
    { 'site.yml': siteWith(announce('two', 'when: port == 2')) },
    ['site.yml', 'port: 1', 'port: 2'],
    BACK,
  ],
  [
    'a completed task, by adding notify',
    { 'site.yml': siteWith(announce('conf', 'tags: a'), `handlers: [${announce('restart')}]`) },
    ['site.yml', 'tags: a', 'notify: Announce restart'],
    BACK,
  ],
  [
    'a variable in group_vars',
    { 'site.yml': siteWith(PORT, ''), 'group_vars/all.yml': 'port: 1' },
    ['group_vars/all.yml', '1', '2'],
    BACK,
  ],
  [
    'a file that a template includes',
    { 'site.yml': siteWith(TEMPLATE), 'main.j2': '{% include "part.j2" %}', 'part.j2': 'old' },
    ['part.j2', 'old', 'new'],
    BACK,
  ],
  ['a file that was copied', { 'site.yml': siteWith(COPY), 'main.conf': 'old' }, ['main.conf', 'old', 'newer'], BACK],
  [
    'a file of a lookup',
    { 'site.yml': siteWith(announce("x-{{ lookup('file', 'note') }}")), note: 'old' },
    ['note', 'old', 'newer'],
    KEEP,
  ],
  [
    'a variable beside one that a task with the time uses',
    { 'site.yml': lines(STAMP) },
    ['site.yml', 'other: 1', 'other: 2'],
    NONE,
  ],
  ['a variable of a task with the time', { 'site.yml': lines(STAMP) }, ['site.yml', 'port: 1', 'port: 2'], BACK],
  [
    'a variable beside one that a hidden task uses',
    { 'site.yml': lines(HIDDEN) },
    ['site.yml', 'other: 1', 'other: 2'],
    NONE,
  ],
  ['a variable of a hidden task', { 'site.yml': lines(HIDDEN) }, ['site.yml', 'port: 1', 'port: 2'], BACK],
  [
    'a variable in a file, beside a task with only a hidden result',
    { 'site.yml': playOn('web', [FIRST, SECRET, announce('x-{{ key.rc }}'), GATE]), 'group_vars/all.yml': 'port: 1' },
    ['group_vars/all.yml', '1', '2'],
    NONE,
  ],
  [
    'the address of a host with completed tasks',
    {
      'site.yml': playOn('web', ['{ debug: { msg: hi } }', PORT, GATE], 'vars: { port: 1 }'),
      'hosts.ini': '[web]\nnode005 ansible_host=10.141.0.5',
    },
    ['hosts.ini', '0.5', '0.4'],
    KEEP,
  ],
  [
    'a new task among the completed ones',
    { 'site.yml': siteWith(PORT) },
    ['site.yml', PORT, `${announce('new')}, ${PORT}`],
    KEEP,
  ],
  ['a completed task, by removing it', { 'site.yml': siteWith(PORT) }, ['site.yml', `${PORT}, `, ''], KEEP],
])('each choice after an edit of %s finishes the run, and none is needless', async (_, files, edit, expected) => {
  if (expected.length === 0) {
    const resumed = await (await editedRun(files, [edit])).type('resume RUN');
    expect([resumed.exitCode, announced(resumed).includes('first')]).toEqual([exit.done, false]);
    expect(resumed.said).toContain('changed since the run began');
  }
  for (const index of expected.keys()) {
    const { type } = await editedRun(files, [edit]);
    const refused = await type('resume RUN');
    expect([refused.exitCode, refused.commands, printedOptions(refused)]).toEqual([exit.refused, [], expected]);
    const resumed = await type(printedResumes(refused)[index]);
    expect(resumed.exitCode).toBe(exit.done);
    expect(announced(resumed)).not.toContain('first');
  }
});

test.each([
  ['has one of its variables', 'host_vars/node005.yml', 'port: 3\nother: 1', KEEP],
  ['had one of them', 'host_vars/node005.yml', 'other: 1', KEEP],
  ['may have any', 'group_vars/web.yml', '{ "other": 2 }', KEEP],
  ['has none of them', 'group_vars/web.yml', 'other: 2', NONE],
])('a task that uses a hidden result cannot be compared, if an edited file %s', async (_, file, text, expected) => {
  const site = playOn('web', [SECRET, announce('x-{{ key.stdout }}{{ port }}'), GATE]);
  const files = {
    'group_vars/all.yml': 'port: 1',
    'group_vars/web.yml': 'other: 1',
    'host_vars/node005.yml': 'port: 2',
  };
  const { type, write } = await editedRun({ 'site.yml': site, ...files }, []);
  await write(file, text);
  expect(printedOptions(await type('resume RUN'))).toEqual(expected);
});

const correctedPort = () => editedRun({ 'site.yml': siteWith(PORT) }, [['site.yml', 'port: 1', 'port: 2']]);

test('the choice that goes back names what it repeats, and the other one says what is kept', async () => {
  const { type } = await correctedPort();
  expect((await type('resume RUN')).said).toContain(
    'Go back to “Announce port”, so that the edit takes effect (repeats it on node005):',
  );
  const kept = await type('resume RUN --accept-changes');
  expect(kept.said).toContain('the completed tasks keep what they did; --from p0.t1 would run them again');
  expect(announced(kept)).toEqual(['last']);
});

test.each([
  [['yes'], ['port-2', 'last']],
  [['no', 'yes'], ['last']],
  [['no', 'no'], []],
])('at a terminal, the answers %j to the two choices run %j', async (answers, expected) => {
  const { type } = await correctedPort();
  expect(announced(await type('resume RUN', { answers }))).toEqual(expected);
});

describe('--accept-changes after an edit that moves completed tasks', () => {
  const UNNAMED = '{ command: wall unnamed }';
  const NEW = announce('new');
  const site = playOn('node004,node005', [FIRST, UNNAMED, PORT, GATE, LAST], 'vars: { port: 1 }');

  /** One host gets through, and the other fails at the gate. */
  async function movedRun(edited: string, original = site) {
    const project = await projectWith(original);
    project.cluster.machine('node004').disk.writeText('/etc/open', '');
    await project.type(RUN);
    await project.write('site.yml', edited);
    return project;
  }

  test.each([
    ['a new first task', site.replace(FIRST, `${NEW}, ${FIRST}`), ['new', 'new', 'last']],
    ['a new task before the failed one', site.replace(GATE, `${NEW}, ${GATE}`), ['new', 'new', 'last']],
    ['a removed task', site.replace(`${FIRST}, `, ''), ['last']],
    [
      'a task that is moved and renamed',
      site.replace('{ name: Announce first', `${NEW}, { name: Greet`),
      ['new', 'new', 'last'],
    ],
    ['a new first play for other hosts', playOn('node001', [NEW]) + site, ['new', 'last']],
    ['a new first play for the same hosts', playOn('node004,node005', [NEW]) + site, ['new', 'new', 'last']],
    ['a block around the tasks', site.replace(/tasks: \[(.*)\], vars/, 'tasks: [{ block: [$1] }], vars'), ['last']],
    ['two swapped tasks', site.replace(`${FIRST}, ${UNNAMED}`, `${UNNAMED}, ${FIRST}`), ['last']],
  ])('runs only what is new or left after %s, also if it takes two resumes', async (_, edited, expected) => {
    const { type, repair } = await movedRun(edited);
    const failed = await type('resume RUN --accept-changes');
    repair();
    const resumed = await type('resume RUN');
    expect([failed.exitCode, resumed.exitCode]).toEqual([exit.failed, exit.done]);
    expect([...announced(failed), ...announced(resumed)]).toEqual(expected);
  });

  test('runs only the new item of a completed loop', async () => {
    const looping = site.replace(FIRST, announce('item-{{ item }}', 'loop: [a]'));
    const { type, repair } = await movedRun(looping.replace('[a]', '[a, b]'), looping);
    repair();
    expect(announced(await type('resume RUN --accept-changes'))).toEqual(['item-b', 'item-b', 'last']);
  });

  test('runs only the remaining items of a loop that has a new task before it', async () => {
    const LOOP = '{ name: Loop, command: "{{ item }}", loop: [wall item, cat /etc/open] }';
    const looping = playOn('web', [FIRST, LOOP, LAST]);
    const { type } = await editedRun({ 'site.yml': looping }, [['site.yml', LOOP, `${NEW}, ${LOOP}`]]);
    expect(announced(await type('resume RUN --accept-changes'))).toEqual(['new', 'last']);
  });

  test('asks nothing more about a half-done loop that is only renamed', async () => {
    const looping = playOn('web', ['{ name: Loop, command: "{{ item }}", loop: [wall item, cat /etc/open] }', LAST]);
    const { type } = await editedRun({ 'site.yml': looping }, [['site.yml', 'Loop', 'Each']]);
    expect(announced(await type('resume RUN'))).toEqual(['last']);
  });

  test('does not give a new task the result of a hidden one without a name', async () => {
    const hidden = playOn('web', ['{ command: wall hidden, no_log: true }', GATE, LAST]);
    const { type } = await editedRun({ 'site.yml': hidden }, [['site.yml', 'tasks: [', `tasks: [${NEW}, `]]);
    expect(announced(await type('resume RUN --accept-changes'))).toEqual(['new', 'last']);
  });

  test('does not repeat a hidden task without a name that has got another module', async () => {
    const hidden = playOn('web', ['{ command: wall hidden, no_log: true }', GATE, LAST]);
    const { type } = await editedRun({ 'site.yml': hidden }, [['site.yml', 'command: wall h', 'shell: wall h']]);
    expect(announced(await type('resume RUN --accept-changes'))).toEqual(['last']);
  });

  test('names a change that it does not find again', async () => {
    const { type } = await movedRun(site.replace(FIRST, `${NEW}, ${announce('greeting')}`));
    expect((await type('resume RUN')).said).toContain(
      '(repeats “Announce first” on node004,node005 if that is still in',
    );
  });

  test('leaves out the task that was done by hand, and not a new one in its place', async () => {
    const failing = playOn('web', [FIRST, '{ name: Open, command: cat /etc/open }', LAST]);
    const { type } = await movedRun(failing.replace(FIRST, `${FIRST}, ${NEW}`), failing);
    expect(announced(await type('resume RUN --accept-changes --assume-done p0.t1'))).toEqual(['new', 'last']);
  });

  test('is refused while a change is in doubt, which only going back settles', async () => {
    const guarded = playOn('web', [`{ block: [${FIRST}, ${GATE}], always: [${LAST}] }`]);
    const { type } = await movedRun(guarded.replace(FIRST, `${NEW}, ${FIRST}`), guarded);
    const refused = await type('resume RUN --accept-changes');
    expect([refused.exitCode, printedOptions(refused)]).toEqual([exit.refused, ['--accept-changes --from p0.t0.b0']]);
  });
});

test('no choice goes back into a block whose changes are in effect', async () => {
  const site = playOn(
    'web',
    [`{ name: Set, block: [${PORT}], undo: [${announce('back')}] }`, FIRST, LAST],
    'vars: { port: 1 }',
  );
  const { type, write } = await projectWith(site);
  await type(RUN, { killAfter: /wall first/ });
  await write('site.yml', site.replace('port: 1', 'port: 2'));
  const refused = await type('resume RUN');
  expect(printedOptions(refused)).toEqual(PLAIN);
  expect(refused.said).toContain('take it back with quorate undo first');
});

test('going back to an edited fact keeps the changes before its first use', async () => {
  const site = playOn('web', ['{ set_fact: { port: 1 } }', FIRST, PORT, announce('after'), GATE]);
  const { type } = await editedRun({ 'site.yml': site }, [['site.yml', 'port: 1', 'port: 2']]);
  expect(announced(await type(printedResumes(await type('resume RUN'))[0]))).toEqual(['port-2', 'after']);
});

test('an accepted edit is not asked about again, but the next one is', async () => {
  const site = siteWith(PORT).replace('wall last', 'cat /etc/closed');
  const { type, write } = await editedRun({ 'site.yml': site }, [['site.yml', 'other: 1', 'other: 2']]);
  const failed = await type('resume RUN --accept-changes');
  expect([failed.exitCode, printedOptions(failed)[0]]).toEqual([exit.failed, '']);
  expect((await type('resume RUN')).said).not.toContain('plan-changed');
  await write('site.yml', site.replace('port: 1', 'port: 2'));
  expect(printedOptions(await type('resume RUN'))).toEqual(BACK);
});

test('a file that only the failed task reads may be repaired without a question', async () => {
  const read = `{ name: Read, command: "cat {{ lookup('file', 'path') }}" }`;
  const { type } = await editedRun({ 'site.yml': playOn('web', [FIRST, read]), path: '/etc/closed' }, [
    ['path', 'closed', 'open'],
  ]);
  expect(await type('resume RUN')).toMatchObject({
    exitCode: exit.done,
    said: expect.not.stringContaining('plan-changed'),
  });
});

test('a check on a file of a lookup passes with the advised --repeat once that file is repaired', async () => {
  const site = playOn('web', [
    FIRST,
    `{ set_fact: { key: "{{ lookup('file', 'key') }}" } }`,
    "{ assert: { that: key == 'good' } }",
  ]);
  const { type, write } = await projectWith(site, { key: 'bad' });
  const failed = await type(RUN);
  await write('key', 'good');
  expect((await type(printedResumes(failed)[0])).exitCode).toBe(exit.done);
});

describe('a copied file needs no decision', () => {
  test('if it was written again with the same content', async () => {
    const { type } = await editedRun({ 'site.yml': siteWith(COPY), 'main.conf': 'old' }, [['main.conf', 'old', 'old']]);
    expect((await type('resume RUN')).exitCode).toBe(exit.done);
  });

  test('if the run itself has changed it in an earlier resume', async () => {
    const save = `{ debug: { msg: "{{ lookup('password', playbook_dir ~ '/files/key') | length }}" } }`;
    const site = playOn('web', [
      '{ copy: { src: files/, dest: /etc/main } }',
      GATE,
      save,
      '{ command: cat /etc/closed }',
    ]);
    const { type } = await editedRun({ 'site.yml': site, 'files/main.conf': 'old' }, []);
    expect((await type('resume RUN')).exitCode).toBe(exit.failed);
    expect((await type('resume RUN')).exitCode).toBe(exit.failed);
  });
});

test('an edit reaches a change that only ran because its file was missing', async () => {
  const look = '{ stat: { path: /etc/main }, register: main }';
  const create = '{ copy: { dest: /etc/main, content: "port {{ port }}" }, when: not main.stat.exists }';
  const site = playOn('web', [PORT, look, create, GATE], 'vars: { port: 1 }');
  const { type, cluster } = await editedRun({ 'site.yml': site }, [['site.yml', 'port: 1', 'port: 2']]);
  await type(printedResumes(await type('resume RUN'))[0]);
  expect(cluster.machine('node005').disk.text('/etc/main')).toBe('port 2');
});

describe('a corrected input', () => {
  test.each([
    ['is noticed in its file', '', BACK],
    ['is not taken from a file that the command line has overridden', ' -e port=3', []],
  ])('%s', async (_, more, expected) => {
    const files = { 'site.yml': siteWith(PORT, ''), 'values.yml': 'port: 1' };
    const { type } = await editedRun(files, [['values.yml', '1', '2']], ` -e @values.yml${more}`);
    expect(printedOptions(await type(`resume RUN${more}`))).toEqual(expected);
  });

  const TASKS = [FIRST, PORT, GATE, announce('last-{{ port }}')];

  test('reaches the completed tasks, and is kept by the next resume', async () => {
    const { type, repair } = await projectWith(playOn('web', TASKS, 'params: { port: { type: integer } }'));
    expect((await type(`${RUN} -e port=1`)).said).toContain('To correct an input, add -e NAME=VALUE');
    const refused = await type('resume RUN -e port=2');
    expect(printedOptions(refused)).toEqual(BACK.map(options => `-e port=2 ${options}`));
    expect(announced(await type(printedResumes(refused)[0]))).toEqual(['port-2']);
    repair();
    expect(announced(await type('resume RUN'))).toEqual(['last-2']);
  });

  test('is named without its value if the run had no such variable, and that command needs the value', async () => {
    const { type } = await projectWith(playOn('web', TASKS, 'vars: { port: 1 }'));
    await type(RUN);
    const refused = await type('resume RUN -e port=2');
    expect(printedOptions(refused)).toEqual(BACK.map(options => `-e 'port=…' ${options}`));
    const pasted = await type('resume RUN -e port=… --accept-changes');
    expect([pasted.exitCode, pasted.said]).toEqual([exit.invalid, expect.stringContaining('needs your value')]);
  });
});

describe('a new run that ends while an earlier one owes a handler', () => {
  const WRITE = '{ name: Write, copy: { dest: /etc/main, content: new }, notify: Announce restart }';
  const site = playOn('web', [WRITE, GATE, LAST], `handlers: [${announce('restart')}]`);

  test.each<[string, [string, string, string][]]>([
    ['as it was', []],
    ['after an edit that moves its tasks', [['site.yml', WRITE, `${FIRST}, ${WRITE}`]]],
  ])('prints a command that runs only the handler, for the playbook %s', async (_, edits) => {
    const { type } = await editedRun({ 'site.yml': site }, edits);
    const newRun = await type(RUN);
    expect([newRun.exitCode, announced(newRun).includes('restart')]).toEqual([exit.done, false]);
    expect(newRun.said).toMatch(/done after.*An earlier run still owes the handler “Announce restart” on node005/s);
    const resumed = await type(printedResumes(newRun)[0]);
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, ['restart']]);
    expect((await type(RUN)).said).not.toContain('An earlier run');
  });

  test('does not offer to end the earlier run unless it has done its work', async () => {
    const { type, repair } = await projectWith(site);
    await type(RUN);
    expect((await type(RUN)).said).not.toContain('--from handlers');
    repair();
    expect((await type(`${RUN} --check`)).said).not.toContain('--from handlers');
  });

  test('says nothing if it has run the handler itself', async () => {
    const { type } = await editedRun({ 'site.yml': site }, [['site.yml', 'content: new', 'content: newer']]);
    expect((await type(RUN)).said).not.toContain('An earlier run');
  });
});

describe('an edit of a playbook that has called a shipped one', () => {
  const CALL = '{ name: Lead, include_procedure: move-leader, inputs: { to: "{{ leader }}" } }';
  const site = `- hosts: headnode\n  gather_facts: false\n  vars:\n    leader: node002\n  tasks:\n    - ${CALL}\n    - { fail: {} }\n`;

  test('needs no decision if the inputs of the call stay', async () => {
    const { type } = await editedRun({ 'site.yml': site }, [['site.yml', 'fail', 'debug']], ' --yes');
    expect((await type('resume RUN --yes')).exitCode).toBe(exit.done);
  });

  test('stops the resume if they change', async () => {
    const { type } = await editedRun({ 'site.yml': site }, [['site.yml', 'node002', 'node003']], ' --yes');
    expect(await type('resume RUN --yes')).toMatchObject({
      exitCode: exit.refused,
      said: expect.stringContaining('may have changed completed tasks: “Lead”'),
    });
  });
});

describe('after an edit, a command that was interrupted and has ended on its host', () => {
  const VARS = { 'group_vars/web.yml': 'port: 1\nother: 1\n' };
  const SCRIPT = '{ name: Announce script, script: announce.sh }';

  async function killedAndEdited(task: string, [file, old, corrected]: readonly string[], asOfFormat14 = false) {
    const files = { ...VARS, 'site.yml': playOn('web', [task, LAST]), 'announce.sh': 'wall port-1\n' };
    const project = await projectWith(files['site.yml'], files);
    const { platform } = project.cluster;
    const findCommand = (argv, machine) =>
      argv.includes(INPUT_FILE) ? () => '' : platform.findCommand?.(argv, machine);
    Object.assign(project.cluster, { platform: { ...platform, findCommand } });
    expect((await project.type(RUN, { killAfter: /wall +port|input-file/ })).exitCode).toBe('killed');
    await project.write(file, files[file].replace(old, corrected));
    for (const path of asOfFormat14 ? globSync(`${project.folder}/state/runs/*/values.jsonl`) : [])
      writeFileSync(path, readFileSync(path, 'utf8').replace(/(\{"sequence":\d+,)"digest"/, '$1"absent"'));
    return project;
  }

  test.each([
    ['its text', PORT, ['site.yml', 'wall port', 'wall  port']],
    ['its variable', PORT, ['group_vars/web.yml', 'port: 1', 'port: 2']],
    ['its variable, with no_log', HIDDEN, ['group_vars/web.yml', 'port: 1', 'port: 2']],
    [
      'its environment',
      announce('port-1', 'environment: { PORT: "{{ port }}" }'),
      ['group_vars/web.yml', 't: 1', 't: 2'],
    ],
    ['its script', SCRIPT, ['announce.sh', 'port-1', 'port-2']],
  ])('needs a decision if the edit has changed %s', async (_, task, edit) => {
    const { type } = await killedAndEdited(task, edit);
    const asked = await type('resume RUN');
    expect([asked.exitCode, asked.said]).toEqual([exit.refused, expect.stringContaining('outcome-unknown')]);
    expect(announced(await type('resume RUN --assume-done p0.t0'))).toEqual(['last']);
  });

  test('runs with its new value if the user has it repeated', async () => {
    const { type } = await killedAndEdited(PORT, ['group_vars/web.yml', 'port: 1', 'port: 2']);
    await type('resume RUN');
    expect(announced(await type('resume RUN --repeat p0.t0'))).toEqual(['port-2', 'last']);
  });

  test.each([
    ['another variable', PORT, ['group_vars/web.yml', 'other: 1', 'other: 2'], 'last'],
    ['another variable, beside a time', STAMP.replace('at-', 'port-'), ['group_vars/web.yml', 'r: 1', 'r: 2'], 'last'],
    ['a later task', SCRIPT, ['site.yml', 'wall last', 'wall end'], 'end'],
  ])('keeps its result if the edit has changed %s', async (_, task, edit, last) => {
    const { type } = await killedAndEdited(task, edit);
    const resumed = await type('resume RUN');
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, [last]]);
  });

  test('needs a decision, also at the second resume, if an earlier release has recorded no digest of it', async () => {
    const { type } = await killedAndEdited(PORT, ['group_vars/web.yml', 'port: 1', 'port: 2'], true);
    for (const _ of [1, 2]) expect((await type('resume RUN')).said).toContain('outcome-unknown');
  });
});
