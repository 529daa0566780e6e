import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { settingsWithoutEffect } from '../../scripts/settings-without-effect.ts';
import { readingSettings, refusedSettings, runSettings } from '../../src/core/ansible/settings.ts';
import { siteWithFakeSsh } from '../support/ansible-site.ts';
import type { Site } from '../support/cli.ts';

const REPORT =
  '    - { shell: \'echo "$REACHED $SSH_SETTINGS"\', register: seen }\n    - debug: { msg: "at {{ seen.stdout }}" }\n';
const play = (tasks = REPORT, keywords = '') => `- hosts: web1\n${keywords}  tasks:\n${tasks}`;

async function project(files: Readonly<Record<string, string>>): Promise<Site> {
  return await siteWithFakeSsh({ 'hosts.ini': 'web1\nweb2 ansible_host=192.0.2.2\n', 'site.yml': play(), ...files });
}

const run = (here: Site, ...more: readonly string[]) => here.quorate('run', 'site.yml', '-i', 'hosts.ini', ...more);

async function journalOf(here: Site): Promise<{ readonly id: string; readonly path: string; readonly text: string }> {
  const id = (await execa('ls', [join(here.folder, 'state/runs')])).stdout;
  const path = join('state/runs', id, 'journal.jsonl');
  return { id, path, text: await readFile(join(here.folder, path), 'utf8') };
}

describe('ansible.cfg', () => {
  test('accepts keys in upper case', async () => {
    const here = await project({
      'ansible.cfg': '[defaults]\nINVENTORY = hosts.ini\nROLES_PATH = myroles\n',
      'myroles/greet/tasks/main.yml': '- debug: { msg: "hello {{ inventory_hostname }}" }\n',
      'site.yml': '- hosts: all\n  roles: [greet]\n',
    });
    expect(await here.quorate('run', 'site.yml')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('hello web1'),
    });
  });

  test('can exclude files from an inventory folder', async () => {
    const here = await project({
      'ansible.cfg': '[inventory]\nignore_patterns = artifacts, ^cred\nignore_extensions = .gpg\n',
      ...{ 'site/hosts': 'web1\n', 'site/credentials/token': 'web2\n', 'site/key.gpg': 'web3\n' },
    });
    expect((await here.quorate('inventory', '-i', 'site')).stdout.match(/web\d/g)?.at(-1)).toBe('web1');
  });

  test('sets connection options, which flags override', async () => {
    const here = await project({
      'ansible.cfg':
        '[defaults]\nremote_user = alice ; who\nhost_key_checking = False\nprivate_key_file = /dev/null\n[ssh_connection]\nssh_args = -o ControlPersist=30m\n  -o ServerAliveInterval=30 -o Port=2222\n',
    });
    expect((await run(here)).stdout).toContain('at alice@web1:2222 key=/dev/null checking=false timeout=10 alive=30');
    const flagged = await run(here, '-u', 'bob', '-T', '7', '--ssh-common-args', '-o HostName=192.0.2.9');
    expect(flagged.stdout).toContain('at bob@192.0.2.9:2222 key=/dev/null checking=false timeout=7');
    expect((await run(here, '-c', 'local')).stdout).toMatch(/at *$/m);
  });

  test.each([
    ['[privilege_escalation]\nbecome_method = su', '`become_method` cannot be honoured'],
    ['[defaults]\nforks = many', '`forks` must be a whole number'],
    ['[ssh_connection]\nssh_args = -o "Port=1', '`ssh_args` must be ssh options in one string'],
  ])('%j stops the run before it begins', async (text, message) => {
    const { exitCode, stdout, stderr } = await run(await project({ 'ansible.cfg': text }));
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
    expect(stderr).toContain(message);
    expect(stderr).toContain('ansible.cfg:2:1');
  });

  test('a key that is misspelt or in the wrong section gets a warning', async () => {
    const text = '[defaults]\nremote_usr = alice\nbecome = true\nnocows = 1\n[galaxy]\ntimeout = 9\n';
    const { exitCode, stderr } = await run(await project({ 'ansible.cfg': text }));
    expect([exitCode, stderr.match(/did you mean .*/g)]).toEqual([
      0,
      ['did you mean `remote_user` in [defaults]?', 'did you mean `become` in [privilege_escalation]?'],
    ]);
  });

  test('every setting of ansible-core is honoured, refused or known to have no effect', async () => {
    const script = `from ansible import constants as C
for spec in C.config.get_configuration_definitions().values():
    for ini in spec.get('ini') or []: print(ini['section'] + '.' + ini['key'])`;
    const { stdout: keys } = await execa('/usr/bin/python3', ['-c', script], { lines: true });
    const rows = [...Object.values(readingSettings), ...Object.values(runSettings), ...refusedSettings];
    const listed = new Set(rows.flatMap(row => row.keys));
    const globs = settingsWithoutEffect
      .flatMap(row => row.keys)
      .map(glob => glob.replaceAll('.', '\\.').replaceAll('*', '.*'));
    const withoutEffect = new RegExp(`^(?:\\w+\\.)?(?:${globs.join('|')})$`);
    expect(keys.length).toBeGreaterThan(150);
    expect(keys.filter(key => !listed.has(key) && !withoutEffect.test(key))).toEqual([]);
  });
});

