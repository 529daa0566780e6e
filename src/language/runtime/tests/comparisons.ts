import { ExactNumber, type Value } from '../../../core/value.ts';
import type { CompareOperator } from '../../syntax/expressions/syntax.ts';
import { anyList, anything, mapOf, numberType, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { isNumber } from '../numbers.ts';
import { arithmetic, compare, equal } from '../operators.ts';
import type { ParameterSpec, TestSpec } from '../signature.ts';
import { truthy } from '../text.ts';

const other: ParameterSpec = { name: 'other', type: anything };

function comparison(
  names: readonly [string, ...string[]],
  operator: CompareOperator,
  example: string,
  no: string,
): TestSpec {
  const [name, ...aliases] = names;
  return {
    name,
    aliases,
    summary: `True if the value is \`${operator}\` the other one.`,
    examples: [
      { expression: example, value: true },
      { expression: no, value: false },
    ],
    input: anything,
    parameters: [other],
    takesUnknownParts: true,
    holds: call => compare(operator, call.input, call.argument('other')),
  };
}

/** True if the input leaves this remainder. Long integers stay exact. */
function leaves(call: Call, divisor: Value, remainder: number): boolean {
  const number = call.input instanceof ExactNumber ? call.input : call.number();
  return equal(arithmetic('%', number, divisor), remainder) === true;
}

function isSame(a: Value, b: Value): boolean {
  return isNumber(a) && isNumber(b) ? String(a) === String(b) : a === b;
}

function containsAll(container: readonly Value[], items: readonly Value[]): boolean {
  return items.every(item => container.some(candidate => equal(candidate, item) === true));
}

export const comparisonTests: readonly TestSpec[] = [
  comparison(['equalto', '==', 'eq'], '==', '1 is equalto 1', '1 is eq 2'),
  comparison(['ne', '!='], '!=', '1 is ne 2', '1 is ne 1'),
  comparison(['lt', '<', 'lessthan'], '<', '1 is lt 2', '2 is lt 2'),
  comparison(['le', '<='], '<=', '2 is le 2', '3 is le 2'),
  comparison(['gt', '>', 'greaterthan'], '>', '3 is gt 2', '2 is gt 2'),
  comparison(['ge', '>='], '>=', '2 is ge 2', '1 is ge 2'),
  comparison(['in'], 'in', "'a' is in ['a', 'b']", "'c' is in ['a', 'b']"),
  {
    name: 'sameas',
    summary: 'True if both are the same single value, of the same kind.',
    examples: [
      { expression: 'true is sameas true', value: true },
      { expression: '1 is sameas true', value: false },
    ],
    input: anything,
    parameters: [other],
    holds: call => isSame(call.exactInput, call.argument('other')),
  },
  {
    name: 'contains',
    summary: 'True if the list, map or string contains the other value.',
    examples: [{ expression: "['a', 'b'] is contains('a')", value: true }],
    input: union(anyList, mapOf(anything), stringType),
    parameters: [{ name: 'item', type: anything }],
    takesUnknownParts: true,
    holds: call => compare('in', call.argument('item'), call.input),
  },
  {
    name: 'subset',
    aliases: ['issubset'],
    summary: 'True if all items are in the other list.',
    examples: [{ expression: '[1, 2] is subset([2, 3, 1])', value: true }],
    input: anyList,
    parameters: [{ name: 'other', type: anyList }],
    holds: call => containsAll(call.listArgument('other'), call.items()),
  },
  {
    name: 'superset',
    aliases: ['issuperset'],
    summary: 'True if the list has all items of the other one.',
    examples: [{ expression: '[1, 2] is superset([3])', value: false }],
    input: anyList,
    parameters: [{ name: 'other', type: anyList }],
    holds: call => containsAll(call.items(), call.listArgument('other')),
  },
  {
    name: 'all',
    summary: 'True if every item of the list counts as true.',
    examples: [
      { expression: '[1, true] is all', value: true },
      { expression: '[1, 0] is all', value: false },
    ],
    input: anyList,
    parameters: [],
    holds: call => call.items().every(truthy),
  },
  {
    name: 'any',
    summary: 'True if an item of the list counts as true.',
    examples: [
      { expression: '[0, 1] is any', value: true },
      { expression: '[] is any', value: false },
    ],
    input: anyList,
    parameters: [],
    holds: call => call.items().some(truthy),
  },
  {
    name: 'even',
    summary: 'True for an even number.',
    examples: [{ expression: '4 is even', value: true }],
    input: numberType,
    parameters: [],
    holds: call => leaves(call, 2, 0),
  },
  {
    name: 'odd',
    summary: 'True for an odd number.',
    examples: [{ expression: '3 is odd', value: true }],
    input: numberType,
    parameters: [],
    holds: call => leaves(call, 2, 1),
  },
  {
    name: 'divisibleby',
    summary: 'True if the number can be divided by another one without a remainder.',
    examples: [{ expression: '6 is divisibleby 3', value: true }],
    input: numberType,
    parameters: [{ name: 'num', type: numberType }],
    holds: call => leaves(call, call.argument('num'), 0),
  },
];
