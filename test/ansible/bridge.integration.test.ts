// These tests use this machine's ansible-core (`apt-get install ansible-core`). Those that need it are skipped if it is
// not installed.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { startBridge } from '../../src/modules/ansible/find-python.ts';
import { builtProgram } from '../support/built-program.ts';

const script = fileURLToPath(new URL('../../ansible-bridge/bridge.py', import.meta.url));
const folder = await mkdtemp(join(tmpdir(), 'quorate-ansible-'));
await mkdir(join(folder, 'library'));
await writeFile(
  join(folder, 'library/greet.py'),
  `
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule(dict(name=dict(required=True), key=dict(no_log=True, aliases=['token'])), supports_check_mode=True)
module.exit_json(changed=True, text='hello ' + module.params['name'])
`,
);
const bridge = await startBridge(process.env, script, [folder]);
afterAll(() => rm(folder, { recursive: true, force: true }));

async function run(playbook: string, words: readonly string[] = [], env = {}) {
  await writeFile(join(folder, 'site.yml'), `- hosts: all\n  gather_facts: false\n  tasks:\n${playbook}`);
  await writeFile(join(folder, 'hosts'), 'here ansible_connection=local\n');
  const { exitCode, all } = await execa(process.execPath, [builtProgram, 'run', 'site.yml', '-i', 'hosts', ...words], {
    cwd: folder,
    env: { QUORATE_STATE_DIR: join(folder, 'state'), ...env },
    reject: false,
    stdin: 'ignore',
    all: true,
  });
  return { exitCode, all };
}

test('without ansible-core, a run says what to install, and what to write instead', async () => {
  const { exitCode, all } = await run('    - lineinfile: { path: /tmp/a, line: b }\n', [], {
    QUORATE_ANSIBLE_PYTHON: '/bin/false',
  });
  expect(exitCode).toBe(3);
  expect(all).toContain(
    '`lineinfile` is a module of Ansible, which needs ansible-core on this machine [unknown-module]',
  );
  expect(all).toMatch(
    /hint: \w+ install ansible-core; or without Ansible: write the whole file with `copy` or `template`/,
  );
});

describe.skipIf(!bridge && process.env.CI !== 'true')('the bridge to an installed ansible-core', () => {
  test.each([
    ['lineinfile', { name: 'ansible.builtin.lineinfile', check_mode: 'full', action: false }],
    ['ansible.builtin.user', { name: 'ansible.builtin.user', no_log: ['password', 'ssh_key_passphrase'] }],
    ['greet', { check_mode: 'unknown', no_log: ['key', 'token'] }],
  ])('describes the module %s', async (module, traits) => {
    expect(await bridge?.describe(module)).toMatchObject(traits);
  });

  test('reports a missing module, and still serves the next request', async () => {
    await expect(bridge?.describe('acme.tools.frobnicate')).rejects.toMatchObject({ isMissing: true });
    expect(await bridge?.pack('ping')).toMatchObject({ program: expect.stringContaining('ansible_params') });
  });

  test('runs modules: changed, unchanged, in check mode, with facts', async () => {
    const file = join(folder, 'a.txt');
    const tasks = `
    - lineinfile: { path: ${file}, line: hello, create: true }
    - ansible.builtin.lineinfile: path=${file} line=hello
    - slurp: { src: ${file} }
      register: content
    - assert: { that: content.content | b64decode == 'hello\\n' }
    - greet: { name: ada, key: abracadabra }
      register: greeting
      changed_when: false
    - assert: { that: greeting.text == 'hello ada' }
`;
    expect(await run(tasks, ['--check'])).toMatchObject({ exitCode: 0 });
    const first = await run(tasks);
    expect(first).toMatchObject({ exitCode: 0, all: expect.stringContaining('1 change was made') });
    const second = await run(tasks);
    expect(second).toMatchObject({ exitCode: 0, all: expect.stringContaining('nothing was changed') });
  });

  test('caches packed modules, and packs a module again if its cache file is damaged', async () => {
    const cache = join(folder, 'cache');
    const kept = join(cache, 'quorate/ansible-modules');
    const task = `    - lineinfile: { path: ${folder}/kept, line: b, create: true }\n    - greet: { name: you }\n`;
    for (const damage of [false, true]) {
      const [file] = damage ? await readdir(kept) : [];
      if (file !== undefined) await writeFile(join(kept, file), '{"id": ');
      expect(await run(task, [], { XDG_CACHE_HOME: cache })).toMatchObject({ exitCode: 0 });
      const [only = '', ...others] = await readdir(kept);
      // The playbook's own module is not cached.
      expect(others).toEqual([]);
      expect(JSON.parse(await readFile(join(kept, only), 'utf8'))).toHaveProperty('program');
    }
  });

  test('sends a local file that a module needs to the host', async () => {
    await mkdir(join(folder, 'files'), { recursive: true });
    await writeFile(join(folder, 'a.txt'), 'packed\n');
    await execa('tar', ['-C', folder, '-czf', join(folder, 'files/a.tgz'), 'a.txt']);
    await mkdir(join(folder, 'out'));
    const { all } = await run(`    - unarchive: { src: a.tgz, dest: ${folder}/out }\n`);
    expect(all).toContain('1 change was made');
    expect(await readFile(join(folder, 'out/a.txt'), 'utf8')).toBe('packed\n');
  });

  test.each([
    ['broken', 'def main(:\n', /module `broken` cannot be loaded: invalid syntax/],
    [
      'incomplete',
      'from ansible.module_utils.missing import x\nfrom ansible.module_utils.basic import AnsibleModule\n',
      /incomplete cannot be packed: .*missing/,
    ],
  ])('reports one clear error for a %s module', async (name, source, message) => {
    await writeFile(join(folder, `library/${name}.py`), source);
    const { all } = await run(`    - ${name}: { a: 1 }\n`);
    expect(all).toMatch(message);
    expect(all).not.toContain('defect');
  });

  test('stops the run before it begins if a module is not installed', async () => {
    const { exitCode, all } = await run('    - acme.tools.frobnicate: { a: 1 }\n');
    expect(exitCode).toBe(3);
    expect(all).toContain('ansible-galaxy collection install acme.tools');
  });
});
