// Tests the installer with a small program in place of quorate. It runs as a non-root user, so that nothing outside the
// test's folder changes.
import { chmod, chown, mkdir, mkdtemp, readdir, readFile, realpath, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { makeInstaller } from '../../scripts/release/installer.ts';
import { targets } from '../../scripts/release/release.ts';
import { SYSTEM_PATH } from '../support/system-path.ts';

const NOBODY = 65534;
const isRoot = process.getuid?.() === 0;
const { stdout: machine } = await execa('uname', ['-m']);
const target = targets.find(one => one.machine === machine);
if (!target) throw new Error(`there is no release for ${machine}`);

let folder: string;
let file: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-installer-'));
  await chmod(folder, 0o755);
  const release = { root: process.cwd(), out: folder, work: join(folder, 'work'), version: '1.2.3', epoch: '0' };
  const tree = join(release.work, target.arch, 'quorate');
  const program = '#!/bin/sh\necho "quorate $*"\n';
  const precompile = await readFile('src/entry/precompile.sh', 'utf8');
  const files = { 'bin/quorate': program, 'dist/precompile.sh': precompile, 'share/man/man1/quorate.1': '.TH' };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(tree, path)), { recursive: true });
    await writeFile(join(tree, path), text, { mode: 0o755 });
  }
  await makeInstaller(release, target, tree);
  file = join(folder, `quorate-1.2.3-linux-${target.arch}.run`);
});
afterAll(() => rm(folder, { recursive: true }));

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(folder, 'a home '));
  if (isRoot) await chown(home, NOBODY, NOBODY);
});

function start(words: readonly string[] = [], o: { from?: string; path?: string } = {}) {
  const argv = ['sh', o.from ?? file, ...words];
  const as = isRoot ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups', '--', ...argv] : argv;
  const [command = '', ...rest] = as;
  const env = { HOME: home, PATH: `${o.path ?? ''}${SYSTEM_PATH}` };
  return execa(command, rest, { cwd: folder, env, extendEnv: false, reject: false, all: true });
}

test('the installer installs quorate, and is idempotent', async () => {
  const program = join(home, '.local/share/quorate/1.2.3');
  const installed = [
    `installed: quorate 1.2.3 in ${program}, and ${home}/.local/bin/quorate`,
    'quorate self-check',
    `type next: export PATH=${home}/.local/bin:$PATH`,
  ].join('\n');
  expect(await start()).toMatchObject({ exitCode: 0, all: installed });
  expect(await realpath(join(home, '.local/bin/quorate'))).toBe(join(program, 'bin/quorate'));
  expect(await readFile(join(home, '.local/share/man/man1/quorate.1'), 'utf8')).toBe('.TH');
  expect(await start()).toMatchObject({ exitCode: 0, all: installed });
  expect(await readdir(dirname(program))).toEqual(['.lock', '1.2.3']);
});

test('with arguments, the installer runs quorate, also if several start at once', async () => {
  const numbers = Array.from({ length: 20 }, (_, n) => `${n}`);
  const runs = await Promise.all(numbers.map(n => start(['status', n])));
  expect(runs.map(({ all }) => all)).toEqual(numbers.map(n => `quorate status ${n}`));
  expect(await readdir(join(home, '.local/share/quorate'))).toEqual(['.lock', '1.2.3']);
  expect(await readdir(join(home, '.local'))).toEqual(['share']);
});

test('a truncated installer installs nothing', async () => {
  const cut = join(folder, 'cut.run');
  await writeFile(cut, await readFile(file));
  await truncate(cut, (await readFile(file)).length - 10);
  expect(await start([], { from: cut })).toMatchObject({
    exitCode: 1,
    all: `quorate: ${cut} is damaged or incomplete\n  → copy it again`,
  });
  expect(await readdir(home)).toEqual([]);
});

test('the installer refuses to run on another architecture, and names both', async () => {
  const bin = join(folder, 'bin');
  await mkdir(bin);
  await writeFile(join(bin, 'uname'), '#!/bin/sh\necho riscv64\n', { mode: 0o755 });
  const { exitCode, all } = await start([], { path: `${bin}:` });
  expect(exitCode).toBe(1);
  expect(all).toContain(`this file is for Linux on ${machine}, and this machine is riscv64`);
});
