// Programs that are inventories, as Ansible runs them.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

const folder = await mkdtemp(join(tmpdir(), 'quorate-inventory-'));
afterAll(() => rm(folder, { recursive: true }));

const LISTED = {
  _meta: { hostvars: { n1: { ansible_connection: 'local', rack: 'b' }, n2: { ansible_connection: 'local' } } },
  etcd: { hosts: ['n1', 'n2'], vars: { port: 2379 } },
  site: { children: ['etcd'] },
  solo: ['n1'],
};

const inventory = join(folder, 'hosts');

async function quorate(words: readonly string[], script: string, given = inventory) {
  await writeFile(inventory, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  await writeFile(join(folder, 'site.yml'), '- hosts: solo\n  tasks:\n    - debug: { msg: "{{ rack }} {{ port }}" }\n');
  const env = { QUORATE_STATE_DIR: join(folder, 'state') };
  return await execa(process.execPath, [builtProgram, ...words, '-i', given], {
    cwd: folder,
    env,
    reject: false,
    all: true,
  });
}

const prints = `test "$1" = --list && cat <<'END'\n${JSON.stringify(LISTED)}\nEND`;

test('a run uses the hosts, groups and variables that an inventory script prints', async () => {
  expect(await quorate(['run', 'site.yml'], prints)).toMatchObject({
    exitCode: 0,
    all: expect.stringContaining('b 2379'),
  });
  const { stdout } = await quorate(['inventory', '--json'], prints);
  expect(JSON.parse(stdout).groups).toMatchObject({ site: ['n1', 'n2'], etcd: ['n1', 'n2'], solo: ['n1'] });
});

test.each([
  ['fails', 'echo no database >&2; exit 3', 'no database'],
  ['fails silently', 'exit 3', 'Command failed with exit code 3'],
  ['prints no variables', 'echo "{}"', 'it prints no `_meta`'],
])('an inventory script that %s gets one clear error', async (_what, script, why) => {
  const { exitCode, all } = await quorate(['run', 'site.yml'], script);
  expect(exitCode).toBe(4);
  expect(all).toContain(`can't be used: ${why}`);
});

test.each([
  ['named itself', inventory],
  ['in a folder', folder],
  ['in a list', `n1,${inventory}`],
])('lint does not run an inventory script that is %s', async (_where, given) => {
  const { exitCode, all } = await quorate(['lint', 'site.yml'], `touch ${folder}/ran`, given);
  expect({ exitCode, all }).toMatchObject({ exitCode: 0, all: expect.stringContaining('lint runs none') });
  await expect(rm(join(folder, 'ran'))).rejects.toThrow('ENOENT');
});
