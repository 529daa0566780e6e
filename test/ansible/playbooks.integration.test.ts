// Each playbook in playbooks/ asserts its own outcome. With QUORATE_ORACLE=1, ansible-playbook runs them too.
import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';

const PLAYBOOKS = ['hosts', 'settings', 'variables', 'values', 'numbers', 'files', 'units', 'facts', 'optional'];
const EXTRA = ['-e', 'origin=extra', '-e', '@vars/extra.yml'];

async function project(files: Readonly<Record<string, string>> = {}) {
  const here = await siteWithFakeSsh({});
  await cp('test/ansible/playbooks', here.folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) await here.write(name, text);
  return here;
}

describe.each(PLAYBOOKS)('%s.yml', { timeout: 120_000 }, name => {
  test('passes its own assertions with quorate', async () => {
    const { exitCode, said } = await (await project()).quorate('run', `${name}.yml`, ...EXTRA);
    expect(exitCode, said).toBe(0);
  });

  if (!process.env.QUORATE_ORACLE) return;
  test('passes with ansible-playbook', async () => {
    const { exitCode, said } = await ansiblePlaybook(await project(), `${name}.yml`, ...EXTRA);
    expect(exitCode, said).toBe(0);
  });
});

const play = (task: string, keywords = '') => ({ 'site.yml': `- hosts: alpha\n${keywords}  tasks:\n    - ${task}\n` });

test('hash_behaviour merges the maps of all levels, and ansible_managed has the configured text', async () => {
  const here = await project({
    'ansible.cfg': '[defaults]\ninventory = hosts.ini\nhash_behaviour = merge\nansible_managed = Keep off # {host}\n',
    'group_vars/all.yml': 'limits: { a: 1, inner: { x: 1 } }\n',
    'host_vars/alpha.yml': 'limits: { b: 2 }\n',
    ...play(
      `debug: { msg: "{{ limits | to_json }} {{ lookup('template', 'header.j2') }}" }`,
      '  vars: { limits: { inner: { y: 2 } } }\n',
    ),
  });
  expect((await here.quorate('run', 'site.yml')).stdout).toMatch(
    /\{"a": 1, "inner": \{"x": 1, "y": 2\}, "b": 2\} Keep off # \w/,
  );
});

test('tasks see how their host is reached, by settings and by keywords', async () => {
  const seen = 'debug: { msg: "<{{ ansible_connection }} {{ ansible_user }} {{ ansible_port | default(0) }}>" }';
  const here = await project({
    'remote.ini': 'alpha\n',
    ...play(`${seen}\n    - { ${seen}, connection: local, remote_user: ann, port: 2200 }`),
  });
  const { stdout } = await here.quorate('run', 'site.yml', '-i', 'remote.ini', '-u', 'bob');
  expect(stdout.match(/<.*?>/g)).toEqual(['<ssh bob 0>', '<local ann 2200>']);
});

test('a delegate is reached by the vars_files that its own name selects, and need not have one', async () => {
  const tasks = '{ raw: echo "<$REACHED>", delegate_to: "{{ item }}", loop: [beta, gamma], register: reached }';
  const here = await project({
    'remote.ini': 'alpha\nbeta\ngamma ansible_port=2003\n',
    'vars/alpha.yml': 'ansible_port: 2001\n',
    'vars/beta.yml': 'ansible_port: 2002\n',
    ...play(
      `${tasks}\n    - debug: { msg: "{{ reached.results | map(attribute='stdout') | map('trim') | join }}" }`,
      '  gather_facts: false\n  vars_files: ["vars/{{ inventory_hostname }}.yml"]\n',
    ),
  });
  expect((await here.quorate('run', 'site.yml', '-i', 'remote.ini')).said).toMatch(/beta:2002><\S*gamma:2003>/);
});