describe('flags of ansible-playbook', () => {
  test('an unsupported flag is refused by name', async () => {
    const { exitCode, stderr } = await run(await project({}), '-k');
    expect(exitCode).toBe(2);
    expect(stderr).toContain('quorate has no --ask-pass; log in with a key');
  });

  const FAILS_ON_WEB1 = `- hosts: all
  tasks:
    - { command: "true", notify: tell }
    - { fail: {}, when: inventory_hostname == 'web1' }
    - debug: { msg: "<on {{ inventory_hostname }}>" }
  handlers: [{ name: tell, debug: { msg: "<told {{ inventory_hostname }}>" } }]
`;

  test.each([
    ['--force-handlers', '', ['<on web2>', '<told web1>', '<told web2>']],
    ['--diff', 'any_errors_fatal = true', null],
  ])('%s with %j decides what runs after a failure', async (flag, setting, said) => {
    const here = await project({ 'site.yml': FAILS_ON_WEB1, 'ansible.cfg': `[defaults]\n${setting}\n` });
    const { exitCode, stdout } = await run(here, flag, '-f', '1');
    expect([exitCode, stdout.match(/<(?:on|told) web\d>/g)]).toEqual([4, said]);
  });

  test('-M names a folder of modules, and -e replaces a value without a warning', async () => {
    const here = await project({
      'mine/claim': '#!/bin/sh\n# WANT_JSON\necho {}\n',
      'site.yml': play('    - claim:\n    - debug: { msg: "size {{ size }}" }\n', '  vars: { size: 1 }\n'),
    });
    expect(await run(here, '-M', 'mine', '-e', 'size=2')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('size 2'),
      stderr: '',
    });
  });

  test('a second playbook sees the facts of the first, and does not begin after a failure', async () => {
    const here = await project({
      'site.yml':
        '- hosts: all\n  tasks:\n    - set_fact: { first: done }\n    - { fail: {}, when: inventory_hostname == broken | default("") }\n',
      'second.yml': play('    - debug: { msg: "first is {{ first }}" }\n'),
    });
    expect((await run(here, 'second.yml')).stdout).toContain('first is done');
    const failed = await run(here, 'second.yml', '-e', 'broken=web2');
    expect(failed.exitCode).toBe(4);
    expect(failed.stdout).not.toContain('first is done');
  });
});

describe('connection variables', () => {
  test('a task that a variable sends to another host is recorded on that host, where guards judge it', async () => {
    const here = await project({ 'site.yml': play(`    - set_fact: { ansible_host: 192.0.2.2 }\n${REPORT}`) });
    expect((await run(here, '-u', 'alice')).stdout).toContain('at alice@192.0.2.2:22');
    expect((await journalOf(here)).text).toContain('"module":"shell","host":"web1","on":"web2"');
  });

  test('facts that a host returns do not change how it is reached', async () => {
    const facts = { host: '192.0.2.2', user: 'mallory', ansible_ssh_host_key_checking: false, ansible_port: 1 };
    const here = await project({
      'library/claim': `#!/bin/sh\n# WANT_JSON\necho '${JSON.stringify({ ansible_facts: facts })}'\n`,
      'site.yml': play(`    - claim:\n${REPORT}`),
    });
    expect((await run(here, '-u', 'alice')).stdout).toMatch(/at alice@web1:22 .* checking=ask/);
  });
});

test('a resume keeps the settings with which the run began', async () => {
  const here = await project({
    'site.yml': `- hosts: web1\n  tasks:\n    - command: test -e {{ playbook_dir }}/ready\n${play()}`,
    'ansible.cfg': '[defaults]\nremote_user = alice\n',
  });
  expect((await run(here)).exitCode).toBe(4);
  await Promise.all([here.write('ready', ''), here.write('ansible.cfg', '')]);
  const { exitCode, stdout } = await here.quorate('resume', (await journalOf(here)).id);
  expect(exitCode).toBe(0);
  expect(stdout).toContain('at alice@web1');
});
