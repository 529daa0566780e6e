import { entriesOf, isList, isMap, keysOfMap, mapFrom, type Value } from '../../../core/value.ts';
import {
  anyList,
  anyMap,
  anything,
  integerType,
  keyTypeOf,
  listOf,
  stringType,
  union,
  valueTypesOf,
} from '../../types/types.ts';
import { lookUp } from '../access.ts';
import type { Call } from '../call.ts';
import { OperandError } from '../operand-error.ts';
import { equal } from '../operators.ts';
import type { MethodSpec } from '../signature.ts';
import { charactersOf } from '../text.ts';

/** Returns the index of a list item or substring, or -1. */
function indexOf(call: Call): number {
  const { input } = call;
  const wanted = call.argument('item');
  if (isList(input)) return input.findIndex(one => equal(one, wanted) === true);
  const at = call.text().indexOf(call.textArgument('item'));
  return at < 0 ? -1 : charactersOf(call.text().slice(0, at)).length;
}

function count(call: Call): Value {
  const { input } = call;
  if (isList(input)) return input.filter(one => equal(one, call.argument('item')) === true).length;
  const piece = call.textArgument('item');
  return piece === '' ? charactersOf(call.text()).length + 1 : call.text().split(piece).length - 1;
}

/** The non-mutating methods of lists and maps, including the ones that they share with strings. */
export const containerMethods: readonly MethodSpec[] = [
  {
    name: 'count',
    summary: 'The number of occurrences of an item in the list, or of a substring in the string, without overlaps.',
    examples: [
      { expression: "'a,b,c'.count(',')", value: 2 },
      { expression: '[1, 2, 1].count(1)', value: 2 },
    ],
    input: union(stringType, anyList),
    parameters: [{ name: 'item', type: anything }],
    returns: () => integerType,
    apply: count,
  },
  {
    name: 'index',
    summary:
      'The index of the first occurrence of an item or substring, counted from 0. It is an error if there is none.',
    examples: [
      { expression: "['a', 'b'].index('b')", value: 1 },
      { expression: "'node001'.index('0')", value: 4 },
    ],
    input: union(stringType, anyList),
    parameters: [{ name: 'item', type: anything }],
    returns: () => integerType,
    apply: call => {
      const at = indexOf(call);
      if (at < 0) throw new OperandError('there is no such item', 'ask with `in` first');
      return at;
    },
  },
  {
    name: 'copy',
    summary: 'A copy of the list or map, which can be changed independently.',
    examples: [{ expression: '[1].copy()', value: [1] }],
    input: union(anyList, anyMap),
    parameters: [],
    returns: input => input,
    apply: ({ input }) => (isMap(input) ? mapFrom(entriesOf(input)) : [input].flat()),
  },
  {
    name: 'items',
    summary: 'The entries of a map, each a list of a key and its value.',
    examples: [{ expression: "{'a': 1}.items()", value: [['a', 1]] }],
    input: anyMap,
    parameters: [],
    returns: () => listOf(anyList),
    apply: call => entriesOf(call.map()),
  },
  {
    name: 'keys',
    summary: 'The keys of a map.',
    examples: [{ expression: "{'a': 1}.keys()", value: ['a'] }],
    input: anyMap,
    parameters: [],
    returns: input => listOf(keyTypeOf(input)),
    apply: call => keysOfMap(call.map()),
  },
  {
    name: 'values',
    summary: 'The values of a map.',
    examples: [{ expression: "{'a': 1}.values()", value: [1] }],
    input: anyMap,
    parameters: [],
    returns: input => (input.kind === 'map' ? listOf(union(...valueTypesOf(input))) : anyList),
    apply: call => Object.values(call.map()),
  },
  {
    name: 'cycle',
    summary:
      'A method of `loop` in a template. Each iteration gets the next argument, and the first again after the last.',
    examples: [{ expression: "{'index0': 4}.cycle('odd', 'even', 'third')", value: 'even' }],
    input: { kind: 'map', properties: new Map([['index0', { type: integerType, optional: false }]]), rest: anything },
    parameters: [{ name: 'items', type: anything, takes: 'rest' }],
    returns: (_, argument) => argument('items'),
    apply: call => {
      const round = lookUp(call.input, 'index0');
      const items = call.rest();
      if (typeof round !== 'number' || items.length === 0)
        throw new OperandError('`cycle` is asked of a `loop`, about some items');
      return items[round % items.length] ?? null;
    },
  },
  {
    name: 'get',
    summary: 'The value of a key; none, or the second argument, if the map does not have it.',
    examples: [{ expression: "{'a': 1}.get('b', 0)", value: 0 }],
    input: anyMap,
    parameters: [
      { name: 'key', type: stringType },
      { name: 'default', type: anything, default: null },
    ],
    returns: () => anything,
    apply: call => {
      const map = call.map();
      const key = call.textArgument('key');
      return Object.hasOwn(map, key) ? (map[key] ?? null) : call.argument('default');
    },
  },
];
