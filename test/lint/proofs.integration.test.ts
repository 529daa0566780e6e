// In a project for Ansible, an error needs a proof, and what the project supplies from outside is only counted.
import { expect, test } from 'vitest';
import { type Files, play, playbook, project } from '../support/lint-project.ts';

const forAnsible = (files: Files) => project({ 'ansible.cfg': '', ...files });

test.each<[string, Files]>([
  ['unknown-keyword', playbook('', '{ ping: , regster: a }')],
  ['unknown-module', playbook('', 'debgu:')],
  ['unknown-parameter', playbook('', 'file: { path: /a, mdoe: "0600" }')],
  ['unknown-filter', playbook('', 'debug: { msg: "{{ [] | lenght }}" }')],
  ['unknown-handler', playbook('', '{ ping: , notify: gone }')],
  ['invalid-value', playbook('', 'apt: { name: a, state: installed }')],
  ['invalid-value', playbook('', 'etcd_snapshot: { directory: /a, keep: many }')],
  ['invalid-value', playbook('', 'ping')],
  ['file-not-found', playbook('', 'include_tasks: gone.yml')],
  ['file-not-found', playbook('', 'template: { src: gone.j2, dest: /a }')],
  ['expression-syntax', playbook('', 'debug: { msg: "{{ 1 }" }')],
  ['voter-added', playbook('', '{ command: "etcdctl member add a --peer-urls=https://a:2380", run_once: true }')],
])('%#: %s is an error, because lint can prove it', async (code, files) => {
  const { lint } = await forAnsible(files);
  expect(await lint('.')).toEqual({ findings: [`error ${code}`], exitCode: 3 });
});

test.each<[string, Files]>([
  ['not-checked', playbook('roles: [gone]', 'ping:')],
  ['not-checked', playbook('vars_files: [local.yml]', 'ping:')],
  ['not-checked', playbook('', 'copy: { src: motd, dest: /a }')],
  ['not-checked', playbook('', 'frobnicate:')],
  ['invalid-value', playbook('', 'service: { name: a b, state: started }')],
  ['type-mismatch', playbook('', `debug: { msg: "{{ 'a' + 1 }}" }`)],
  ['unsupported', playbook('', 'debug: { msg: "{% for if in [1] %}a{% endfor %}" }')],
  [
    'expression-syntax',
    {
      ...playbook('roles: [a]', 'ping:'),
      'roles/a/tasks/main.yml': '- ping:',
      'roles/a/defaults/main.yml': 'b: "{{ $c }}"',
    },
  ],
])('%#: %s is a warning for lack of a proof, but strict mode and a run refuse it', async (code, files) => {
  const { lint, quorate } = await forAnsible(files);
  expect(await lint('.')).toEqual({ findings: [`warning ${code}`], exitCode: 0 });
  expect((await lint('.', '--strict')).exitCode).toBe(3);
  expect((await quorate('run', 'site.yml', '--syntax-check')).exitCode).toBe(3);
});

test.each<[string, Files]>([
  ['a vault', { ...playbook('vars_files: [a.yml]', 'ping:'), 'a.yml': '$ANSIBLE_VAULT;1.1;AES256\n00\n' }],
  ['a file of git-crypt', { ...playbook('vars_files: [a.yml]', 'ping:'), 'a.yml': '\0GITCRYPT\0abc' }],
  ['a file of secrets', playbook('vars_files: [secrets.yml]', 'ping:')],
  ['a file that has a sample', { ...playbook('vars_files: [a.yml]', 'ping:'), 'a.yml.example': 'a: 1' }],
  ['an archive', playbook('', 'copy: { src: app.tar.gz, dest: /a }')],
  ['a hidden template', { ...playbook('', 'template: { src: .vimrc, dest: /a }'), '.vimrc': 'a' }],
  ['a filter of a dependency', { ...playbook('', 'debug: { msg: "{{ 1 | frobnicate }}" }'), '.gitmodules': '' }],
])('%s is counted as not checked, and shown only on request', async (_, files) => {
  const { lint, quorate, write } = await forAnsible(files);
  expect((await quorate('lint', 'site.yml')).stdout).toBe('1 file checked: 0 errors, 0 warnings, 1 not checked');
  expect(JSON.parse((await quorate('lint', 'site.yml', '--format', 'json')).stdout).summary.not_checked).toBe(1);
  expect((await lint('site.yml', '--strict')).exitCode).toBe(3);
  await write('quorate.yml', 'rules: { not-checked: warning }');
  expect((await lint('site.yml')).findings).toEqual([expect.stringMatching(/^warning/)]);
});

test.each<[string, Files]>([
  [
    'defaults for a module that is not installed',
    playbook('module_defaults: { acme.vm.info: { node: a } }', 'acme.vm.info:'),
  ],
  ['an empty passphrase', playbook('', "command: gpg --passphrase '' --quick-gen-key a")],
])('lint does not report %s', async (_, files) => {
  const { lint } = await forAnsible(files);
  expect((await lint('.')).findings).toEqual([]);
});

test('a task that playbooks share is judged by the variables and conditions of each', async () => {
  const { lint } = await project({
    'a.yml': play('vars: { verb: list }', '{ import_tasks: shared.yml, when: 1 < 2 }'),
    'b.yml': play('vars: { verb: add a }', 'import_tasks: shared.yml'),
    'shared.yml': '- { command: "etcdctl member {{ verb }}", run_once: true }\n- file: { path: /a, mdoe: "0600" }',
  });
  expect((await lint('a.yml')).exitCode).toBe(0);
  const { findings } = await lint('a.yml', 'b.yml');
  expect(findings).toEqual(expect.arrayContaining(['error voter-added', 'error unknown-parameter']));
});
