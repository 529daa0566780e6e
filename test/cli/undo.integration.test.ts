// `quorate undo`, and which runs count as unfinished, through the real command line on this machine.
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

/** Leaves a file for each item, and then waits until the file `gate` exists. */
const PLAYBOOK = `- hosts: all
  tasks:
    - include_tasks: mark.yml
      loop: [first, second]
    - name: Wait at the gate
      wait_for: { path: "{{ playbook_dir }}/gate" }
`;
const MARK = `- name: Mark {{ item }}
  block:
    - copy: { dest: "{{ playbook_dir }}/{{ item }}", content: marked }
      register: mark
  undo:
    - file: { path: "{{ mark.dest }}", state: absent }
`;
const RUN = ['run', 'site.yml', '-i', 'hosts.ini', '--json'];

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-undo-'));
  await writeFile(join(folder, 'site.yml'), PLAYBOOK);
  await writeFile(join(folder, 'mark.yml'), MARK);
  await writeFile(join(folder, 'hosts.ini'), 'here ansible_connection=local\n');
});
afterEach(() => rm(folder, { recursive: true, force: true }));

function quorate(...words: string[]) {
  const env = { HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') };
  return execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env,
    reject: false,
    stdin: 'ignore',
    all: true,
  });
}

const marks = () => ['first', 'second'].filter(name => existsSync(join(folder, name)));

/** Kills a run while it waits at the gate, and returns its name. */
async function killedRun(): Promise<string> {
  const running = quorate(...RUN);
  for await (const line of running.iterable({ from: 'stdout' }))
    if (line.includes('Wait at the gate')) running.kill('SIGKILL');
  expect(marks()).toEqual(['first', 'second']);
  return JSON.parse((await running).stdout.split('\n')[0] ?? '').run;
}

test('`quorate undo` reverts a killed run only once, with the results that each block had', async () => {
  const run = await killedRun();
  const unconfirmed = await quorate('undo', run);
  expect([unconfirmed.exitCode, marks()]).toEqual([6, ['first', 'second']]);
  expect(unconfirmed.all).toContain(`quorate undo ${run} --yes`);

  const undone = await quorate('undo', run, '--yes');
  expect([undone.exitCode, marks()], undone.all).toEqual([0, []]);
  expect(undone.all).toContain('taken back: Mark second; Mark first');
  expect(JSON.parse((await quorate('runs', '--json')).stdout)).toMatchObject([{ run, outcome: 'undone' }]);
  expect((await quorate('undo', run, '--yes')).all).toContain('no changes that can be taken back');
  expect((await quorate('resume', run)).all).toContain('was taken back');
});

test('a killed run can be neither resumed nor undone once a later run has completed its work', async () => {
  const run = await killedRun();
  await writeFile(join(folder, 'gate'), '');
  expect((await quorate(...RUN)).exitCode).toBe(0);
  expect((await quorate('resume', '--yes')).all).toContain('there is no run to resume');
  const refused = await quorate('undo', run, '--yes');
  expect([refused.exitCode, marks()]).toEqual([2, ['first', 'second']]);
  expect(refused.all).toContain('has completed the work');
});
