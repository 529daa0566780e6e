import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { filesToLint } from '../../src/lint-driver/files.ts';

const NOBODY = 65534;

/** Root can read any folder. */
async function withoutRoot(work) {
  if (process.geteuid() !== 0) return await work();
  process.seteuid(NOBODY);
  return await work().finally(() => process.seteuid(0));
}

test.each([
  ['gets a warning', () => false, ['the folder locked cannot be read, so playbooks in it are not checked']],
  ['gets none if it is excluded', path => path === 'locked', []],
])('in lint, an unreadable folder %s', async (_, excluded, expected) => {
  const cwd = await mkdtemp(join(tmpdir(), 'quorate-lint-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await chmod(cwd, 0o755);
  await writeFile(join(cwd, 'site.yml'), '');
  await mkdir(join(cwd, 'locked'), { mode: 0 });
  const { files, missing } = await withoutRoot(() => filesToLint({ cwd, env: process.env }, ['.'], excluded));
  await chmod(join(cwd, 'locked'), 0o700);
  expect([files, missing.map(({ message }) => message)]).toEqual([['site.yml'], expected]);
});
