// `meta: refresh_inventory`, on the real command line: later plays have the hosts that the inventory then lists.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-refresh-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const playbook = `
- hosts: all
  gather_facts: false
  tasks:
    - add_host: { name: added, groups: extra, ansible_connection: local }
    - group_by: { key: "{{ colour }}" }
    - copy: { dest: "{{ inventory_dir }}/hosts", content: "[all]\\ntwo colour=blue ansible_connection=local\\nthree ansible_connection=local\\n" }
      run_once: true
    - meta: refresh_inventory
- hosts: all
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }} {{ colour | default('-') }} {{ group_names | join(' ') }}" }
`;

test('after `refresh_inventory`, later plays see the new inventory and keep the hosts that tasks have added', async () => {
  const hosts = ['one', 'two'].map(name => `${name} colour=red ansible_connection=local`);
  await writeFile(join(folder, 'hosts'), `[all]\n${hosts.join('\n')}\n`);
  await writeFile(join(folder, 'play.yml'), playbook);
  const { exitCode, stdout } = await execa(
    process.execPath,
    [builtProgram, 'run', 'play.yml', '-i', 'hosts', '--yes', '--json'],
    { cwd: folder, env: { QUORATE_STATE_DIR: join(folder, 'state') }, reject: false, stdin: 'ignore' },
  );
  const events = stdout
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(line));
  const texts = events.flatMap(({ type, where, text }) => (type === 'ended' && where.module === 'debug' ? [text] : []));
  expect([exitCode, texts.toSorted()]).toEqual([0, ['added - extra', 'three - ungrouped', 'two blue red']]);
});
