// What an author meets first: the manual's first playbook, a copy of a shipped one, and common slips in conditions.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { playOf, project, projectWith } from './project.ts';

const yamlBlocksOf = (page: string) =>
  [...readFileSync(page, 'utf8').matchAll(/```yaml\n(.*?)```/gs)].map(([, block]) => block);

test("the manual's first playbook passes its test", async () => {
  const [playbook, tests] = yamlBlocksOf('docs/writing-playbooks.md');
  const here = await project({ 'join.yml': playbook, 'join.test.yml': tests });
  expect((await here.quorate('test', '--strict')).said).toContain('1 passed, 0 failed');
});

test('ansible_host is the address of a node on every platform', async () => {
  const check = `assert: { that: ["hostvars.node002.ansible_host == '10.141.0.2'", "ansible_host == '10.141.0.1'"] }`;
  const here = await projectWith(playOf('node001', check), 'given: { platform: [bcm, systemd, kubeadm] }');
  expect((await here.quorate('test')).said).toContain('3 passed, 0 failed');
});

test('doc names the file of a shipped playbook', async () => {
  const here = await project({});
  const [path] = /\/\S+\/playbooks\/remove-member\.yml/.exec((await here.quorate('doc', 'remove-member')).stdout);
  expect(readFileSync(path, 'utf8')).toBe(readFileSync('playbooks/remove-member.yml', 'utf8'));
});

const withSteps = readdirSync('playbooks').filter(
  name => name.endsWith('.yml') && /_tasks: "?(steps|platforms)\//.test(readFileSync(`playbooks/${name}`, 'utf8')),
);

test.each(withSteps)('a copy of %s without its steps gets one error, which says what to copy', async name => {
  const here = await project({ 'copy.yml': readFileSync(`playbooks/${name}`, 'utf8') });
  const { said } = await here.quorate('lint', 'copy.yml');
  expect(said).toMatch(/cp -rn \S+\/steps \S+\/platforms \./);
  expect(said).toContain('1 file checked: 1 error,');
});

test.each(['assert:\n        that', 'ping:\n      when', 'ping:\n      failed_when'])(
  'a condition with a colon gets one error, which says to quote it: %j',
  async start => {
    const here = await project({
      'site.yml': playOf('all', `${start}:\n          - inventory_hostname is search('Version: 3\\.5')`),
    });
    const { said } = await here.quorate('lint', 'site.yml');
    expect(said).toContain('put the whole condition in quotes');
    expect(said).toContain('1 error, 0 warnings');
  },
);

test('a condition of assert may rely on those before it', async () => {
  const check = 'assert: { that: [join_token is defined, join_token | length > 8], fail_msg: give a token }';
  const here = await projectWith(playOf('node001', check));
  expect((await here.quorate('lint', 'site.yml')).said).toContain('0 errors, 0 warnings');
  expect((await here.quorate('test')).said).toContain('give a token (condition 1 of 2 is false)');
});

test('a list as the key of a map is explained', async () => {
  const here = await projectWith(playOf('node001', `debug: { msg: "{{ hostvars['[1]' | from_json] }}" }`));
  expect((await here.quorate('test')).said).toContain('must be a string or a number, not a list');
});

test.each([
  ['quorate', 'ground second ground'],
  ['ansible', 'ground second'],
])('a dependency that was skipped for one role runs for the next, with the semantics %s', async (semantics, order) => {
  const visit = (role: string) => `- set_fact: { visited: "{{ visited | default([]) + ['${role}'] }}" }\n`;
  const roles = '  roles: [{ role: first, when: false }, second, { role: ground, become: false }]\n';
  const play = playOf('node001', `assert: { that: "visited | join(' ') == '${order}'" }`);
  const here = await projectWith(`${play}${roles}  gather_facts: false\n`, '', {
    'quorate.yml': `semantics: ${semantics}\n`,
    'roles/first/meta/main.yml': 'dependencies: [ground]\n',
    'roles/second/meta/main.yml': 'dependencies: [ground]\n',
    ...Object.fromEntries(['first', 'second', 'ground'].map(role => [`roles/${role}/tasks/main.yml`, visit(role)])),
  });
  expect((await here.quorate('test')).said).toContain('1 passed, 0 failed');
});

test.each(['import_tasks', 'include_tasks'])(
  'a role that has only an %s with run_once is done for all hosts',
  async how => {
    const check = `assert: { that: "hostvars.node001.runner == 'node001' and hostvars.node002.runner | default('') != 'node002'" }`;
    const here = await projectWith(`${playOf('node001,node002', check)}  roles: [ground, ground]\n`, '', {
      'roles/ground/tasks/main.yml': `- { ${how}: note.yml, run_once: true }\n`,
      'roles/ground/tasks/note.yml': '- set_fact: { runner: "{{ inventory_hostname }}" }\n',
    });
    expect((await here.quorate('test')).said).toContain('1 passed, 0 failed');
  },
);
