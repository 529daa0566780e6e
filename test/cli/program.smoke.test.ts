// The real command line, run as a user runs it: what it prints, and its exit code.
import { globSync } from 'node:fs';
import { mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, type Options } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-cli-'));
  await writeFile(join(folder, 'sound.yml'), '- hosts: all\n  tasks:\n    - debug: { msg: hi }\n');
  await writeFile(join(folder, 'broken.yml'), '- hosts: all\n  tasks:\n    - debgu: { msg: hi }\n');
  await writeFile(
    join(folder, 'rack.yml'),
    '- hosts: all\n  params: {}\n  tasks:\n    - debug: { msg: "{{ rack }}" }\n',
  );
  await writeFile(join(folder, 'rack.ini'), 'here ansible_connection=local rack="{{ inventory_hostname }}"\n');
  await writeFile(join(folder, 'vault'), '$ANSIBLE_VAULT;1.1;AES256\n');
  await writeFile(join(folder, 'hosts.yml'), 'all:\n  hosts:\n    here: { connection: local }\n');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** PATH is left empty so that no cmsh of the machine is found. */
function startWith(more: Options, ...words: string[]) {
  const env = { PATH: '', HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') };
  const options = { cwd: folder, env, extendEnv: false, reject: false, stdin: 'ignore' } as const;
  return execa(process.execPath, [builtProgram, ...words], { ...options, ...more });
}

const start = (...words: string[]) => startWith({}, ...words);

async function quorate(...words: string[]) {
  const { exitCode, stdout, stderr } = await start(...words);
  return { exitCode, stdout, stderr, said: `${stdout}\n${stderr}` };
}

test.each<[string[], number, RegExp]>([
  [['--version'], 0, /^quorate \d+\.\d+\.\d+$/m],
  [['--help'], 0, /run \[options\] <playbook>/],
  [[], 2, /Usage: quorate/],
  [['rnu'], 2, /unknown command 'rnu'\n\(Did you mean run\?\)/],
  [['test-restore'], 2, /test-restore is a playbook: quorate run test-restore$/m],
  [['run'], 2, /missing required argument 'playbook'/],
  [['run', 'sound.yml', '--forks', 'many'], 2, /whole number/],
  [['run', 'sound.yml', '--ceck'], 2, /unknown option '--ceck'\n\(Did you mean --check\?\)/],
  [['status', '--format', 'nagios', '--wtach'], 3, /^ETCD UNKNOWN - unknown option '--wtach'$/m],
  [['status', '--wtach', '--format=nagios'], 3, /^ETCD UNKNOWN - /],
  [['run', 'sound.yml'], 3, /\[invalid-inventory\][\s\S]*-i FILE/],
  [['run', 'extend-to-tree', '-i', 'hosts.yml'], 3, /did you mean `extend-to-three`\?/],
  [['run', 'missing.yml', '-i', 'hosts.yml'], 3, /there is no file missing\.yml/],
  [['run', 'sound.yml', '-i', 'missing.yml'], 3, /there is no inventory missing\.yml/],
  [['run', 'sound.yml', '-i', 'hosts.yml', '-e', 'nothing'], 3, /-e nothing gives no value/],
  [['run', 'sound.yml', '-i', 'hosts.yml', '-e', '@missing.yml'], 3, /there is no file missing\.yml/],
  [['run', 'broken.yml', '-i', 'hosts.yml'], 3, /broken\.yml:3:7/],
  [['lint', 'sound.yml'], 0, /1 file checked: 0 errors, 0 warnings/],
  [['lint', 'broken.yml'], 3, /\[unknown-module\]/],
  [['lint', 'sound.yml', 'missing.yml'], 3, /there is no file or folder missing\.yml/],
  [['lint', '--format', 'json', 'broken.yml'], 3, /"line": 3,\n\s+"column": 7/],
  [['lint', 'rack.yml'], 3, /`rack` is not defined/],
  [['lint', '-i', 'rack.ini', 'rack.yml', 'rack.ini'], 0, /2 files checked: 0 errors, 0 warnings/],
  [['lint', '-i', 'missing.ini', 'sound.yml'], 3, /there is no inventory missing\.ini/],
  [['inventory', '-i', 'rack.ini', '--json'], 0, /"rack": "\{\{ inventory_hostname \}\}"\n/],
  [
    ['run', 'sound.yml', '-i', 'hosts.yml', '--limit', '@missing'],
    3,
    /--limit: there is no file missing that can be read/,
  ],
  [
    ['run', 'sound.yml', '-i', 'hosts.yml', '--limit', '@rack.yml,!here'],
    3,
    /nothing in the inventory \(hosts\.yml\) is called `-`/,
  ],
  [['run', 'sound.yml', '-i', '.'], 3, /the inventory must be a map/],
  [
    ['run', 'sound.yml', '-i', 'hosts.yml', '-e', '@vault'],
    3,
    /vault is encrypted with Ansible Vault, and no given password opens it/,
  ],
  [['doc', 'etcd_health', '--format', 'markdown'], 0, /^## etcd_health$/m],
  [['doc', 'extend-to-three'], 0, /cluster of one member/],
  [
    ['doc', 'extend-to-three', '--format', 'markdown'],
    0,
    /^\| `nodes` \| list of node \| \*\*required\*\* \| All nodes of the [\s\S]*^\| `etcd_cluster` \| string \| `""` \|/m,
  ],
  [['inventory', '-i', 'hosts.yml'], 0, /here {2}this machine/],
  [['status'], 3, /\[invalid-inventory\]/],
  [['resume'], 2, /there is no run to resume \[not-resumable\]/],
  [['resume', 'r1'], 3, /there is no journal of run r1 .*\[file-not-found\]/],
  [['runs'], 0, /there are no runs in/],
  [['runs', 'prune', '--keep', 'all'], 2, /whole number/],
  [['lab', 'exec', '--name', 'NO', 'headnode', '--', 'true'], 2, /name/],
])('quorate %j exits with %i', async (words, code, says) => {
  const { exitCode, said } = await quorate(...words);
  expect(said).toMatch(says);
  expect(said).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m);
  expect(exitCode).toBe(code);
});

test('a successful run prints what it did, and exits with 0', async () => {
  const { exitCode, stdout } = await quorate('run', 'sound.yml', '-i', 'hosts.yml');
  expect(stdout).toMatch(/ok +here: debug[\s\S]*hi[\s\S]*nothing was changed/);
  expect(exitCode).toBe(0);
});

const lacksNssWrapper = globSync('/usr/lib/*/libnss_wrapper.so').length === 0;

// A container may run under any user ID. nss_wrapper takes the entry away without root.
describe.skipIf(lacksNssWrapper && process.env.CI !== 'true')('a user without an entry in passwd', () => {
  const WITHOUT_USERS = {
    LD_PRELOAD: 'libnss_wrapper.so',
    NSS_WRAPPER_PASSWD: '/dev/null',
    NSS_WRAPPER_GROUP: '/dev/null',
  };

  test.each<[Record<string, string>, string[], number, RegExp]>([
    [{}, ['--version'], 0, /^quorate/],
    [{}, ['runs'], 0, /there are no runs in \/\.local\/state/],
    [{ HOME: '/' }, ['doc', 'copy'], 0, /^copy/],
    [{ HOME: '/nonexistent' }, ['run', 'verify'], 3, /invalid-inventory/],
  ])('with %j: quorate %j exits with %i', async (env, words, code, says) => {
    const options = {
      cwd: '/',
      env: { ...WITHOUT_USERS, ...env },
      extendEnv: false,
      reject: false,
      all: true,
    } as const;
    const { exitCode, all } = await execa(process.execPath, [builtProgram, ...words], { ...options, stdin: 'ignore' });
    expect(all).toMatch(says);
    expect(exitCode).toBe(code);
  });
});

test('output to a full disk gives one line, and stops a run', async () => {
  const block = '[{ debug: { msg: hi } }, { pause: { seconds: 600 } }]';
  await writeFile(join(folder, 'long.yml'), `- hosts: all\n  tasks:\n    - { block: ${block} }\n`);
  const full = await open('/dev/full', 'w');
  onTestFinished(() => full.close());
  const withFullDisk = (...words: string[]) => startWith({ stdout: full.fd }, ...words);
  const line = 'quorate: the output cannot be written: ENOSPC: no space left on device, write';
  expect(await withFullDisk('lint', 'sound.yml')).toMatchObject({ exitCode: 4, stderr: line });
  expect(await withFullDisk('lint', 'broken.yml', '--format', 'json')).toMatchObject({ exitCode: 3, stderr: line });
  const run = await withFullDisk('run', 'long.yml', '-i', 'hosts.yml', '--yes');
  expect(run).toMatchObject({ exitCode: 130, stderr: expect.stringContaining(line) });
  expect(await withFullDisk('report', 'last')).toMatchObject({ exitCode: 4, stderr: line });
});

test('a closed output pipe neither causes an error nor hides one', async () => {
  for (const [file, code] of [
    ['sound.yml', 0],
    ['broken.yml', 3],
  ] as const) {
    const unread = start('lint', file);
    unread.stdout.destroy();
    expect(await unread).toMatchObject({ exitCode: code, stderr: expect.not.stringContaining('EPIPE') });
  }
});
