import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { Type } from '../../src/api.ts';
import { formerInputs } from '../../src/compatibility/former-names.ts';
import { withFormerResults } from '../../src/compatibility/modules.ts';
import { modules } from '../../src/modules/index.ts';
import { site } from '../support/cli.ts';
import { fixture, laterReleases, releases } from './releases.ts';
import { breaksOf, type Surface, surfaceOf } from './surface.ts';

const here = await site();
afterAll(() => here.remove());

const today = await surfaceOf({
  root: fileURLToPath(new URL('../..', import.meta.url)),
  modules: modules.map(withFormerResults),
  builders: Object.keys(Type),
  quorate: async (...words) => (await here.quorate(...words)).stdout,
});

/**
 * If the first two releases contradict each other, the second one counts. Each break is listed with the manual's words
 * for it.
 */
const contradictions: ReadonlyMap<string, string> = new Map([
  ['module command returns: delta:number', '`delta`'],
  ['module script returns: delta:number', '`delta`'],
  ['module shell returns: delta:number', '`delta`'],
  ['module fail: msg default "the playbook says so"', '`fail` without `msg`'],
  ['module stat: get_checksum default false', '`get_checksum: false`'],
  ['codes: consent-missing', '`consent-missing`'],
  ['codes: outside-link', '`outside-link`'],
  ['event rehearsing', '`rehearsing`'],
  ['event course', '`course`'],
  ['event consent', '`consent`'],
]);

/** These inputs are still accepted, but are not in the reference. */
const inputsWithoutEffect = formerInputs.flatMap(({ playbooks, names }) =>
  playbooks.flatMap(playbook => names.map(name => `playbook ${playbook}: ${name}`)),
);

describe('the public surface', () => {
  test.each([...releases, ...laterReleases])('still has everything that release %s had', release => {
    const known = release === '4802f82' ? [...contradictions.keys(), ...inputsWithoutEffect] : [];
    const breaks = breaksOf(JSON.parse(fixture(release, 'surface.json')), today);
    expect(breaks.toSorted()).toEqual(known.toSorted());
  });

  test('differs from that of the first release only where the manual says so', async () => {
    const manual = await readFile(new URL('../../docs/reference/older-releases.md', import.meta.url), 'utf8');
    expect([...contradictions.values()].filter(words => !manual.includes(words))).toEqual([]);
  });

  test.each(['preflight', 'restore-cluster', 'verify'])('includes the former inputs of %s', async playbook => {
    const inputs = ['-e', 'api_unit=kube-apiserver api_url=https://127.0.0.1:6443 api_ca=/ca.pem'];
    const { exitCode, stderr } = await here.quorate('run', playbook, '--syntax-check', ...inputs);
    expect({ exitCode, notes: stderr.match(/^note: .* has no effect/gm)?.length }).toEqual({ exitCode: 0, notes: 3 });
  });

  test('does not let other playbooks accept those former inputs', async () => {
    const { exitCode, stderr } = await here.quorate('run', 'snapshot', '--syntax-check', '-e', 'api_unit=x');
    expect({ exitCode, stderr }).toEqual({ exitCode: 3, stderr: expect.stringContaining('[unknown-input]') });
  });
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
