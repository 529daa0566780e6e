import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { committedFiles, readWritten } from '../scripts/generated-files.ts';
import { modulePages } from '../scripts/module-pages.ts';
import { modules } from '../src/modules/index.ts';

const committed = committedFiles(modules, await readWritten());

describe('generated files are fresh (npm run generate)', () => {
  test.each([...committed.keys()])('%s', async path => {
    expect(await readFile(path, 'utf8')).toBe(committed.get(path));
  });

  test('there is a schema for each module and for no other', async () => {
    const found = (await readdir('schemas/modules')).toSorted();
    expect(found).toEqual(modules.map(m => `${m.name}.schema.json`).toSorted());
  });
});

describe('the reference of modules', () => {
  test('describes each module on exactly one page', () => {
    const headings = [...modulePages(modules, '').values()].flatMap(page => page.match(/(?<=^## )\w+$/gm) ?? []);
    expect(headings.toSorted()).toEqual(modules.map(({ name }) => name));
  });

  test('is not written while a module has no subject', () => {
    const renamed = modules.map(module => (module.name === 'ping' ? { ...module, name: 'pong' } : module));
    expect(() => modulePages(renamed, '')).toThrow('add the module pong to a subject');
  });
});
