import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { Type } from '../../src/api.ts';
import { withFormerResults } from '../../src/compatibility/modules.ts';
import { modules } from '../../src/modules/index.ts';
import { site } from '../support/cli.ts';
import { breaksOf, type Surface, surfaceOf } from './surface.ts';

const here = await site();
afterAll(() => here.remove());

const today = await surfaceOf({
  root: fileURLToPath(new URL('../..', import.meta.url)),
  modules: modules.map(withFormerResults),
  builders: Object.keys(Type),
  quorate: async (...words) => (await here.quorate(...words)).stdout,
});

describe('the public surface', () => {
  test.each(['e6a11f46'])('has all that %s had', async release => {
    const text = await readFile(new URL(`releases/${release}/surface.json`, import.meta.url), 'utf8');
    expect(breaksOf(JSON.parse(text), today)).toEqual([]);
  });
});

describe('a comparison of surfaces', () => {
  const release: Surface = { 'module m': ['a:integer', 'b=x', 'c:string'], 'module m requires': ['a'] };

  test('allows additions, wider types and fewer requirements', () => {
    const now = { 'module m': ['a:number', 'b:string', 'c:any', 'd:string'], 'module m requires': [], 'module n': [] };
    expect(breaksOf(release, now)).toEqual([]);
  });

  test('reports removals, other types and new requirements', () => {
    const now = { 'module m': ['a:string', 'b=y'], 'module m requires': ['a', 'b'] };
    expect(breaksOf(release, now)).toEqual([
      'module m: a:integer',
      'module m: b=x',
      'module m: c:string',
      'module m requires: b',
    ]);
    expect(breaksOf(release, {})).toEqual(['module m', 'module m requires']);
  });
});
