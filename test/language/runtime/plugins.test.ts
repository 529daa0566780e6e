import { expect, test } from 'vitest';
import type { PluginCall } from '../../../src/core/template.ts';
import { Unknown } from '../../../src/core/value.ts';
import { compileExpression } from '../../../src/language/templates/template.ts';
import { locateIn, scopeOf } from '../../support/expression.ts';
import { machineWith } from '../../support/machine.ts';

const render = (text: string, machine = machineWith()) => {
  const { value } = compileExpression(text, locateIn(text));
  return value?.render({ ...scopeOf({ inventory_hostname: 'node001', u: new Unknown('6.2') }), machine });
};

test('a filter plugin receives its input, its arguments and some variables', () => {
  const calls: PluginCall[] = [];
  const machine = machineWith({ plugin: call => calls.push(call) });
  expect(render("'a' | shout(2, loud=true)", machine)).toBe(1);
  expect(calls).toMatchObject([
    {
      ...{ kind: 'filter', name: 'shout', positional: ['a', 2], named: new Map([['loud', true]]) },
      variables: { inventory_hostname: 'node001' },
    },
  ]);
});

test.each([
  ["['a'] | map('shout') | first", 'result of the filter shout'],
  ["'a' is loud", true],
  ["lookup('greeting', 'a', word='hi')", 'result of the lookup greeting'],
  ["query('greeting', 'a')", ['result of the lookup greeting']],
])('%s is evaluated through a plugin', (text, value) => expect(render(text)).toEqual(value));

test.each([
  ["lookup('settings', wantlist=true)", { a: 1, b: 2 }],
  ["query('settings').b", 2],
  ["lookup('settings')", 'a,b'],
])('a lookup can return a map: %s', (text, value) => {
  expect(render(text, machineWith({ plugin: () => ({ a: 1, b: 2 }) }))).toEqual(value);
});

test('an unknown value reaches no plugin', () => {
  expect(render('u | shout')).toBeInstanceOf(Unknown);
});
