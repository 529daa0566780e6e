// Runs of 0.16.0 whose playbooks mean something else now. Each has failed at its task “Gate”.

import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';
import { type Site, site } from '../support/cli.ts';
import { addJournal, fixturePath } from './fixtures.ts';

let here: Site;

beforeEach(async () => {
  here = await site({ log: '' });
  await cp(fixturePath('meaning'), here.folder, { recursive: true });
  return () => here.remove();
});

const resume = (...words: string[]) =>
  execa(process.execPath, [builtProgram, 'resume', ...words], {
    cwd: here.folder,
    env: { QUORATE_STATE_DIR: join(here.folder, 'state') },
    reject: false,
    stdin: 'ignore',
  });

const log = (): Promise<string> => readFile(join(here.folder, 'log'), 'utf8');

test.each([
  ['values', '“Fact” and “Settings” on one'],
  ['condition', '“Wipe” on one'],
  ['rescue', '“Roll back” on one'],
])('the resume of %s.yml stops before any change, and names %s', async (playbook, tasks) => {
  const run = await addJournal(here, `15-meaning-${playbook}`);
  await here.write('gate', '');
  const { exitCode, stderr } = await resume(run);
  expect(stderr).toContain(`began under an earlier release, and this one would do something else at ${tasks}`);
  expect([exitCode, await log()]).toEqual([6, '']);
});

test('going back gives the completed tasks their present values', async () => {
  const run = await addJournal(here, '15-meaning-values');
  await here.write('gate', '');
  expect(await resume(run, '--accept-changes', '--from', 'Fact')).toMatchObject({ exitCode: 0 });
  expect(await log()).toBe('S={"port": 2379}\nPermitRootLogin no\n');
});

test.each([
  ['values', 'PermitRootLogin False\n'],
  ['condition', ''],
  ['rescue', 'back-one\n'],
])('once the completed tasks of %s.yml are accepted, a later resume does not ask again', async (playbook, work) => {
  const run = await addJournal(here, `15-meaning-${playbook}`);
  expect(await resume(run, '--accept-changes')).toMatchObject({ exitCode: 4 });
  await here.write('gate', '');
  expect(await resume(run)).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await log()).toBe(work);
});
