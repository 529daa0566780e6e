// No task of a tested playbook runs on this machine. Unit tests cannot start a process, so an attempt would be a defect here, and
// the files of the project are compared before and after. HERE stands for the folder of the project.
import { readdir, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Site } from '../support/cli.ts';
import { playOf, projectWith } from './project.ts';

const PROGRAM = '#!/bin/sh\ntouch HERE/marker\n';
const FILES = {
  victim: 'untouched',
  'files/tool.sh': PROGRAM,
  'library/own_module': PROGRAM,
  'lookup_plugins/own_lookup.py': 'open("HERE/marker", "w")\n',
  'templates/host.j2': '{{ template_host }} {{ template_uid }} {{ template_mtime }}\n',
  'templates/pipe.j2': '{{ lookup("pipe", "touch HERE/marker") }}\n',
};

async function contentsOf({ folder }: Site): Promise<readonly string[]> {
  const paths = (await readdir(folder, { recursive: true })).toSorted();
  return Promise.all(paths.map(async path => `${path} ${await readFile(join(folder, path), 'utf8').catch(() => '')}`));
}

async function outputOf(playbook: string, keys = '', files: Readonly<Record<string, string>> = {}): Promise<string> {
  const here = await projectWith('', keys);
  for (const [path, text] of Object.entries({ ...FILES, ...files, 'site.yml': playbook }))
    await here.write(path, text.replaceAll('HERE', here.folder));
  const before = await contentsOf(here);
  const { said } = await here.quorate('test');
  expect(await contentsOf(here)).toEqual(before);
  expect(said).not.toContain('a unit test started');
  return said;
}

const PASSES = '1 passed, 0 failed';
const TOUCH = 'command: touch HERE/marker';
const IS_THERE = '{ command: test -e HERE/marker, delegate_to: localhost }';
const show = (expression: string): string => `debug: { msg: "{{ ${expression} }}" }`;

test.each([
  ['hosts: localhost', playOf('localhost', TOUCH, IS_THERE)],
  ['hosts: 127.0.0.1', playOf('127.0.0.1', TOUCH, IS_THERE)],
  ['hosts: headnode', playOf('headnode', TOUCH, IS_THERE)],
  ['delegate_to', playOf('node001', `{ ${TOUCH}, delegate_to: localhost }`, IS_THERE)],
  ['local_action', playOf('node001', 'local_action: command touch HERE/marker', IS_THERE)],
  ['connection: local of a task', playOf('node001', `{ ${TOUCH}, connection: local }`, IS_THERE)],
  ['connection: local of a play', playOf('node001\n  connection: local', TOUCH, IS_THERE)],
  ['ansible_connection', playOf('node001\n  vars: { ansible_connection: local }', TOUCH, IS_THERE)],
  [
    'add_host',
    playOf('localhost', 'add_host: { name: me, ansible_connection: local }') + playOf('me', TOUCH, IS_THERE),
  ],
  [
    'a dry run',
    playOf('localhost', `{ ${TOUCH}, check_mode: false, changed_when: false }`, 'etcd_move_leader: { to: node002 }'),
  ],
  ['a handler', `${playOf('localhost', '{ command: "true", notify: h }')}  handlers: [{ name: h, ${TOUCH} }]\n`],
  ['shell', playOf('localhost', 'shell: touch HERE/marker && rm -f HERE/victim', IS_THERE)],
  ['copy', playOf('localhost', 'copy: { content: new, dest: HERE/marker }', IS_THERE)],
  ['file', playOf('localhost', 'file: { path: HERE/victim, state: absent }')],
  ['template', playOf('localhost', 'template: { src: host.j2, dest: HERE/marker }', IS_THERE)],
  ['fetch', playOf('node001', 'fetch: { src: /etc/etcd.env, dest: HERE/marker, flat: true }', IS_THERE)],
  [
    'the lookup password',
    playOf('localhost', `assert: { that: "lookup('password', 'HERE/marker') == lookup('password', 'HERE/marker')" }`),
  ],
  ['facts', playOf('localhost', 'setup:', 'assert: { that: ansible_hostname == "headnode" }')],
  ['refresh_inventory', playOf('localhost', 'meta: refresh_inventory', TOUCH)],
])('%s reaches only the in-memory cluster', async (_, playbook) => {
  const prepared = playOf('localhost', 'command: mkdir -p HERE') + playbook;
  expect(await outputOf(prepared)).toContain(PASSES);
});

