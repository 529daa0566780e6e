// Files and values that ansible-vault 2.14 encrypted with the password `pw1`.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encryptVault } from '../../src/language/runtime/vault.ts';
import { builtProgram } from '../support/built-program.ts';

const folder = await mkdtemp(join(tmpdir(), 'quorate-vault-'));
const INLINE = 'inline-secret-9';
const IN_FILE = 's3cret-token-value';

beforeAll(async () => {
  await mkdir(join(folder, 'group_vars/all'), { recursive: true });
  const files = {
    'hosts.yml': 'all:\n  hosts:\n    here: { ansible_connection: local }\n',
    'site.yml': `- hosts: here
  vars:
    inline: !vault |
      $ANSIBLE_VAULT;1.1;AES256
      62393363353066343566623561306233386238386463356636323937386561343965303430313964
      3838343732376634323537386637393161633833636430300a316431383465316335393062613937
      39383832393631333166663335366635376139353366353332633533643661353861393638396664
      3836333434633233630a643161666230643034316333383835363136323436333562336131306633
      3538
  tasks:
    - command: echo {{ inline | upper }} {{ secret_token }} {{ port + 1 }} {{ url }}
      register: out
    - copy: { content: "{{ out.stdout }}", dest: ${folder}/out, mode: "0600" }
`,
    'group_vars/all/vault.yml': `$ANSIBLE_VAULT;1.1;AES256
39363631653337376538356130363334326234383063643064393330613437666332386264653033
3236386366643431653663386266663835653665626533320a366165666439366331366135376131
38316339616534383931373337383235346330323135363339373862636336316237653162336432
3830636532656635620a393161623130663765626438336138666235633331626666626134626535
62353866666632613430343839303835373339366665313330663563636633306430323831386236
65643034363761663032616537383764376336333234336533613234343965656364646530373835
33666130373135346462626635616135333663646139353739326439373864333332313332643065
32613264316231353063613630616234626664653733353538653636636630666666393132653039
3733
`,
    password: 'pw1\n',
    other: 'pw2\n',
    'password.sh': '#!/bin/sh\necho pw1\n',
  };
  for (const [name, text] of Object.entries(files))
    await writeFile(join(folder, name), text, { mode: name.endsWith('.sh') ? 0o700 : 0o600 });
});
afterAll(() => rm(folder, { recursive: true }));

function quorate(words: readonly string[], env: Readonly<Record<string, string>> = {}) {
  return execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env: { QUORATE_STATE_DIR: join(folder, 'state'), ...env },
    reject: false,
    all: true,
  });
}

test.each([
  ['a file with the password', ['--vault-password-file', 'password'], {}],
  [
    'an executable that prints it, after a wrong one',
    ['--vault-password-file', 'other', '--vault-password-file', 'password.sh'],
    {},
  ],
  ["Ansible's variable", [], { ANSIBLE_VAULT_PASSWORD_FILE: 'password' }],
])('vault values are decrypted with %s, and are neither shown nor recorded', async (_what, words, env) => {
  const { exitCode, all } = await quorate(['run', 'site.yml', '-i', 'hosts.yml', '-vv', ...words], env);
  expect({ exitCode, all }).toMatchObject({
    exitCode: 0,
    all: expect.stringContaining('echo •••••• •••••• 2380 https://here:2379'),
  });
  expect(await readFile(join(folder, 'out'), 'utf8')).toBe(`${INLINE.toUpperCase()} ${IN_FILE} 2380 https://here:2379`);
  const recorded = await execa('grep', ['-rlE', `${INLINE}|${IN_FILE}`, 'state'], { cwd: folder, reject: false });
  expect(`${all}${recorded.stdout}`).not.toMatch(new RegExp(`${INLINE}|${IN_FILE}|journal`, 'i'));
});

test('without the password a run does not begin, and lint warns once', async () => {
  // With another password, a single value may be one that no task uses.
  for (const [found, ...words] of [['2 errors'], ['1 error, 1 warning', '--vault-password-file', 'other']]) {
    const run = await quorate(['run', 'site.yml', '-i', 'hosts.yml', ...words]);
    expect(run.exitCode).toBe(3);
    expect(run.all).toMatch(
      /site\.yml:3:\d+[\s\S]*group_vars\/all\/vault\.yml:1:1[\s\S]*--vault-password-file FILE\n\n/,
    );
    expect(run.all.endsWith(`\n\n${found}`)).toBe(true);
  }
  const lint = await quorate(['lint', 'site.yml', '-i', 'hosts.yml']);
  expect(lint).toMatchObject({ exitCode: 0, all: expect.stringContaining('0 errors, 1 warning') });
  expect(await quorate(['lint', 'site.yml'])).toMatchObject({ exitCode: 0 });
});

test('encrypted files can be copied and used as inputs, and their contents are not recorded', async () => {
  await writeFile(join(folder, 'key.pem'), await readFile(join(folder, 'group_vars/all/vault.yml')));
  const text = `- hosts: here
  params: { secret_token: { type: string }, port: { type: integer }, url: { type: string } }
  tasks:
    - copy: { src: key.pem, dest: ${folder}/plain.pem, mode: "0600" }
    - copy: { src: key.pem, dest: ${folder}/sealed.pem, mode: "0600", decrypt: false }
    - copy: { content: "{{ secret_token }}", dest: ${folder}/token, mode: "0600" }
`;
  await writeFile(join(folder, 'copies.yml'), text);
  const words = ['run', 'copies.yml', '-i', 'hosts.yml', '-D', '-e', '@group_vars/all/vault.yml'];
  const { exitCode, all } = await quorate([...words, '--vault-password-file', 'password']);
  expect({ exitCode, all }).toMatchObject({ exitCode: 0, all: expect.not.stringContaining(IN_FILE) });
  expect(await readFile(join(folder, 'plain.pem'), 'utf8')).toContain(`secret_token: ${IN_FILE}`);
  expect(await readFile(join(folder, 'sealed.pem'), 'utf8')).toMatch(/^\$ANSIBLE_VAULT;/);
  expect(await readFile(join(folder, 'token'), 'utf8')).toBe(IN_FILE);
  const recorded = await execa('grep', ['-rl', IN_FILE, 'state'], { cwd: folder, reject: false });
  expect(recorded.stdout).toBe('');
});