test('a resume has the facts, the added hosts and the values of -e with their types', async () => {
  const tasks = [
    'set_fact: { kept: { 443: 8.0, 80: 13803658152347727308 } }',
    'add_host: { name: alpha, added: "{{ kept }}" }',
    'assert: { that: "added == kept and hostvars.alpha.added[80] is number" }',
    'command: test -e ready',
    'assert: { that: "added | string == kept | string" }',
    'debug: { msg: "<{{ kept }} {{ [ratio, own_name, is_wanted] }}>" }',
  ];
  const here = await project(play(tasks.join('\n    - ')));
  expect((await here.quorate('run', 'site.yml', ...EXTRA)).exitCode).toBe(4);
  await here.write('ready', '');
  const { said } = await here.quorate('resume', '--yes', ...EXTRA);
  expect(said).toContain("<{443: 8.0, 80: 13803658152347727308} [2.0, 'alpha', False]>");
});

test('a resume has the exact numbers of registered results', async () => {
  const here = await project();
  const waits = ['-e', '{"waits": true}'];
  expect((await here.quorate('run', 'numbers.yml', ...waits)).exitCode).toBe(4);
  await here.write('ready', '');
  const { exitCode, said } = await here.quorate('resume', '--yes', ...waits);
  expect(exitCode, said).toBe(0);
});

test.each([
  ['debug: { msg: "{{ [10276657743932975437, 2.0] }}" }', /\[\s+10276657743932975437,\s+2\.0\s+\]/],
  ['debug: { var: "dict(id=10276657743932975437)" }', /"id": 10276657743932975437\s/],
  ['fail: { msg: "{{ dict(load=2.0) }}" }', /\{"load":2\.0\}/],
])('`%s` shows numbers without quotes', async (task, shown) => {
  const here = await project(play(`{ ${task} }`));
  expect((await here.quorate('run', 'site.yml')).said).toMatch(shown);
});

const PROMPT = '  vars_prompt: [{ name: wipe, prompt: Wipe?, default: no }]\n';

test.each([
  { when: 'wipe', given: 'false', exitCode: 3 },
  { when: 'wipe is defined and wipe', given: 'No', exitCode: 3 },
  { when: 'wipe | default(false)', given: 'false', exitCode: 3 },
  { when: 'wipe', given: undefined, exitCode: 4 },
  { when: '"{{ wipe }}"', given: 'no', exitCode: 4 },
  { when: '"{{ wipe }}"', given: 'false', exitCode: 0 },
  { when: '[wipe != "no", wipe]', given: 'no', exitCode: 0 },
])('`when: $when` deletes nothing after -e or a prompt with $given', async ({ when, given, exitCode }) => {
  const task = `{ file: { path: "{{ playbook_dir }}/kept", state: absent }, when: ${when} }`;
  const here = await project({ ...play(task, given ? '' : PROMPT), kept: '' });
  const ended = await here.quorate('run', 'site.yml', '--yes', ...(given ? ['-e', `wipe=${given}`] : []));
  expect(ended).toMatchObject({ exitCode, said: expect.stringContaining(exitCode === 0 ? 'done' : '`| bool`') });
  expect(existsSync(join(here.folder, 'kept'))).toBe(true);
});

test("a dynamically included task file of a role can use Ansible's modules", async () => {
  const here = await project({
    'site.yml': '- { hosts: alpha, gather_facts: false, roles: [late] }\n',
    'roles/late/tasks/main.yml': '- { include_tasks: "{{ item }}", with_first_found: [systems/any.yml] }\n',
    'roles/late/tasks/systems/any.yml': '- getent: { database: passwd, key: root }\n',
  });
  const { exitCode, said } = await here.quorate('run', 'site.yml');
  expect(exitCode, said).toBe(0);
});

