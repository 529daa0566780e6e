import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { risks } from '../../src/core/risk-names.ts';

const NAME_OF_REFUSAL = /\bname: '([a-z-]+)',\s+reason\b/g;
const ADVICE = /--allow ([a-z]+(?:[-,][a-z]+)+)/g;

test('every risk that a guard refuses or a message names has a row in the table', () => {
  const files = globSync(['src/{etcd,runner,diagnosis,modules,platforms}/**/*.ts', 'playbooks/**/*.yml']);
  const named = files.flatMap(file => {
    const text = readFileSync(file, 'utf8');
    return [...text.matchAll(NAME_OF_REFUSAL), ...text.matchAll(ADVICE)].flatMap(([, names = '']) => names.split(','));
  });
  expect(named).toContain('only-copy');
  expect(named.filter(name => !Object.hasOwn(risks, name))).toEqual([]);
});
