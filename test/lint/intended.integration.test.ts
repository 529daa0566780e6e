// Unless it is strict, lint leaves out warnings about things that projects for Ansible do on purpose.
import { expect, test } from 'vitest';
import { type Files, play, playbook, project } from '../support/lint-project.ts';

const show = (name: string): string => `ansible.builtin.debug: { msg: "{{ ${name} }}" }`;

test.each<[string, Files]>([
  ['an input that is used in several places', playbook('', show('target'), show('target'))],
  ['a secret that is kept outside the repository', playbook('', show('admin_password'))],
  ['an empty file of tasks', { ...playbook('', 'import_tasks: a.yml'), 'a.yml': '---\n' }],
  [
    'a parameter of a newer collection',
    playbook('', 'community.general.npm: { name: a, path: /srv, resolver_timeout: 60 }'),
  ],
  ['a boolean in the environment', playbook('environment: { CI: true }', 'ping:')],
  ['what an example leaves out', { 'site-example.yml': play('roles: [acme.ntp]', 'ping:') }],
  ['powering off a host in a project without etcd', playbook('', 'command: ipmitool -H a chassis power off')],
  ['a variable whose name is computed', playbook('', 'debug: { var: "{{ group_names[0] }}" }')],
  [
    'a handler that notifies an earlier one',
    playbook('handlers: [{ name: a, ping: }, { name: b, ping: , notify: a }]', '{ ping: , notify: b }'),
  ],
  [
    'an input that differs from a variable in case',
    playbook('vars: { web_token: "{{ WEB_TOKEN }}" }', show('web_token')),
  ],
  ['a cacheable fact', playbook('', 'set_fact: { a: 1, cacheable: true }')],
  ['a name that only begins like a setting', { 'group_vars/all.yml': 'ansible_become_pass_candidate: a' }],
  ['a module beside the playbooks', { 'web/tasks/main.yml': '- frobnicate:', 'plays/library/frobnicate.py': '' }],
  ['the template of a stray file of tasks', { 'patches/a.yml': '- template: { src: gone.j2, dest: /a }' }],
  ['rsync --delete on files other than etcd data', playbook('', 'command: rsync -a --delete /build/ /var/www')],
  ["a copy of a file in the user's home", playbook('', 'copy: { src: ~/no-such-file, dest: /a }')],
  ['become_user in a role that no playbook uses', { 'web/tasks/main.yml': '- { ping: , become_user: web }' }],
  [
    'become_user if ansible.cfg sets become',
    { ...playbook('', '{ ping: , become_user: web }'), 'ansible.cfg': '[privilege_escalation]\nbecome = True' },
  ],
  ['variables that only Ansible needs', { 'group_vars/all.yml': 'ansible_account: a\nansible_pipelining: true' }],
  ["a role's own test", { 'a/web/tests/test.yml': play('roles: [web]', 'ping:'), 'a/web/tasks/main.yml': '- ping:' }],
])('only strict mode reports %s', async (_, files) => {
  const { lint } = await project({ 'ansible.cfg': '', ...files });
  expect((await lint('.')).findings).toEqual([]);
  expect((await lint('.', '--strict')).findings).not.toEqual([]);
});

test.each<[string, string, Files]>([
  ['a name that occurs only once', 'undefined-name', playbook('', show('target'))],
  [
    'a misspelt secret',
    'undefined-name',
    { ...playbook('', show('amdin_password')), 'north/group_vars/all.yml': 'admin_password: a' },
  ],
  [
    'a misspelt name beside a file that lint cannot read',
    'undefined-name',
    playbook('vars: { web_folder: a }', 'include_vars: "{{ group_names[0] }}.yml"', show('web_foldr')),
  ],
  ['`item` without a loop', 'undefined-name', playbook('', show('item'), show('item'))],
  ['become_user without become', 'invalid-value', playbook('', '{ ping: , become_user: web }')],
  ['a misspelt connection variable', 'invalid-inventory', { 'group_vars/all.yml': 'ansible_usre: a' }],
  [
    'rsync --delete on etcd data',
    'unchecked-delete',
    playbook('serial: 1', 'command: rsync -a --delete /backup/ /var/lib/etcd'),
  ],
])('lint still reports %s', async (_, code, files) => {
  const { lint } = await project({ 'ansible.cfg': '', ...files });
  expect((await lint('.')).findings).toContain(`warning ${code}`);
});

test('a role in another folder counts as not checked if that folder is not linted', async () => {
  const { lint } = await project({
    'plays/site.yml': play('roles: [web]', 'ping:'),
    'a/web/tasks/main.yml': '- ping:',
    '.git/HEAD': '',
  });
  expect((await lint('plays')).findings).toEqual(['warning not-checked']);
});

test.each([
  ['collections/ansible_collections/acme/site', 'MANIFEST.json'],
  ['roles/acme.web', 'meta/.galaxy_install_info'],
])('%s is from Galaxy, so it is searched only if it is named', async (folder, marker) => {
  const installed = { [`${folder}/${marker}`]: '', [`${folder}/tests/a.yml`]: play('', 'debgu:') };
  const { lint } = await project({ ...playbook('', 'ping:'), ...installed });
  expect((await lint('.')).findings).toEqual([]);
  expect((await lint(folder)).findings).toEqual(['error unknown-module']);
});

test('with an inventory, names that -e may give are one warning, and a misspelt name is an error', async () => {
  const { quorate } = await project(
    playbook('vars: { folder: a }', ...['one', 'two', 'three', 'folder', 'fodler'].map(show)),
  );
  expect((await quorate('lint', '.', '-i', 'web1,')).stdout).toBe('1 file checked: 1 error, 1 warning');
});

test('encrypted files are one warning, and each counts as not checked', async () => {
  const vault = '$ANSIBLE_VAULT;1.1;AES256\n00\n';
  const files = {
    ...playbook('vars_files: [a.yml, b.yml, c.yml]', 'ping:'),
    'a.yml': vault,
    'b.yml': vault,
    'c.yml': vault,
  };
  const { quorate } = await project(files);
  expect((await quorate('lint', 'site.yml')).stdout).toBe('1 file checked: 0 errors, 1 warning, 3 not checked');
});

test.each([
  ['site2', []],
  ['stie1', ['warning invalid-inventory']],
])('lint checks whether group_vars for %s fit an inventory that has only site1', async (group, findings) => {
  const { lint } = await project({ 'hosts.ini': '[site1]\nweb1\n', [`group_vars/${group}.yml`]: 'port: 80' });
  expect((await lint('hosts.ini', '.')).findings).toEqual(findings);
});
