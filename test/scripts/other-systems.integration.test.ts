import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

test.each(['start', 'test'])('on macOS, npm %s says what works there, and installs nothing', async script => {
  const cwd = await mkdtemp(join(tmpdir(), 'quorate-macos-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await cp('scripts', join(cwd, 'scripts'), { recursive: true });
  await writeFile(join(cwd, 'uname'), '#!/bin/sh\necho Darwin\n', { mode: 0o755 });
  const env = { PATH: `${cwd}:${process.env.PATH}` };

  const { exitCode, stdout, stderr } = await execa('sh', [`scripts/${script}`], { cwd, env, reject: false });

  expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
  expect(stderr).toContain(`npm ${script} needs Linux, and this is Darwin`);
  expect(stderr).toContain('bin/quorate lint');
  expect(await readdir(cwd)).toEqual(['scripts', 'uname']);
});

test('with an older Node and without its own, quorate names the version that it needs', async () => {
  const cwd = await mkdtemp(join(tmpdir(), 'quorate-old-node-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await cp('bin', join(cwd, 'bin'), { recursive: true });
  await writeFile(join(cwd, 'node'), '#!/bin/sh\necho v24.24.0\n', { mode: 0o755 });
  const env = { PATH: `${cwd}:${process.env.PATH}` };

  const { exitCode, stderr } = await execa('bin/quorate', ['--version'], { cwd, env, reject: false });

  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/^quorate: needs Node 26 or newer, and the PATH has v24\.24\.0.*$/);
});
