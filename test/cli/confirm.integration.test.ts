// The confirmation prompt at a real terminal. The host's systemctl is a script, and the run is allowed to proceed
// without a readable cluster.
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';
import { type Answers, runWithAnswers } from '../support/run-with-answers.ts';

const SYSTEMCTL = `#!/bin/sh
[ "$1" = show ] || { echo "$*" >> log; exit; }
state=active; [ -e log ] && state=inactive
printf 'LoadState=loaded\\nActiveState=%s\\nSubState=running\\nUnitFileState=enabled\\nInvocationID=a\\nId=etcd.service\\n' $state
`;
let here: Site;

beforeAll(async () => {
  here = await site({
    'bin/systemctl': SYSTEMCTL,
    'hosts.yml': 'here:\n  hosts:\n    localhost:\n      connection: local\n',
    'play.yml':
      '- hosts: localhost\n  tasks:\n    - name: Stop etcd\n      systemd_service: { name: etcd, state: stopped }\n',
  });
  await chmod(join(here.folder, 'bin/systemctl'), 0o755);
});
afterAll(() => here.remove());

const run = (answers: Answers) =>
  runWithAnswers(here.folder, ['run', 'play.yml', '-i', 'hosts.yml', '--allow', 'unseen'], answers, {
    PATH: `${join(here.folder, 'bin')}:${process.env.PATH}`,
  });

const first = /^Go ahead with this step\? Type yes or no: $/;
const again = /^Type the full word: yes to continue, no to stop: $/;

test.each<[string, string, Answers]>([
  [
    'no, after a hasty y',
    'Not confirmed',
    [
      [first, 'y\n'],
      [again, 'no\n'],
    ],
  ],
  ['Ctrl-C', 'Interrupted', [[first, '\u0003']]],
  ['the end of the input', 'Interrupted', [[first, '\u0004']]],
])('%s at the confirmation prompt changes nothing, and the run prints: %s', async (_, word, answers) => {
  const { exitCode, shown } = await run(answers);
  expect(shown.endsWith(`\n${word}. Nothing was changed.\n`)).toBe(true);
  expect(shown.match(/^Planned changes$/gm)).toHaveLength(1);
  expect(exitCode).toBe(130);
  expect((await here.quorate('runs')).stdout.split('\n')[1]).toMatch(/interrupted +localhost$/);
});

test('the answer yes makes the change, also after invalid answers', async () => {
  const { exitCode, shown } = await run([
    [first, '\n'],
    [again, 'ye\n'],
    [again, 'yes\n'],
  ]);
  expect(shown).toMatch(/Stop etcd +changed/);
  expect(exitCode).toBe(0);
});
