// Runs `quorate test` in a separate process.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';
import { playOf, project, projectWith } from './project.ts';

test('a custom module runs, and its commands reach only the in-memory hosts', async () => {
  const here = await projectWith('', 'expect: { idempotent: true, changes: [greeting on localhost] }');
  await here.quorate('new', 'module', 'greeting');
  const path = join(here.folder, 'greeting');
  const parent = `file: { path: ${here.folder}, state: directory }`;
  await here.write('site.yml', playOf('localhost', parent, `greeting: { path: ${path}, text: hi }`));
  const { exitCode, stdout } = await execa(process.execPath, [builtProgram, 'test'], {
    cwd: here.folder,
    reject: false,
  });
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('4 tests: 4 passed')]);
  await expect(readFile(path)).rejects.toThrow('ENOENT');
});

test.each(['playbook', 'module'])('a closed pipe gets at most one line from the tests of a %s', async kind => {
  const here = await project({});
  await here.quorate('new', kind, 'mine');
  const { stderr } = await execa('sh', ['-c', '"$0" "$1" test | true', process.execPath, builtProgram], {
    cwd: here.folder,
  });
  expect(stderr).toMatch(/^(quorate: the tests were stopped before their end)?$/);
});
