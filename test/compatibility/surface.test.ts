import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { Type } from '../../src/api.ts';
import { modules } from '../../src/modules/index.ts';
import { site } from '../support/cli.ts';
import { outputBreaks, playbookBreaks, surfaceBreaks, unlisted, unused } from './breaks.ts';
import { fixture } from './fixtures.ts';
import { breaksOf, type Surface, surfaceOf } from './surface.ts';

const here = await site();
afterAll(() => here.remove());

const today = await surfaceOf({
  root: fileURLToPath(new URL('../..', import.meta.url)),
  modules,
  builders: Object.keys(Type),
  quorate: async (...words) => (await here.quorate(...words)).stdout,
});

test('the public surface lacks only the names of the last release that the list of breaks has', () => {
  const gone = breaksOf(JSON.parse(fixture('release/surface.json')), today);
  expect(unlisted(gone, surfaceBreaks)).toEqual([]);
  expect(unused(surfaceBreaks, gone)).toEqual([]);
});

test('the newest part of the changelog has a step for each break', async () => {
  const changelog = await readFile(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
  const newest = changelog.split('\n## ')[1].replaceAll(/\s+/g, ' ');
  const steps = [...surfaceBreaks, ...outputBreaks, ...playbookBreaks].map(([, step]) => step);
  expect(steps.filter(step => !newest.includes(step))).toEqual([]);
});

describe('a comparison of surfaces', () => {
  const release: Surface = { 'module m': ['a:integer', 'b=x', 'c:string'], 'module m requires': ['a'] };

  test('allows additions, wider types and fewer requirements', () => {
    const now = { 'module m': ['a:number', 'b:string', 'c:any', 'd:string'], 'module m requires': [], 'module n': [] };
    expect(breaksOf(release, now)).toEqual([]);
  });

  test('allows a result to list its words, but not a parameter', () => {
    const withField = (...field: string[]): Surface => ({ 'module m': field, 'module m returns': field });
    expect(breaksOf(withField('c:string'), withField('c=x', 'c=y'))).toEqual(['module m: c:string']);
    expect(breaksOf(withField('c:string'), withField('c=1'))).toContain('module m returns: c:string');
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
