// Playbooks that check themselves with `assert`. The real ansible-playbook runs each of them too, as the reference.

import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ANSIBLE_PLAYBOOK, lacksAnsible } from '../support/ansible-site.ts';
import { builtProgram } from '../support/built-program.ts';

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

const quorate = (playbook: string) =>
  inFolder(process.execPath, [builtProgram, 'run', playbook, '-i', 'hosts.ini', '--yes'], {
    XDG_STATE_HOME: folder,
  });

const all = [
  'values.yml',
  'role/site.yml',
  'parameters.yml',
  'handlers.yml',
  'versions.yml',
  'durations.yml',
  'backslashes.yml',
  'line-breaks.yml',
  'order.yml',
  'keys.yml',
  'attempts.yml',
  'types.yml',
];

test.skipIf(lacksAnsible).each(all)('%s passes its assertions with the real ansible-playbook', async playbook => {
  const { exitCode, all: printed } = await inFolder(ANSIBLE_PLAYBOOK, [playbook, '-i', 'hosts.ini']);
  expect(exitCode, printed).toBe(0);
});

test.each(all)('%s passes its assertions with quorate', async playbook => {
  const { exitCode, all: printed } = await quorate(playbook);
  expect(exitCode, printed).toBe(0);
});

test('a duration keeps its parts in a variable', async () => {
  const { exitCode, all: printed } = await quorate('stored-duration.yml');
  expect(exitCode, printed).toBe(0);
});

test.each(['.', 'tasks'])('a repository that is a role passes `lint %s`', async path => {
  const { all: printed } = await inFolder(process.execPath, [builtProgram, 'lint', path], {}, 'role');
  expect(printed).toContain('0 errors, 0 warnings');
});
