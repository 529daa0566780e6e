import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Io } from '../../src/io/io.ts';
import { sharingReader } from '../../src/project/local-file.ts';
import { site } from '../support/cli.ts';

async function folderWith(links: Readonly<Record<string, string>> = {}) {
  const project = await site({ 'files/a/one': '1', 'files/b/two': '2', 'other/three': '3' });
  onTestFinished(project.remove);
  for (const [path, target] of Object.entries(links)) await symlink(target, join(project.folder, path));
  const read = sharingReader({ cwd: project.folder, env: {} } as Io);
  return { write: project.write, read: (name: string) => read(name, ['.'], true) };
}

test('all hosts get the same copy of a file, until it changes', async () => {
  const { read, write } = await folderWith();
  const [first, second] = await Promise.all([read('files/a/one'), read('files/a/one')]);
  expect(second).toBe(first);
  expect(await read('files/a/one')).toBe(first);
  await write('files/a/one', '2');
  expect(String((await read('files/a/one')).bytes)).toBe('2');
});

test.each([
  ['the directory itself', { 'files/a/up': '..', 'files/b/up': '..' }],
  ['a directory above it', { 'files/a/up': '../..' }],
  ['each other', { 'files/a/to-b': '../b', 'files/b/to-a': '../a' }],
])('a directory with links to %s is refused', async (_, links) => {
  const { read } = await folderWith(links);
  await expect(read('files')).rejects.toThrow('is a link to a directory around it');
});

test('other links are followed, also if two lead to the same directory', async () => {
  const { read } = await folderWith({ 'files/a/more': '../../other', 'files/c': 'b', 'files/dangling': 'gone' });
  const { entries = [] } = await read('files');
  expect(entries.map(({ path }) => path).join(' ')).toBe('a a/more a/more/three a/one b b/two c c/two');
});
