// The questions of --step at a real terminal.
import { readdir } from 'node:fs/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';
import { type Answers, runWithAnswers } from '../support/run-with-answers.ts';

const TASKS = ['a', 'b', 'c'].map(name => `    - { name: Make ${name}, command: touch made-${name} }\n`);
const RUN = ['run', 'play.yml', '-i', 'hosts.yml', '--step'];
const QUESTION = /^Make this change\? Type yes, no, or continue without more questions: $/;
let here: Site;

beforeEach(async () => {
  here = await site({
    'hosts.yml': 'here:\n  hosts:\n    localhost:\n      connection: local\n',
    'play.yml': `- hosts: localhost\n  tasks:\n${TASKS.join('')}`,
  });
});
afterEach(() => here.remove());

const made = async () => (await readdir(here.folder)).filter(name => name.startsWith('made-'));
const type = (words: string[], ...lines: string[]) =>
  runWithAnswers(
    here.folder,
    words,
    lines.map((line): Answers[number] => [QUESTION, line]),
  );

test.each([
  ['no', 'no\n'],
  ['Ctrl-C', '\u0003'],
])('%s stops the run before the change, and the printed resume goes on step by step', async (_, answer) => {
  const { exitCode, shown } = await type(RUN, 'yes\n', answer);
  expect(shown).toContain('Next: Make b\n[root@localhost ~]# touch made-b\n');
  expect([exitCode, await made()]).toEqual([130, ['made-a']]);
  const [, resume] = /quorate (resume \S+ --step)$/m.exec(shown);
  expect((await type(resume.split(' '), 'continue\n')).exitCode).toBe(0);
  expect(await made()).toHaveLength(3);
});

test('a hasty y is no answer', async () => {
  const again = /^Type the full word: yes, no or continue: $/;
  await runWithAnswers(here.folder, RUN, [
    [QUESTION, 'y\n'],
    [again, 'no\n'],
  ]);
  expect(await made()).toEqual([]);
});

test.each([
  [RUN, 'there is no terminal'],
  [['resume', '--step'], 'there is no terminal'],
  [[...RUN, '--yes'], "'--step' cannot be used with option '-y, --yes'"],
])('%j is refused before the run', async (words, message) => {
  const { exitCode, stderr } = await here.quorate(...words);
  expect(stderr).toContain(message);
  expect([exitCode, await made()]).toEqual([2, []]);
});
