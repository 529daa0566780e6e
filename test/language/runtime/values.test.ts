import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { Value } from '../../../src/core/value.ts';
import { compileExpression } from '../../../src/language/templates/template.ts';
import { asJson, mustCompile, scopeOf } from '../../support/expression.ts';

const variables: Readonly<Record<string, Value>> = {
  a: 1,
  s: 'abc',
  lines: 'a\nb',
  l: [1, 2, 3],
  m: { x: { y: 'z' }, items2: 1 },
  t: true,
  f: false,
  n: null,
  fl: 2.5,
  nodes: ['node001', 'node002', 'Node003'],
  ds: [
    { n: 'b', v: 2 },
    { n: 'a', v: 1 },
  ],
};

function rowsOf(file: string): readonly { expression: string; wanted: string }[] {
  const text = readFileSync(join(import.meta.dirname, 'cases', file), 'utf8');
  return text
    .split('\n')
    .filter(line => line !== '' && !line.startsWith('#'))
    .map(line => {
      const at = line.lastIndexOf('  =>  ');
      return { expression: line.slice(0, at), wanted: line.slice(at + 6) };
    });
}

function outcomeOf(expression: string): string {
  try {
    return asJson(mustCompile(compileExpression, expression).render(scopeOf(variables)));
  } catch (error) {
    if (error instanceof Failure) return `! ${error.message}`;
    throw error;
  }
}

describe.each(['values.txt', 'ansible.txt', 'deviations.txt'])('%s', file => {
  test.each(rowsOf(file))('$expression has the expected value', ({ expression, wanted }) => {
    expect(outcomeOf(expression)).toBe(wanted);
  });
});

test('the table of expressions has more than 400 rows', () => {
  expect(rowsOf('values.txt').length).toBeGreaterThan(400);
});