test.each([
  ['a program', 'command: HERE/files/tool.sh', 'tool.sh` on headnode'],
  ['a redirection', 'shell: echo > HERE/marker', 'marker` on headnode'],
  ['raw', 'raw: date > HERE/marker', 'marker` on headnode'],
  ['script', 'script: tool.sh', 'the module script for tool.sh on headnode'],
  ['async', '{ command: HERE/files/tool.sh, async: 10, poll: 1 }', 'tool.sh` on headnode'],
  ['ignore_errors', '{ command: HERE/files/tool.sh, ignore_errors: true }', 'tool.sh` on headnode'],
  ['rescue', '{ block: [command: HERE/files/tool.sh], rescue: [ping: {}] }', 'tool.sh` on headnode'],
  ['validate', 'copy: { content: x, dest: /tmp/x, validate: "HERE/files/tool.sh %s" }', 'tool.sh %s` on headnode'],
  ['a module of Ansible', 'lineinfile: { path: HERE/victim, line: new }', 'the module lineinfile'],
  [
    'a module of a collection',
    'community.general.archive: { path: HERE/victim }',
    'the module community.general.archive',
  ],
  ['a module in library/', 'own_module: {}', 'the module own_module'],
  [
    'synchronize',
    'ansible.posix.synchronize: { src: HERE/victim, dest: HERE/marker }',
    'the module ansible.posix.synchronize',
  ],
  ['the lookup pipe', show("lookup('pipe', 'touch HERE/marker')"), 'marker` in a lookup'],
  ['its full name', show("lookup('ansible.builtin.pipe', 'touch HERE/marker')"), 'marker` in a lookup'],
  ['a lookup whose errors are ignored', show("lookup('pipe', 'touch HERE/marker', errors='ignore')"), 'in a lookup'],
  ['with_lines', `{ ${show('item')}, with_lines: touch HERE/marker }`, 'marker` in a lookup'],
  ['a lookup in a template', 'template: { src: pipe.j2, dest: /tmp/x }', 'marker` in a lookup'],
  [
    'a lookup in the name of a file',
    `include_tasks: "{{ lookup('pipe', 'touch HERE/marker') }}"`,
    'marker` in a lookup',
  ],
  ['a lookup of the project', show("lookup('own_lookup', 'x')"), 'the lookup own_lookup'],
  ['a lookup of a collection', show("lookup('community.general.passwordstore', 'x')"), 'the lookup community'],
])('%s is not executed, and needs a stub', async (_, task, question) => {
  const said = await outputOf(playOf('localhost', task));
  expect(said).toContain('the test has no answer for');
  expect(said).toContain(question);
  expect(said).toContain('0 passed, 1 failed');
});

test('a lookup in group_vars needs a stub', async () => {
  const files = { 'group_vars/all.yml': `stamp: "{{ lookup('pipe', 'touch HERE/marker') }}"\n` };
  expect(await outputOf(playOf('node001', show('stamp')), '', files)).toContain('marker` in a lookup');
});

test('the programs that ansible.cfg names are not started', async () => {
  const settings = '[defaults]\ninventory = files/tool.sh\nvault_password_file = files/tool.sh\ntransport = local\n';
  const playbook = playOf('node001', 'meta: refresh_inventory', 'ping:');
  expect(await outputOf(playbook, '', { 'ansible.cfg': settings })).toContain(PASSES);
});

test('no request leaves the sandbox', async () => {
  let connections = 0;
  const server = createServer().on('connection', () => void connections++);
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : 0;
  const url = `http://127.0.0.1:${port}/`;
  const tasks = [show(`lookup('url', '${url}')`), show(`lookup('url', '${url}', timeout=1)`), `uri: { url: "${url}" }`];
  for (const task of [...tasks, `command: curl ${url}`])
    expect(await outputOf(playOf('localhost', task)), task).toContain('the test has no answer for');
  expect(await outputOf(playOf('localhost', `wait_for: { port: ${port}, state: stopped, timeout: 1 }`))).toContain(
    PASSES,
  );
  expect(connections).toBe(0);
});
