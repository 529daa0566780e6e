// The parts of `npm run release` that need no download. test/e2e/full/install/release.test.ts makes a whole one.
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { addNode, licenceOf } from '../../scripts/release/node.ts';
import { checkFolder, publish } from '../../scripts/release/publish.ts';
import { checksumList, sourceEpoch, type Target, targets } from '../../scripts/release/release.ts';
import { forEachTarget, step } from '../../scripts/release/step.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-release-parts-'));
});
afterEach(() => rm(folder, { recursive: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(join(folder, path, '..'), { recursive: true });
    await writeFile(join(folder, path), text);
  }
}
const read = (path: string): Promise<string> => readFile(join(folder, path), 'utf8');

test('a release replaces its own files, and leaves all others', async () => {
  await write({ 'made/quorate-1.2.3.tgz': 'new', 'out/notes.txt': 'mine', 'out/quorate-1.0.0.tgz': 'older' });
  const out = join(folder, 'out');
  await symlink('notes.txt', join(out, 'quorate-1.2.3.tgz'));
  await publish(join(folder, 'made'), out);
  expect((await readdir(out)).toSorted()).toEqual([
    'SHA256SUMS',
    'notes.txt',
    'quorate-1.0.0.tgz',
    'quorate-1.2.3.tgz',
  ]);
  expect(await read('out/notes.txt')).toBe('mine');
  expect((await execa('sha256sum', ['--check', 'SHA256SUMS'], { cwd: out })).stdout).toBe('quorate-1.2.3.tgz: OK');
  await expect(checkFolder(out)).resolves.toBeUndefined();
});

test('a release does not overwrite the checksums of unrelated files', async () => {
  await write({ SHA256SUMS: `${'0'.repeat(64)}  debian.iso\n` });
  await expect(checkFolder(folder)).rejects.toThrow('name another folder');
});

test('a release step whose tool is not installed is skipped with a one-line message', async () => {
  const said = vi.spyOn(console, 'error').mockReturnValue();
  const make = vi.fn(async () => {});
  await step('the package', ['tar', 'no-such-tool'], make);
  expect(make).not.toHaveBeenCalled();
  await step('the file', ['tar'], make);
  expect(make).toHaveBeenCalledOnce();
  expect(said.mock.calls.flat()).toEqual([
    'release: the package is left out, because no-such-tool is not installed',
    'release: the file',
  ]);
  said.mockRestore();
});

async function withoutArm({ arch }: Target): Promise<string> {
  if (arch === 'arm64') throw new Error('the mirror lacks it');
  return arch;
}

test('a release reports and omits a failing architecture that was not requested', async () => {
  using errors = vi.spyOn(console, 'error').mockReturnValue();
  const made = await forEachTarget(targets, ['x64'], withoutArm);
  expect([...made.values()]).toEqual(['x64']);
  expect(errors.mock.calls).toEqual([['release: arm64 is left out: the mirror lacks it']]);
});

test('the release fails if a required architecture fails', async () => {
  await expect(forEachTarget(targets, ['x64', 'arm64'], withoutArm)).rejects.toThrow('the mirror lacks it');
});

test('a release from a source archive gets the time of package.json', async () => {
  await write({ 'package.json': '{}' });
  await utimes(join(folder, 'package.json'), 0, 1_700_000_000);
  expect(await sourceEpoch(folder)).toBe('1700000000');
});

const releaseIn = (nodeArchives?: string) => ({
  root: folder,
  out: folder,
  work: folder,
  version: '1.2.3',
  epoch: '0',
  nodeArchives,
});
const [own, foreign] = targets.toSorted((a, b) => Number(b.arch === process.arch) - Number(a.arch === process.arch));

test('a release takes Node from the official archive only if the checksum matches', async () => {
  const name = `node-${process.version}-linux-${foreign.arch}`;
  await write({ [`${name}/bin/node`]: 'official', [`${name}/LICENSE`]: 'MIT' });
  const add = () => addNode(releaseIn(folder), foreign, join(folder, 'tree'));
  await expect(add()).rejects.toThrow(`download https://nodejs.org/dist/${process.version}/${name}.tar.gz`);
  await execa('tar', ['-czf', `${name}.tar.gz`, name], { cwd: folder });
  await write({ 'SHASUMS256.txt': `${'0'.repeat(64)}  ${name}.tar.gz\n` });
  await expect(add()).rejects.toThrow('does not have the checksum');
  await write({ 'SHASUMS256.txt': await checksumList(folder, [`${name}.tar.gz`]) });
  await add();
  expect([await read('tree/runtime/node'), await read('tree/runtime/LICENSE')]).toEqual(['official', 'MIT']);
});

test('without an archive, a release packs the Node that builds it, unless that cannot start there', async () => {
  await write({ 'installed/bin/node': 'running', 'installed/LICENSE': 'MIT' });
  const add = (target, hasSharedNode = false) =>
    addNode(releaseIn(), target, join(folder, 'tree'), {
      nodeBinary: join(folder, 'installed/bin/node'),
      hasSharedNode,
    });
  await expect(add(foreign)).rejects.toThrow('--node FOLDER');
  await expect(add(own, true)).rejects.toThrow(/shared libraries.*--node FOLDER/s);
  await add(own);
  expect([await read('tree/runtime/node'), await read('tree/runtime/LICENSE')]).toEqual(['running', 'MIT']);
});

test("the system's licence stands in for a missing one only with a note, in the file and on the screen", async () => {
  using errors = vi.spyOn(console, 'error').mockReturnValue();
  const licence = () => licenceOf(join(folder, 'installed/bin/node'), own, join(folder, 'system/LICENSE'));
  await expect(licence()).rejects.toThrow('--node FOLDER');

  await write({ 'system/LICENSE': 'MIT, for Node 20' });
  const [note, text] = (await licence()).split('\n\n');
  expect(note).toContain('may be of another version');
  expect(note).toContain(`https://github.com/nodejs/node/blob/${process.version}/LICENSE`);
  expect(text).toBe('MIT, for Node 20');
  expect(errors.mock.calls).toEqual([[expect.stringMatching(/has no licence.*--node FOLDER/s)]]);
});

test('the set-up refuses an older Node in one line, before it installs anything', async () => {
  await write({ 'old/node': '#!/bin/sh\necho v20.20.2\n' });
  await chmod(join(folder, 'old/node'), 0o755);
  const env = { PATH: `${folder}/old:${process.env.PATH}` };
  const { exitCode, all } = await execa('sh', [join(import.meta.dirname, '../../scripts/setup')], {
    cwd: folder,
    env,
    all: true,
    reject: false,
  });
  expect([exitCode, all]).toEqual([1, expect.stringMatching(/^setup: .*Node 26.*has v20.20.2.*$/)]);
});
