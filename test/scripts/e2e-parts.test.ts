import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { patternsOf } from '../../scripts/e2e-parts.ts';

const IMPORTS_SAMPLING = /^import \{[^}]*\b(full|shareOf|sweepSize)\b[^}]*\} from '[./]+support\/full\.ts'/m;

test('`e2e:full` runs each sweep that leaves cases to it', () => {
  const sweeps = globSync('test/**/*.slow.test.ts').filter(path => IMPORTS_SAMPLING.test(readFileSync(path, 'utf8')));
  const listed = globSync([...patternsOf('memory')]);
  expect(sweeps).not.toEqual([]);
  expect(sweeps.filter(path => !listed.includes(path))).toEqual([]);
});
