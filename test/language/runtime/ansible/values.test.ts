import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Failure } from '../../../../src/core/failure.ts';
import type { Value } from '../../../../src/core/value.ts';
import { compileCondition, compileText } from '../../../../src/language/templates/template.ts';
import { asJson, mustCompile, scopeOf } from '../../../support/expression.ts';

const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');
const variables: Readonly<Record<string, Value>> = JSON.parse(read('variables.json'));
const rows = read('values.txt')
  .split('\n')
  .filter(line => line !== '' && !line.startsWith('#'))
  .map(line => {
    const at = line.lastIndexOf('  =>  ');
    return { given: line.slice(0, at), wanted: line.slice(at + 6).split('  Ansible: ')[0] };
  });

test.each(rows)('$given evaluates to $wanted', ({ given, wanted }) => {
  const isCondition = given.startsWith('when ');
  const text: string = JSON.parse(isCondition ? given.slice(5) : given);
  const template = mustCompile(isCondition ? compileCondition : compileText, text);
  const render = () => template.render(scopeOf(variables));
  if (wanted === 'error') expect(render).toThrow(Failure);
  else expect(asJson(render())).toBe(wanted);
});
