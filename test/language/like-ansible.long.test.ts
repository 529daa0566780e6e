// Playbooks that check themselves with `assert`. The real ansible-playbook runs each of them too, as the reference.
import { existsSync } from 'node:fs';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

const ANSIBLE = '/usr/bin/ansible-playbook';
const lacksAnsible = !existsSync(ANSIBLE) && process.env.CI !== 'true';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-like-ansible-'));
  await cp('test/language/like-ansible', folder, { recursive: true });
});
afterAll(() => rm(folder, { recursive: true, force: true }));

function inFolder(program: string, args: readonly string[], env: Record<string, string> = {}, below = '.') {
  const options = { cwd: join(folder, below), all: true, reject: false, stdin: 'ignore' } as const;
  return execa(program, args, { ...options, env: { HOME: folder, LC_ALL: 'C.UTF-8', ...env } });
}

const quorate = (playbook: string, semantics = '') =>
  inFolder(process.execPath, [builtProgram, 'run', playbook, '-i', 'hosts.ini', '--yes'], {
    QUORATE_SEMANTICS: semantics,
    XDG_STATE_HOME: folder,
  });

const alike = ['values.yml', 'role/site.yml', 'parameters.yml', 'handlers.yml', 'versions.yml', 'durations.yml'];
const differing = [
  ['backslashes.yml', 'a backslash in a string'],
  ['line-breaks.yml', 'a line break at the end'],
  ['order.yml', 'the list of the hosts'],
  ['keys.yml', 'a number'],
  ['attempts.yml', '`attempts` of a task'],
] as const;
const all = [...alike, ...differing.map(([playbook]) => playbook)];

test.skipIf(lacksAnsible).each([...all, 'json-string.yml'])(
  '%s passes its assertions with the real ansible-playbook',
  async playbook => {
    const { exitCode, all: printed } = await inFolder(ANSIBLE, [playbook, '-i', 'hosts.ini']);
    expect(exitCode, printed).toBe(0);
  },
);

test.each(all)('%s runs with `semantics: ansible`', async playbook => {
  const { exitCode, all: printed } = await quorate(playbook, 'ansible');
  expect(exitCode, printed).toBe(0);
  expect(printed).not.toContain('other-meaning');
});

test.each(alike)('%s runs with the default semantics', async playbook => {
  const { exitCode, all: printed } = await quorate(playbook);
  expect(exitCode, printed).toBe(0);
});

test.each(differing)('%s keeps its released meaning by default, with a notice', async (playbook, subject) => {
  const { exitCode, all: printed } = await quorate(playbook);
  expect(printed).toMatch(new RegExp(`here ${subject}.*\\[other-meaning\\]`));
  expect(exitCode).toBe(4);
});

test.each(['', 'ansible'])(
  'JSON in a variable stays a string, with a notice, under the semantics "%s"',
  async semantics => {
    const { exitCode, all: printed } = await quorate('json-string.yml', semantics);
    expect(printed).toMatch(/here `nodes` stays a string.*\[other-meaning\].*from_json/s);
    expect(exitCode).toBe(4);
  },
);

test('a duration keeps its parts in a variable', async () => {
  const { exitCode, all: printed } = await quorate('stored-duration.yml');
  expect(exitCode, printed).toBe(0);
});

test.each(['.', 'tasks'])('a repository that is a role passes `lint %s`', async path => {
  const { all: printed } = await inFolder(process.execPath, [builtProgram, 'lint', path], {}, 'role');
  expect(printed).toContain('0 errors, 0 warnings');
});
