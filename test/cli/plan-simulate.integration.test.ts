// `quorate plan --simulate` as a user runs it, on this machine.
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

let folder = '';

const GOOD = `
- hosts: all
  tasks:
    - name: wait
      wait_for: { path: FOLDER/hosts.yml }
    - name: write
      copy: { dest: FOLDER/made, content: "x" }
    - name: tell
      command: { cmd: touch FOLDER/made, repeatable: true }
`;
/** If the run is killed during the command, the output that the next task needs is lost. */
const BAD = `
- hosts: all
  tasks:
    - name: once
      command: ./setup --once
      register: out
    - name: say
      debug: { msg: "{{ out.stdout }}" }
`;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-simulate-'));
  await writeFile(join(folder, 'hosts.yml'), 'all:\n  hosts:\n    here: { connection: local }\n');
  await writeFile(join(folder, 'good.yml'), GOOD.replaceAll('FOLDER', folder));
  await writeFile(join(folder, 'bad.yml'), BAD);
  await writeFile(join(folder, 'failing.yml'), '- hosts: all\n  tasks:\n    - fail: { msg: not now }\n');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function plan(...words: string[]) {
  const { exitCode, stdout, stderr } = await execa(
    process.execPath,
    [builtProgram, 'plan', '-i', 'hosts.yml', ...words],
    {
      cwd: folder,
      env: { PATH: process.env.PATH, HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') },
      extendEnv: false,
      reject: false,
      stdin: 'ignore',
    },
  );
  return { exitCode, stdout, stderr };
}

test('--simulate exits with 0, and changes nothing, if the playbook can be resumed after any kill', async () => {
  const { exitCode, stdout } = await plan('good.yml', '--simulate');
  expect(stdout).toMatch(
    /\nSimulated kills\nkilled after each of \d+ journal lines \(\d+ different states\): every resume ends as it should\n/,
  );
  expect(exitCode).toBe(0);
  expect((await readdir(folder)).sort()).toEqual(['bad.yml', 'failing.yml', 'good.yml', 'hosts.yml']);
});

test('--simulate exits with 4 and names the kill point if a resume would fail', async () => {
  const { exitCode, stdout } = await plan('bad.yml', '--simulate');
  expect(stdout).toMatch(/2 resumes would ask .*: “once” on here\n/);
  expect(stdout).toMatch(/ {2}resumed, killed .* “once” on here .*: the run would end as failed:/);
  expect(exitCode).toBe(4);
});

test('--json includes the `simulation`, and --kills adds random kills', async () => {
  const { exitCode, stdout } = await plan('good.yml', '--kills', '50', '--seed', '7', '--json');
  expect(JSON.parse(stdout)).toMatchObject({
    outcome: 'done',
    simulation: { chains: { seed: 7, kills: 50 }, asks: [], findings: [], anew: [], undecided: 0 },
  });
  expect(exitCode).toBe(0);
});

test('a failing plan is not simulated, and --simulate cannot be combined with --commands', async () => {
  const { exitCode, stdout } = await plan('failing.yml', '--simulate', '--json');
  expect(JSON.parse(stdout)).not.toHaveProperty('simulation');
  expect(exitCode).toBe(4);
  expect(await plan('good.yml', '--simulate', '--commands')).toMatchObject({ exitCode: 2 });
});
