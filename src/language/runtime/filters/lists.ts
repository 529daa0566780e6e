import { isList, isMap, type Value } from '../../../core/value.ts';
import {
  alternatives,
  anyList,
  anyMap,
  anything,
  booleanType,
  integerType,
  isOpen,
  itemsOf,
  listOf,
  numberType,
  stringType,
  type Type,
  union,
} from '../../types/types.ts';
import { type Call, itemsOf as partsOf } from '../call.ts';
import { MAX_LENGTH } from '../limits.ts';
import { ListWithGaps, listOfSlots, Missing, type Slot, UndefinedList } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { arithmetic, order } from '../operators.ts';
import { type FilterSpec, iterable, orNone, sameList } from '../signature.ts';
import { charactersOf, kindOf, pythonText } from '../text.ts';
import { attribute, attributeAt, caseSensitive, keyOf, keysOf } from './keys.ts';

const countable: Type = union(anyList, anyMap, stringType);

function sorted(call: Call): readonly Value[] {
  const key = keysOf(call);
  const keyed = call.items().map(item => ({ item, key: key(item) }));
  const sign = call.flag('reverse') ? -1 : 1;
  return keyed.sort((a, b) => sign * order(a.key, b.key)).map(({ item }) => item);
}

function extreme(call: Call, sign: 1 | -1): Value | Missing {
  const key = keyOf(call);
  let best: { item: Value; key: Value } | undefined;
  for (const item of call.items()) {
    const k = key(item);
    if (!best || sign * order(k, best.key) < 0) best = { item, key: k };
  }
  return best ? best.item : new Missing(() => new OperandError(`\`${call.name}\` of an empty list is undefined`));
}

/** Adds numbers, or concatenates lists if `start` is a list. */
function sum(call: Call): Value {
  const path = call.argument('attribute');
  return call
    .items()
    .reduce<Value>((total, item) => arithmetic('+', total, attributeAt(item, path)), call.argument('start'));
}

function flatten(items: readonly Value[], levels: number, skipNulls: boolean): readonly Value[] {
  return items.flatMap(item => {
    if (isList(item)) return levels === 0 ? [item] : flatten(item, levels - 1, skipNulls);
    // Ansible treats the strings "None" and "null" as null too.
    return skipNulls && (item === null || item === 'None' || item === 'null') ? [] : [item];
  });
}

function joined(call: Call): Value {
  const path = call.argument('attribute');
  const parts = call.items().map(item => pythonText(attributeAt(item, path)));
  return parts.join(call.textArgument('d'));
}

function end(call: Call, at: 0 | -1): Slot {
  const found = call.slots().at(at);
  if (found !== undefined) return found;
  return new Missing(() => new OperandError(`\`${call.name}\` of ${kindOf(call.input)} that is empty is undefined`));
}

function zipped(call: Call): Value {
  const others = call.rest().map(value => {
    const items = partsOf(value);
    if (!items) throw new OperandError(`\`zip\` wants lists, not ${kindOf(value)}`);
    return items;
  });
  const lists = [call.items(), ...others];
  const shortest = Math.min(...lists.map(list => list.length));
  return Array.from({ length: shortest }, (_, i) => lists.map(list => list[i] ?? null));
}

