// Prompts for missing inputs. The built program runs in a pseudo-terminal, because only that shows what is echoed.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Answers, runWithAnswers } from '../support/run-with-answers.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
let site: string;

beforeAll(async () => {
  site = await mkdtemp(join(tmpdir(), 'quorate-ask-'));
  await writeFile(join(site, 'hosts.yml'), 'here:\n  hosts:\n    localhost:\n      connection: local\n');
  await writeFile(
    join(site, 'play.yml'),
    `- hosts: localhost
  params:
    nodes: { type: integer, minimum: 1, description: How many there are }
    token: { type: string, secret: true }
    even: { type: boolean, default: false }
  tasks:
    - debug:
        msg: "{{ nodes + 1 }} nodes, {{ token | length }} characters, {{ even }}"
`,
  );
  await writeFile(
    join(site, 'vars.yml'),
    `- hosts: localhost
  params:
    site: { type: string }
  vars_files: ["{{ site }}.yml"]
  tasks:
    - debug: { msg: "it listens on {{ port }}" }
`,
  );
  await writeFile(join(site, 'north.yml'), 'port: 2379\n');
  await writeFile(
    join(site, 'prompts.yml'),
    `- hosts: localhost
  vars_prompt:
    - { name: unit, prompt: Which unit?, default: etcd, private: false }
    - { name: token }
  tasks:
    - debug: { msg: "{{ unit }}, {{ token | length }} characters" }
`,
  );
});
afterAll(() => rm(site, { recursive: true, force: true }));

const sound = ['play.yml', '-i', 'hosts.yml'];

const typed = (answers: Answers, more: readonly string[] = [], words = sound) =>
  runWithAnswers(site, ['run', ...words, ...more], answers);

describe('at a terminal', () => {
  test('prompts until an input is valid, and does not echo a secret', async () => {
    const { exitCode, shown } = await typed([
      [/^nodes \(How many there are\): $/, '0\n'],
      [/^nodes \(How many there are\): $/, '3\n'],
      [/^token \(secret, not shown\): $/, 'opensesame\n'],
    ]);
    expect(shown).toContain('nodes must be 1 or more');
    expect(shown).toContain('4 nodes, 10 characters, False');
    expect(shown).not.toContain('opensesame');
    expect(exitCode).toBe(0);
  });

  test('`vars_prompt` asks as in Ansible: the default counts if nothing is typed', async () => {
    const answers: Answers = [
      [/^Which unit\? \[etcd\]: $/, '\n'],
      [/^token: $/, 'opensesame\n'],
    ];
    const { exitCode, shown } = await typed(answers, [], ['prompts.yml', '-i', 'hosts.yml']);
    expect(shown).toContain('etcd, 10 characters');
    expect(shown).not.toContain('opensesame');
    expect(exitCode).toBe(0);
  });

  test('does not prompt for an input that was passed with `-e`', async () => {
    const { exitCode, shown } = await typed([[/^token /, 'opensesame\n']], ['-e', 'nodes=1']);
    expect(shown).toContain('2 nodes, 10 characters');
    expect(exitCode).toBe(0);
  });

  test('an input from a prompt can select a file in vars_files', async () => {
    const { exitCode, shown } = await typed([[/^site: $/, 'north\n']], [], ['vars.yml', '-i', 'hosts.yml']);
    expect(shown).toContain('it listens on 2379');
    expect(exitCode).toBe(0);
  });

  test.each([
    ['Ctrl-C', '\u0003'],
    ['Ctrl-D', '\u0004'],
  ])('%s at a prompt exits with 130 before the run starts', async (_key, key) => {
    const { exitCode, shown } = await typed([[/^token /, key]], ['-e', 'nodes=1']);
    expect(shown).toContain('Interrupted. Nothing was changed.');
    expect(shown).not.toContain('run-started');
    expect(exitCode).toBe(130);
  });
});

test('without a terminal, each missing input is an error', async () => {
  const { exitCode, stderr } = await execa(join(root, 'bin/quorate'), ['run', ...sound], {
    cwd: site,
    reject: false,
    stdin: 'ignore',
  });
  expect(stderr.match(/\[missing-input\]/g)).toHaveLength(2);
  expect(exitCode).toBe(3);
});
