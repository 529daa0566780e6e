// `include_tasks` with `play_on`, on hosts that are this machine.
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { site } from '../../support/cli.ts';

const FILES = {
  'hosts.yml': `all:
  hosts:
    first: { ansible_connection: local, colour: red, mirror: near }
    second: { ansible_connection: local, colour: blue }
`,
  'site.yml': `- hosts: first
  gather_facts: false
  params:
    tasks: { type: string }
    target: { type: string, default: second }
  tasks:
    - include_tasks: { file: "{{ tasks | realpath }}", play_on: "{{ target }}" }
`,
};

async function play(tasks: string, ...inputs: readonly string[]) {
  const here = await site({ ...FILES, 'patch/tasks.yml': tasks });
  onTestFinished(() => here.remove());
  const ended = await here.quorate(
    'run',
    'site.yml',
    '-i',
    'hosts.yml',
    '-e',
    'tasks=patch/tasks.yml',
    '--yes',
    ...inputs,
  );
  return { ...ended, written: () => readFile(join(here.folder, 'patch/out'), 'utf8') };
}

test("tasks included with `play_on` see that host's variables and facts, and fall back on those of the including host", async () => {
  const content = '{{ inventory_hostname }} {{ colour }} {{ mirror }} {{ ansible_nodename }}';
  const { exitCode, said, written } = await play(`- copy: { dest: "{{ playbook_dir }}/out", content: "${content}" }\n`);
  expect(exitCode, said).toBe(0);
  expect(await written()).toBe(`second blue near ${hostname()}`);
});

test('tasks included with `play_on` can use an Ansible module', async () => {
  const { exitCode, said, written } = await play(
    '- lineinfile: { path: "{{ playbook_dir }}/out", line: patched, create: true }\n',
  );
  expect(exitCode, said).toBe(0);
  expect(await written()).toBe('patched\n');
});

test('`play_on` fails for a host that is not in the inventory', async () => {
  const { exitCode, said } = await play('- debug: { msg: hello }\n', '-e', 'target=third');
  expect(exitCode).toBe(4);
  expect(said).toContain('`play_on` needs a host of the inventory, not third');
});