export const listFilters: readonly FilterSpec[] = [
  {
    name: 'length',
    aliases: ['count'],
    summary: 'The number of items in a list, entries in a map, or characters in a string.',
    examples: [{ expression: "['a', 'b'] | length", value: 2 }],
    input: countable,
    parameters: [],
    takesUnknownParts: true,
    returns: () => integerType,
    takesGaps: true,
    apply: call => {
      if (call.slot instanceof ListWithGaps) return call.slot.slots.length;
      const { input } = call;
      if (typeof input === 'string') return charactersOf(input).length;
      if (isList(input)) return input.length;
      if (isMap(input)) return Object.keys(input).length;
      throw new OperandError(`\`${call.name}\` wants a list, a map or a string, not ${kindOf(input)}`);
    },
  },
  {
    name: 'join',
    summary: 'The items joined into one string, with a separator between them.',
    examples: [
      { expression: "['a', 'b', 3] | join(',')", value: 'a,b,3' },
      { expression: "[{'n': 'x'}, {'n': 'y'}] | join('-', attribute='n')", value: 'x-y' },
    ],
    input: iterable,
    parameters: [{ name: 'd', type: stringType, default: '' }, attribute],
    returns: () => stringType,
    apply: joined,
  },
  {
    name: 'first',
    summary: 'The first item, or undefined if there is none.',
    examples: [{ expression: "['a', 'b'] | first", value: 'a' }],
    input: countable,
    parameters: [],
    takesUnknownParts: true,
    returns: itemsOf,
    takesGaps: true,
    apply: call => end(call, 0),
  },
  {
    name: 'last',
    summary: 'The last item, or undefined if there is none.',
    examples: [{ expression: "['a', 'b'] | last", value: 'b' }],
    input: countable,
    parameters: [],
    takesUnknownParts: true,
    returns: itemsOf,
    takesGaps: true,
    apply: call => end(call, -1),
  },
  {
    name: 'list',
    summary: 'The value as a list. A map gives its keys, and a string its characters.',
    examples: [{ expression: "{'a': 1, 'b': 2} | list", value: ['a', 'b'] }],
    input: countable,
    parameters: [],
    takesUnknownParts: true,
    returns: sameList,
    takesGaps: true,
    apply: call => {
      const list = listOfSlots(call.slots());
      return list instanceof ListWithGaps ? new UndefinedList(list.slots, list) : list;
    },
  },
  {
    name: 'reverse',
    summary: 'The list or string in reverse order.',
    examples: [{ expression: '[1, 2, 3] | reverse', value: [3, 2, 1] }],
    input: countable,
    parameters: [],
    takesUnknownParts: true,
    returns: input =>
      alternatives(input).some(t => t.kind === 'string') ? union(stringType, sameList(input)) : sameList(input),
    apply: call =>
      typeof call.input === 'string' ? charactersOf(call.input).toReversed().join('') : call.items().toReversed(),
  },
  {
    name: 'sort',
    summary:
      'The list in order, by an attribute if one is named, or by several (`lag,name`); without regard to case unless `case_sensitive` is true.',
    examples: [
      { expression: "['b', 'C', 'a'] | sort", value: ['a', 'b', 'C'] },
      { expression: "[{'n': 2}, {'n': 1}] | sort(attribute='n', reverse=true)", value: [{ n: 2 }, { n: 1 }] },
    ],
    input: iterable,
    parameters: [{ name: 'reverse', type: booleanType, default: false }, caseSensitive, attribute],
    returns: sameList,
    apply: sorted,
  },
  {
    name: 'min',
    summary: 'The smallest item, or undefined if there is none.',
    examples: [{ expression: '[3, 1, 2] | min', value: 1 }],
    input: iterable,
    parameters: [caseSensitive, attribute],
    returns: itemsOf,
    apply: call => extreme(call, 1),
  },
  {
    name: 'max',
    summary: 'The largest item, or undefined if there is none.',
    examples: [{ expression: "[{'lag': 3}, {'lag': 7}] | max(attribute='lag')", value: { lag: 7 } }],
    input: iterable,
    parameters: [caseSensitive, attribute],
    returns: itemsOf,
    apply: call => extreme(call, -1),
  },
  {
    name: 'sum',
    summary: 'The sum of the items, or of an attribute of each. With `start=[]`, it concatenates lists.',
    examples: [
      { expression: "[{'n': 1}, {'n': 2}] | sum(attribute='n')", value: 3 },
      { expression: '[[1], [2, 3]] | sum(start=[])', value: [1, 2, 3] },
    ],
    input: iterable,
    parameters: [attribute, { name: 'start', type: union(numberType, anyList), default: 0 }],
    returns: (_, argument) => (argument('start').kind === 'list' ? anyList : numberType),
    apply: sum,
  },
  {
    name: 'flatten',
    summary:
      'The list with its nested lists flattened, completely or to the given depth. Items that are none are dropped.',
    examples: [
      { expression: '[1, [2, [3]]] | flatten', value: [1, 2, 3] },
      { expression: '[1, [2, [3]]] | flatten(levels=1)', value: [1, 2, [3]] },
    ],
    input: anyList,
    parameters: [orNone('levels', integerType), { name: 'skip_nulls', type: booleanType, default: true }],
    takesUnknownParts: true,
    returns: input => {
      const items = itemsOf(input);
      return listOf(isOpen(items) || items.kind === 'list' || items.kind === 'union' ? anything : items);
    },
    apply: call => {
      const levels = call.optionalWhole('levels') ?? MAX_LENGTH;
      return flatten(call.items(), levels, call.flag('skip_nulls'));
    },
  },
  {
    name: 'zip',
    summary: 'Lists of the first items, the second items, and so on, as long as every list has one.',
    examples: [
      {
        expression: "['a', 'b'] | zip([1, 2])",
        value: [
          ['a', 1],
          ['b', 2],
        ],
      },
    ],
    input: iterable,
    parameters: [{ name: 'others', type: anyList, takes: 'rest' }],
    takesUnknownParts: true,
    returns: () => listOf(anyList),
    apply: zipped,
  },
];