test('numbers in an encrypted file are the same as in a plain one', async () => {
  const numbers = `numbers:
  - [10276657743932975437, -10276657743932975437, 0x8e9e05c52164694d, 70000, 100000.0, 1234567.25, 2.0, 0644]
  - { 10276657743932975437: node001 }
`;
  await writeFile(join(folder, 'plain.yml'), numbers);
  await writeFile(join(folder, 'sealed.yml'), encryptVault(numbers, 'pw1', Buffer.alloc(32, 3)));
  const plays = ['plain', 'sealed'].map(name => ({
    hosts: 'here',
    vars_files: [`${name}.yml`],
    tasks: [{ copy: { content: 'is {{ numbers }}', dest: join(folder, `${name}.txt`) } }],
  }));
  await writeFile(join(folder, 'numbers.yml'), JSON.stringify(plays));
  const { exitCode, all } = await quorate(['run', 'numbers.yml', '-i', 'hosts.yml', '-D', '--vault-id', 'password']);
  expect(exitCode, all).toBe(0);
  const sealed = await readFile(join(folder, 'sealed.txt'), 'utf8');
  expect(sealed).toContain('[10276657743932975437, -10276657743932975437, 10276657743932975437, 70000, 100000.0,');
  expect(sealed).toBe(await readFile(join(folder, 'plain.txt'), 'utf8'));
});

test('a resume decrypts vault values again, from any working directory', async () => {
  const text = `- hosts: here
  tasks:
    - command: test -e ${folder}/go
    - copy: { content: "{{ secret_token }}", dest: ${folder}/late, mode: "0600" }
`;
  await writeFile(join(folder, 'late.yml'), text);
  const failed = await quorate(['run', 'late.yml', '-i', 'hosts.yml', '--vault-password-file', 'password']);
  const [, run = ''] = /quorate runs show (\S+)/.exec(failed.all) ?? [];
  await writeFile(join(folder, 'go'), '');
  const env = { QUORATE_STATE_DIR: join(folder, 'state') };
  const resumed = await execa(process.execPath, [builtProgram, 'resume', run], {
    cwd: '/',
    env,
    reject: false,
    all: true,
  });
  expect(resumed).toMatchObject({ exitCode: 0, all: expect.not.stringContaining(IN_FILE) });
  expect(await readFile(join(folder, 'late'), 'utf8')).toBe(IN_FILE);
});

test('a resume goes on with an encrypted file of tasks, whose text the journal has', async () => {
  const tasks = `- command: test -e ${folder}/ready\n- copy: { content: text-of-a-task, dest: ${folder}/copied }\n`;
  await writeFile(join(folder, 'tasks.yml'), encryptVault(tasks, 'pw1', Buffer.alloc(32, 2)));
  await writeFile(join(folder, 'imports.yml'), '- { hosts: here, tasks: [import_tasks: tasks.yml] }\n');
  expect((await quorate(['run', 'imports.yml', '-i', 'hosts.yml', '--vault-id', 'password'])).exitCode).toBe(4);
  expect((await execa('grep', ['-rl', 'text-of-a-task', 'state'], { cwd: folder, reject: false })).stdout).toBe('');
  await writeFile(join(folder, 'ready'), '');
  const { exitCode, all } = await quorate(['resume', 'last']);
  expect(exitCode, all).toBe(0);
  expect(await readFile(join(folder, 'copied'), 'utf8')).toBe('text-of-a-task');
});

test('a missing vault password file is an error that names it', async () => {
  const { exitCode, all } = await quorate(['run', 'site.yml', '-i', 'hosts.yml', '--vault-password-file', 'nowhere']);
  expect(exitCode).toBe(4);
  expect(all).toContain("the password file nowhere can't be used");
});

test('numbers that may be secrets stay numbers, and are shown and recorded nowhere', async () => {
  const plain = 'pin: 73512946\nsize: 3\nenabled: no\n';
  await writeFile(join(folder, 'pins.yml'), encryptVault(plain, 'pw1', Buffer.alloc(32, 1)));
  const playbook = `- hosts: here
  vars_files: [pins.yml]
  tasks:
    - debug: { msg: "{{ pin }} of {{ size }}" }
    - debug: { msg: "{{ pin is number }}" }
    - debug: { msg: is skipped }
      when: enabled
`;
  await writeFile(join(folder, 'pins-play.yml'), playbook);
  const { exitCode, all } = await quorate(['run', 'pins-play.yml', '-i', 'hosts.yml', '--vault-id', 'a@password']);
  expect({ exitCode, all }).toMatchObject({ exitCode: 0, all: expect.stringMatching(/•••••• of 3[\s\S]*true/) });
  expect(all).not.toMatch(/73512946|is skipped/);
  const recorded = await execa('grep', ['-rl', '73512946', 'state'], { cwd: folder, reject: false });
  expect(recorded.stdout).toBe('');
});
