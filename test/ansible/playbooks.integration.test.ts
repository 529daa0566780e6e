// Each playbook in playbooks/ asserts its own outcome. With QUORATE_ORACLE=1, ansible-playbook runs them too.
import { cp } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';

const PLAYBOOKS = ['hosts', 'settings', 'variables', 'values', 'files', 'units', 'facts', 'optional'];
const EXTRA = ['-e', 'origin=extra'];

async function project(files: Readonly<Record<string, string>> = {}) {
  const here = await siteWithFakeSsh({});
  await cp('test/ansible/playbooks', here.folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) await here.write(name, text);
  return here;
}

describe.each(PLAYBOOKS)('%s.yml', { timeout: 120_000 }, name => {
  test('passes', async () => {
    const { exitCode, said } = await (await project()).quorate('run', `${name}.yml`, ...EXTRA);
    expect(exitCode, said).toBe(0);
  });

  if (!process.env.QUORATE_ORACLE) return;
  test('passes with ansible-playbook', async () => {
    const { exitCode, said } = await ansiblePlaybook(await project(), `${name}.yml`, ...EXTRA);
    expect(exitCode, said).toBe(0);
  });
});

const play = (task: string, keywords = '') => ({ 'site.yml': `- hosts: alpha\n${keywords}  tasks:\n    - ${task}\n` });

test('hash_behaviour merges the maps of all levels, and ansible_managed has the configured text', async () => {
  const here = await project({
    'ansible.cfg': '[defaults]\ninventory = hosts.ini\nhash_behaviour = merge\nansible_managed = Keep off # {host}\n',
    'group_vars/all.yml': 'limits: { a: 1, inner: { x: 1 } }\n',
    'host_vars/alpha.yml': 'limits: { b: 2 }\n',
    ...play(
      `debug: { msg: "{{ limits | to_json }} {{ lookup('template', 'header.j2') }}" }`,
      '  vars: { limits: { inner: { y: 2 } } }\n',
    ),
  });
  expect((await here.quorate('run', 'site.yml')).stdout).toMatch(
    /\{"a": 1, "inner": \{"x": 1, "y": 2\}, "b": 2\} Keep off # \w/,
  );
});

describe('under a condition, what is missing', () => {
  test.each([
    ['include_role: { name: absent }', 'there is no role absent'],
    ['include_tasks: tasks/absent.yml', 'there is no file tasks/absent.yml'],
    ['include_vars: absent.yml', 'there is no file of vars absent.yml'],
    ['acme.site.absent: { size: 1 }', 'finds no module `acme.site.absent`'],
  ])('fails when it is reached: %s', async (task, message) => {
    const here = await project(play(`{ ${task}, when: inventory_hostname == chosen }`));
    expect((await here.quorate('run', 'site.yml', '-e', 'chosen=beta')).exitCode).toBe(0);
    const { exitCode, stdout } = await here.quorate('run', 'site.yml', '-e', 'chosen=alpha');
    expect({ exitCode, stdout }).toEqual({ exitCode: 4, stdout: expect.stringContaining(message) });
  });

  test.each([
    ['include_role: { name: convert }', ''],
    ['include_tasks: tasks/latre.yml', ''],
    ['lineinfle: { path: a }', ''],
    ['include_role: { name: absent }', '  params: { size: { type: integer, default: 1 } }\n'],
  ])('stays an error if it is nearly a known name, or the play has params: %s', async (task, keywords) => {
    const here = await project(play(`{ ${task}, when: inventory_hostname == 'beta' }`, keywords));
    expect((await here.quorate('run', 'site.yml')).exitCode).toBe(3);
  });
});
