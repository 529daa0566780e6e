// Vars from every place they can be given in, on the real command line.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Level, levels } from '../../src/core/precedence.ts';
import { builtProgram } from '../support/built-program.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-vars-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
}

async function quorate(...words: string[]) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
  });
  return { exitCode, stdout, stderr };
}

/** Returns the messages of a run's debug tasks, in order. */
async function shown(...words: string[]): Promise<readonly string[]> {
  const { stdout, stderr, exitCode } = await quorate('run', ...words, '--json');
  expect([exitCode, stderr.match(/^error.*$/gm)]).toEqual([0, null]);
  const events = stdout
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(line));
  return events.flatMap(event => (event.type === 'ended' && event.where.module === 'debug' ? [event.text] : []));
}

// test/core/precedence.test.ts covers the levels of roles, facts and the login.
const given = levels.map(({ level }) => level).filter(level => !/^(role-.*|facts|login)$/.test(level));

describe('each level of variables overrides all lower levels', () => {
  /** There is one variable for each level. That level and all lower ones set it to their own name. */
  const varsOf = (level: Level) =>
    given.slice(given.indexOf(level)).map(seen => [`v_${seen.replaceAll('-', '_')}`, level] as const);
  const block = (level: Level, indent: string) =>
    varsOf(level)
      .map(([name, value]) => `${indent}${name}: ${value}\n`)
      .join('');
  const ini = (level: Level, separator: string) =>
    varsOf(level)
      .map(pair => pair.join('='))
      .join(separator);

  test('in a run that sets variables at every level', async () => {
    await write({
      'inventory/hosts': [
        '[etcd]',
        `here ansible_connection=local ${ini('inventory-hosts', ' ')}`,
        '[etcd:vars]',
        ini('inventory-groups', '\n'),
        '[all:vars]',
        ini('inventory-all', '\n'),
      ].join('\n'),
      'inventory/group_vars/all.yml': block('all-beside-inventory', ''),
      'inventory/group_vars/etcd.yml': block('groups-beside-inventory', ''),
      'inventory/host_vars/here.yml': block('hosts-beside-inventory', ''),
      'site/group_vars/all.yml': block('all-beside-playbook', ''),
      'site/group_vars/etcd.yml': block('groups-beside-playbook', ''),
      'site/host_vars/here.yml': block('hosts-beside-playbook', ''),
      'site/vars/more.yml': block('vars-files', ''),
      'site/vars/included.yml': block('included-vars', ''),
      'site/site.yml': [
        '- hosts: etcd',
        '  params:',
        ...varsOf('params').map(([name, value]) => `    ${name}: { type: string, default: ${value} }`),
        '  vars:',
        block('play', '    '),
        '  vars_files: more.yml',
        '  tasks:',
        '    - include_vars: included.yml',
        '    - set_fact:',
        block('found', '        '),
        '    - include_tasks: t.yml',
        '      vars:',
        block('handed', '        '),
      ].join('\n'),
      'site/t.yml': [
        '- vars:',
        block('block', '    '),
        '  block:',
        ...varsOf('inventory-all').flatMap(([name]) => [
          '    - debug:',
          `        msg: "{{ ${name} }}"`,
          '      vars:',
          block('task', '        '),
        ]),
      ].join('\n'),
    });
    expect(await shown('site/site.yml', '-i', 'inventory/hosts')).toEqual(given);
    // Inputs from the command line or a file have the precedence of params, and are checked against their types.
    await write({ 'more.yml': 'v_params: a file\n' });
    const file = await shown('site/site.yml', '-i', 'inventory/hosts', '-e', '@more.yml');
    expect(file[given.indexOf('params')]).toBe('a file');
    const both = await shown('site/site.yml', '-i', 'inventory/hosts', '-e', '@more.yml', '-e', 'v_params=typed');
    expect(both[given.indexOf('params')]).toBe('typed');
    expect(both[given.indexOf('handed')]).toBe('handed');
  });
});

test("an expression in a host's vars is evaluated for that host, also through hostvars", async () => {
  await write({
    hosts: [
      'a ansible_connection=local number=1',
      'b ansible_connection=local number=2',
      '[etcd]',
      'a',
      '[few]',
      'a',
      '[all:vars]',
      'url=https://{{ inventory_hostname }}:{{ port }}',
    ].join('\n'),
    'group_vars/all.yml': 'port: "{{ number + 2378 }}"\n',
    'site.yml': `
- hosts: a
  tasks:
    - debug: { msg: "{{ url }} {{ hostvars.b.url }} {{ hostvars.b.number }} {{ group_names | join(',') }}" }
    - set_fact: { number: 3 }
    - debug: { msg: "{{ url }} {{ hostvars['a'].port }} {{ hostvars.b.port }} {{ groups.ungrouped | join(',') }}" }
`,
  });
  expect(await shown('site.yml', '-i', 'hosts')).toEqual([
    'https://a:2379 https://b:2380 2 etcd,few',
    'https://a:2381 2381 2380 b',
  ]);
});

/** Without a terminal, `resume` needs its name. */
async function lastRun(): Promise<string> {
  const [last] = JSON.parse((await quorate('runs', '--json')).stdout);
  return last.run;
}

describe('a resume notices a change of', () => {
  const files = {
    hosts: 'here ansible_connection=local\n',
    'site.yml': `
- hosts: all
  vars_files: [settings.yml]
  tasks:
    - debug: { msg: "{{ port }} {{ rack }}" }
    - fail: { msg: no }
`,
    'settings.yml': 'port: 1\n',
    'group_vars/all.yml': 'rack: a\n',
    limit: 'here\n',
  };
  beforeEach(async () => {
    await write(files);
    expect((await quorate('run', 'site.yml', '-i', 'hosts', '--limit', '@limit')).exitCode).toBe(4);
  });

  test.each([
    ['a file of vars_files', 'settings.yml', 'port: 2\n'],
    ['the file that is found first', 'vars/settings.yml', 'port: 1\n'],
    ['vars beside the playbook', 'group_vars/all.yml', 'rack: b\n'],
    ['the inventory', 'hosts', 'here ansible_connection=local x=1\n'],
    ['a file of a limit', 'limit', 'all\n'],
  ])('%s', async (_what, path, text) => {
    await write({ [path]: text });
    const { exitCode, stderr } = await quorate('resume', await lastRun());
    expect(stderr).toMatch(new RegExp(`changed since the run began: .*${path}$`));
    expect(exitCode).toBe(4);
  });

  test('nothing if all files of variables are unchanged', async () => {
    const { exitCode, stderr } = await quorate('resume', await lastRun());
    expect(stderr).not.toMatch(/plan-changed/);
    expect(exitCode).toBe(4);
  });
});
