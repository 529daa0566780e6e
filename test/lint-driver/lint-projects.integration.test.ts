import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { quorate } from '../support/lint-command.ts';

async function project(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-project-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries({ 'hosts.ini': 'alpha ansible_connection=local\n', ...files })) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

test('lint -i and run --syntax-check print the same findings', async () => {
  const folder = await project({
    'site.yml': `- hosts: all
  tasks:
    - command: systemctl restart chronyd
    - command: systemctl restart rsyslog # quorate-ignore command-for-module: as the vendor says
    - { debug: { msg: "{{ elsewhere }}" }, when: inventory_hostname == 'beta' }
    - { ping: , become: yes } # quorate-ignore boolean-string: generated
`,
  });
  const linted = await quorate(['lint', '-i', 'hosts.ini', 'site.yml'], folder);
  const checked = await quorate(['run', 'site.yml', '-i', 'hosts.ini', '--syntax-check'], folder);
  expect(linted.stderr.match(/\[[\w-]+\]$/gm)).toEqual(['[command-for-module]', '[undefined-name]']);
  expect(checked).toMatchObject({ exitCode: 0, stderr: linted.stderr });
});

test('a role that is also reached through a link has its findings once', async () => {
  const site = '- hosts: all\n  roles: [web]\n';
  const folder = await project({ 'site.yml': site, 'more/site.yml': site, 'roles/web/tasks/main.yml': '- pnig:\n' });
  await symlink('../roles', join(folder, 'more/roles'));
  expect((await quorate(['lint', '.'], folder)).stdout).toContain('1 error,');
});

test('a project that is too large for the first process is checked with the same environment', async () => {
  const folder = await project({
    'site.yml': `- hosts: all\n  tasks:\n    - { ping: , notify: nobody }\n# ${'long '.repeat(30_000)}\n`,
  });
  const lint = async (env: Record<string, string>) => (await quorate(['lint', 'site.yml'], folder, env)).exitCode;
  expect([await lint({}), await lint({ ANSIBLE_ERROR_ON_MISSING_HANDLER: 'false' })]).toEqual([3, 0]);
});

test.each(['true', 'false'])('`public` of a role can be an expression: %s', async isPublic => {
  const folder = await project({
    'roles/web/defaults/main.yml': 'port: 80\n',
    'site.yml': `- hosts: all
  gather_facts: false
  tasks:
    - include_role: { name: web, public: "{{ ${isPublic} }}" }
    - assert: { that: (port is defined) == ${isPublic} }
`,
  });
  const env = { QUORATE_STATE_DIR: join(folder, 'state') };
  const { exitCode, stdout } = await quorate(['run', 'site.yml', '-i', 'hosts.ini'], folder, env);
  expect(exitCode, stdout).toBe(0);
});

test('lint finds the filter plugins in the folders that ansible.cfg names', async () => {
  const folder = await project({
    'ansible.cfg': '[defaults]\nfilter_plugins = ~/filters:lib/filters\n',
    'lib/filters/site.py': "class FilterModule:\n    def filters(self):\n        return {'shout': str.upper}\n",
    'site.yml': '- hosts: all\n  tasks:\n    - debug: { msg: "{{ inventory_hostname | shout | mumble }}" }\n',
  });
  expect((await quorate(['lint', 'site.yml'], folder)).stderr.match(/no filter `\w+`/g)).toEqual([
    'no filter `mumble`',
  ]);
});
