// A slow digest costs as much as a short command, so a task gets one only if it has values that the journal lacks.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, projectWith, RUN } from './project.ts';

const LOOP = 'loop: [one, two]';

async function digestsOf(task: string): Promise<readonly string[]> {
  const { type, folder } = await projectWith(playOn('web', [task, GATE]), {
    'group_vars/web.yml': 'pin: "4711"\nitem: "4711"',
  });
  const { exitCode, said } = await type(RUN, { env: { PIN: '4711' } });
  expect(exitCode, said).toBe(exit.failed);
  const lines = readFileSync(globSync(`${folder}/state/runs/*/values.jsonl`)[0], 'utf8').split('\n');
  // A command has its digest at its start and at its end, and the last one is that of the gate.
  return lines.flatMap(line => (line && JSON.parse(line).digest) || []).slice(0, -1);
}

test('a task that uses nothing but its item has a plain digest', async () => {
  const plain = expect.stringMatching(/^[0-9a-f]{16}$/);
  expect(await digestsOf(announce('of-{{ item | upper }}', LOOP))).toEqual([plain, plain, plain, plain]);
});

test.each([
  ['a variable', announce('of-{{ item }}{{ pin }}', LOOP)],
  ['a lookup', announce("of-{{ item }}{{ lookup('env', 'PIN') }}", LOOP)],
  ['a lookup of a variable', announce("of-{{ item }}{{ lookup('vars', 'pin') }}", LOOP)],
  ['a variable in its environment', announce('of-{{ item }}', `${LOOP}, environment: { PIN: "{{ pin }}" }`)],
  ['an item that has a label', announce('of-{{ item }}', `${LOOP}, loop_control: { label: hidden }`)],
  ['a hidden item', announce('of-{{ item }}', `${LOOP}, no_log: true`)],
  [
    'an `item` that is not its own',
    announce('of-{{ item }}', `${LOOP}, loop_control: { loop_var: "{{ pin and 'x' }}" }`),
  ],
])('a task that uses %s has a slow digest', async (_, task) => {
  const slow = expect.stringMatching(/^scrypt:/);
  expect(await digestsOf(task)).toEqual([slow, slow, slow, slow]);
});

test('a resume compares a loop by its plain digests', async () => {
  const playbook = (word: string) => playOn('web', [announce(word, LOOP), GATE, announce('last')]);
  const { type, write, repair } = await projectWith(playbook('old-{{ item }}'));
  await type(RUN);
  repair();
  await write('site.yml', playbook('new-{{ item }}'));
  expect((await type('resume RUN')).said).toContain('may have changed completed tasks');
  await write('site.yml', playbook('old-{{ item }}'));
  expect(announced(await type('resume RUN'))).toEqual(['last']);
});
