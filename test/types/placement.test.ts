import { glob, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';

test('type assertions appear only in files that the type checker reads', async () => {
  const unchecked: string[] = [];
  for await (const file of glob('test/**/*.ts')) {
    if (/^test\/types\/([^/]+\.test-d|placement\.test)\.ts$/.test(file)) continue;
    if (/expectTypeOf|assertType|@ts-expect-error/.test(await readFile(file, 'utf8'))) unchecked.push(file);
  }
  expect(unchecked).toEqual([]);
});