test('an expression of -e that cannot be read is reported without its text', async () => {
  const here = await project(play('debug: { msg: hello }'));
  const { exitCode, said } = await here.quorate('run', 'site.yml', '-e', 'login=sesame{{');
  expect({ exitCode, said }).toEqual({ exitCode: 3, said: expect.stringContaining('`-e login` cannot be read') });
  expect(said).not.toContain('sesame');
});

test('a run warns if it ignores the group_vars beside an imported playbook', async () => {
  const here = await project({
    'site.yml': '- import_playbook: more/site.yml\n',
    'more/site.yml': play('debug: { msg: hello }')['site.yml'],
    'more/group_vars/all.yml': 'size: 1\n',
    'group_vars/all.yml': 'size: 2\n',
    'other/hosts.ini': 'alpha ansible_connection=local\n',
  });
  const warningsWith = async (inventory: string) =>
    (await here.quorate('run', 'site.yml', '-i', inventory)).stderr.match(/(?<=warning: ).*(?=; in Ansible)/g);
  expect(await warningsWith('hosts.ini')).toEqual(['more/group_vars is not read']);
  expect(await warningsWith('other/hosts.ini')).toContain('this play has the variables of group_vars');
});

test("a host without Python still has quorate's own facts", async () => {
  const here = await project(play('debug: { msg: "<{{ ansible_system }}>" }', '  gather_facts: true\n'));
  const { stdout } = await here.quorate('run', 'site.yml', '-e', 'ansible_python_interpreter=/nowhere/python3');
  expect(stdout).toContain('<Linux>');
});

test('a glob does not match the group `all`, and no variable replaces `quorate_address`', async () => {
  const check = `assert: { that: ["ansible_play_hosts == ['alpha']", "hostvars.alpha.quorate_address == 'alpha'", "hostvars.alpha.address is undefined"] }`;
  const { 'site.yml': text } = play(check);
  const here = await project({ 'site.yml': text.replace('alpha', 'a*') });
  const { exitCode, said } = await here.quorate('run', 'site.yml', '-e', 'quorate_address=elsewhere');
  expect(exitCode, said).toBe(0);
});

test('`fetch` of a missing file has no `dest`', async () => {
  const fetch = '{ fetch: { src: /absent, dest: out, fail_on_missing: false }, register: got }';
  const here = await project(play(`${fetch}\n    - assert: { that: got.dest is undefined }`));
  expect(await here.quorate('run', 'site.yml')).toMatchObject({ exitCode: 0, stderr: '' });
});

describe('a reference to something missing in a conditional task', () => {
  test.each([
    ['include_role: { name: absent }', 'there is no role absent'],
    ['include_tasks: tasks/absent.yml', 'there is no file tasks/absent.yml'],
    ['debug: { msg: "{{ hostvars.iteritems() }}" }', 'there is no method `iteritems`'],
    ['include_vars: absent.yml', 'there is no file of vars absent.yml'],
    ['acme.site.absent: { size: 1 }', 'finds no module `acme.site.absent`'],
  ])('fails when it is reached: %s', async (task, message) => {
    const here = await project(play(`{ ${task}, when: inventory_hostname == chosen }`));
    expect((await here.quorate('run', 'site.yml', '-e', 'chosen=beta')).exitCode).toBe(0);
    const { exitCode, stdout } = await here.quorate('run', 'site.yml', '-e', 'chosen=alpha');
    expect({ exitCode, stdout }).toEqual({ exitCode: 4, stdout: expect.stringContaining(message) });
  });

  test.each([
    ['include_role: { name: convert }', ''],
    ['include_tasks: tasks/latre.yml', ''],
    ['lineinfle: { path: a }', ''],
    ['include_role: { name: absent }', '  params: { size: { type: integer, default: 1 } }\n'],
  ])('stays an error if it is nearly a known name, or the play has params: %s', async (task, keywords) => {
    const here = await project(play(`{ ${task}, when: inventory_hostname == 'beta' }`, keywords));
    expect((await here.quorate('run', 'site.yml')).exitCode).toBe(3);
  });
});
