// Lint resolves a project's own content, and reports only problems that its author can fix.
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { type Files, play, playbook, project } from '../support/lint-project.ts';

test('without a path, lint checks the current folder', async () => {
  const { lint } = await project({ 'plays/site.yml': play('', 'debgu:') });
  expect(await lint()).toEqual({ findings: ['error unknown-module'], exitCode: 3 });
});

describe("the roles of a project's own collection", () => {
  const collection = (task: string): Files => ({
    'collections/base/galaxy.yml': 'namespace: site\nname: base\nversion: 1.0.0\n',
    'collections/base/roles/clock/tasks/main.yml': `- ${task}\n`,
  });

  test.each([
    play('roles: [site.base.clock]', 'ping:'),
    play('', 'include_role: { name: site.base.clock }'),
    play('collections: [site.base]\n  roles: [clock]', 'ping:'),
  ])('are found and checked from %j', async text => {
    const { lint, write } = await project({ ...collection('ping:'), 'playbooks/site.yml': text });
    expect(await lint('.', '--strict')).toEqual({ findings: [], exitCode: 0 });
    await write('collections/base/roles/clock/tasks/main.yml', '- file: { path: /a, mdoe: "0600" }\n');
    expect((await lint('.')).findings).toEqual(['error unknown-parameter']);
  });

  test('do not stand in for those of another collection, whose hint names that collection', async () => {
    const { quorate } = await project({ ...collection('ping:'), ...playbook('roles: [acme.base.clock]', 'ping:') });
    expect((await quorate('lint')).stderr).toContain('ansible-galaxy collection install acme.base');
  });
});

test('a choice that a newer module may have is accepted outside strict mode, but a misspelt one is not', async () => {
  const { lint, write } = await project(playbook('', 'community.general.nmcli: { conn_name: ib0, state: suspended }'));
  expect(await lint()).toEqual({ findings: [], exitCode: 0 });
  expect(await lint('--strict')).toEqual({ findings: ['error invalid-value'], exitCode: 3 });
  await write('site.yml', play('', 'community.general.nmcli: { conn_name: ib0, state: presnt }'));
  expect((await lint()).findings).toEqual(['error invalid-value']);
});

test('a missing parameter causes no warning about its value', async () => {
  const { lint } = await project(playbook('serial: 1', 'rsync_dir: { src: /var/lib/etcd }'));
  expect(await lint()).toEqual({ findings: ['error missing-parameter'], exitCode: 3 });
});

test.each([
  ['age', '-----BEGIN AGE ENCRYPTED FILE-----\nbm90\n-----END AGE ENCRYPTED FILE-----\n'],
  ['age', 'age-encryption.org/v1\n-> X25519 bm90\n'],
  ['OpenPGP', '-----BEGIN PGP MESSAGE-----\n\nbm90\n'],
  ['Strongbox', '# STRONGBOX ENCRYPTED RESOURCE ; See its manual\nbm90\n'],
])('files that %s has encrypted get one warning, and a run refuses them', async (program, text) => {
  const files = { 'a.yml': text, 'b.yml': text, c: text };
  const { quorate } = await project({ ...files, ...playbook('vars_files: [a.yml, b.yml, c]', 'ping:') });
  expect(await quorate('lint', '--max-warnings', '1')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(new RegExp(`encrypted with ${program}.*the same in 2 more places`, 's')),
  });
  expect((await quorate('run', 'site.yml', '-i', 'localhost,', '-c', 'local')).exitCode).toBe(3);
});

test.each(['-----BEGIN AGE ENCRYPTED FILE-----\n', '$ANSIBLE_VAULT;1.1;AES256\n00\n'])(
  'a task that loads a file with %j by a computed name fails',
  async text => {
    const { quorate } = await project({ 'a.yml': text, ...playbook('', 'include_vars: "{{ file }}"') });
    expect(await quorate('run', 'site.yml', '-i', 'localhost,', '-c', 'local', '-e', 'file=a.yml')).toMatchObject({
      exitCode: 4,
      said: expect.stringContaining('[encrypted-value]'),
    });
  },
);

test("the manual's playbook for adding a member is reported without the option for joining", async () => {
  const text = await readFile('docs/article/add-member.yml', 'utf8');
  const { lint } = await project({ 'site.yml': text.replace(/^.*site\.learner_options.*\n/m, '') });
  expect((await lint()).findings).toEqual(['warning unprepared-start']);
});

describe.each([
  ['quorate', {}],
  ['Ansible', { 'ansible.cfg': '[defaults]\n' }],
])('in a project for %s, a result that is used', (_tool, settings) => {
  const use = 'debug: { msg: "{{ outcome.rc }}" }';

  test.each(['command: uptime\n      # register: outcome', 'command: uptime # register: outcome'])(
    'is undefined if its `register` is commented out: %j',
    async task => {
      const { lint } = await project({ ...settings, ...playbook('', task, use) });
      expect((await lint()).findings).toEqual(['warning undefined-name']);
    },
  );

  test('may come from another file that has a # in a string before its `register`', async () => {
    const other = play('', '{ shell: "uptime # load", register: outcome }');
    const { lint } = await project({ ...settings, ...playbook('', use), 'other.yml': other });
    expect((await lint('site.yml')).findings).toEqual([]);
  });
});
