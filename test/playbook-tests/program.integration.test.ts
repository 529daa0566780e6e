// `quorate test` as a program of its own.
import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { builtProgram } from '../support/built-program.ts';
import { withReachableProgram } from '../support/reachable-program.ts';
import { playOf, project, projectWith } from './project.ts';

const NOBODY = 65_534;
const reachable = withReachableProgram();

test('the CI job of the manual runs without root, on what `new playbook` writes', async () => {
  const [, job = ''] = /<!-- job -->\n```yaml\n([\s\S]*?)```/.exec(await readFile('docs/lint/ci.md', 'utf8')) ?? [];
  const { script, artifacts } = parse(job).playbooks;
  const { node, program } = reachable();
  const here = await project({ 'bin/quorate': `#!/bin/sh\nexec ${node} ${program} "$@"\n` });
  await chmod(join(here.folder, 'bin/quorate'), 0o755);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) await execa('chown', ['-R', `${NOBODY}`, here.folder]);
  const user = isRoot ? { uid: NOBODY, gid: NOBODY } : {};
  const { stdout } = await execa('/bin/sh', ['-ec', ['quorate new playbook restart', ...script].join('\n')], {
    ...{ cwd: here.folder, extendEnv: false, env: { PATH: join(here.folder, 'bin'), HOME: here.folder } },
    ...user,
  });
  expect(stdout).toMatch(/3 files checked: 0 errors, 0 warnings[\s\S]*3 tests: 3 passed/);
  expect(await readFile(join(here.folder, artifacts.reports.junit), 'utf8')).toContain('tests="3" failures="0"');
});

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
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/1 passed[\s\S]*pass 3/)]);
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
