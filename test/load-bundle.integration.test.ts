import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { builtProgram } from './support/built-program.ts';

const built = dirname(builtProgram);
let root: string;
let compiled: string;
const keptFiles = () => (existsSync(compiled) ? readdirSync(compiled) : []);
const start = () =>
  execa(process.execPath, [join(root, 'dist/quorate.js'), 'lint', 'playbooks/compact.yml'], { cwd: root });

// A copy of the program that has never run.
beforeEach(() => {
  root = mkdtempSync('/tmp/quorate-test-bundle-');
  compiled = join(root, 'dist/compiled');
  mkdirSync(join(root, 'dist'));
  const scripts = readdirSync(built).filter(name => name.endsWith('.sh'));
  for (const name of ['quorate.js', 'lint-worker.js', 'bundle.cjs', ...scripts])
    copyFileSync(join(built, name), join(root, 'dist', name));
  for (const name of ['package.json', 'playbooks', 'schemas']) symlinkSync(join(built, '..', name), join(root, name));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

test('the loader caches compiled code, extends the cache a few times, and then only reads it', async () => {
  const seen = new Set<string>();
  for (let i = 0; i < 7; i += 1) {
    await start();
    const [name = ''] = keptFiles();
    seen.add(readFileSync(join(compiled, name)).subarray(0, 8).toString('hex'));
  }
  expect(keptFiles()).toHaveLength(1);
  expect(seen.size).toBe(5);
});

test.each([0, 4, 500_000])('the loader does not run cached code that is damaged at byte %d', async offset => {
  await start();
  const path = join(compiled, keptFiles()[0] ?? '');
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.fill(0xde, offset, offset + 4));
  expect((await start()).stdout).toMatch(/^1 file checked/);
  writeFileSync(path, bytes.subarray(0, offset));
  expect((await start()).stdout).toMatch(/^1 file checked/);
});

test('quorate starts even if it cannot cache compiled code', async () => {
  writeFileSync(compiled, 'not a folder');
  expect((await start()).stdout).toMatch(/^1 file checked/);
});

test("the installers' script caches compiled code for status and lint", async () => {
  mkdirSync(join(root, 'bin'));
  copyFileSync(join(built, '../bin/quorate'), join(root, 'bin/quorate'));
  symlinkSync(join(built, '../node_modules'), join(root, 'node_modules'));
  await execa('sh', [join(root, 'dist/precompile.sh')]);
  expect(keptFiles().map(name => name.replace(/-[0-9a-f]{12}-.*/, ''))).toEqual(
    expect.arrayContaining(['lint', 'status']),
  );
});

test('`plan` caches compiled code that `run` can use', async () => {
  await execa(process.execPath, [join(root, 'dist/quorate.js'), 'plan', '--help']);
  expect(keptFiles()).toEqual([expect.stringMatching(/^run-/)]);
});
