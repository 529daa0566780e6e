import { entriesOf, isList, isMap, type Key, mapFrom, type Value, type ValueMap } from '../../../core/value.ts';
import {
  anyList,
  anyMap,
  anything,
  booleanType,
  integerType,
  itemsOf,
  listOf,
  oneOf,
  stringType,
  union,
} from '../../types/types.ts';
import { followPath, lookUp, whyMissing } from '../access.ts';
import { type Call, itemsOf as partsOf } from '../call.ts';
import { listTooLong, MAX_LENGTH } from '../limits.ts';
import { Missing, requireDefined } from '../missing.ts';
import { keyOf as mapKeyOf, plainFloat } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { equal, order } from '../operators.ts';
import { type FilterSpec, iterable, orNone, type ParameterSpec } from '../signature.ts';
import { kindOf, pythonText } from '../text.ts';
import { caseFolding, caseSensitive } from './keys.ts';

/** The maximum number of results of `combinations` and `permutations`. */
const MAX_CHOICES = 100_000;

const fill: ParameterSpec = { name: 'fill_with', type: anything, default: null };
const path: ParameterSpec = { name: 'attribute', type: union(stringType, integerType) };

/** Groups items by an attribute, sorted by its value. Each group is a pair of the value and its items. */
function grouped(call: Call): Value {
  const at = call.argument('attribute');
  const fallback = call.argument('default');
  const fold = caseFolding(call);
  const groups: { key: Value; value: Value; items: Value[] }[] = [];
  const keyed = call.items().map(item => {
    const found = followPath(item, at);
    const value = found instanceof Missing && fallback !== null ? fallback : requireDefined(found);
    return { item, value, key: fold(value) };
  });
  for (const { item, value, key } of keyed.sort((a, b) => order(a.key, b.key))) {
    const last = groups.at(-1);
    if (last && equal(last.key, key) === true) last.items.push(item);
    else groups.push({ key, value, items: [item] });
  }
  return groups.map(({ value, items }) => [value, items]);
}

function batches(call: Call): Value {
  const size = call.wholeArgument('linecount');
  if (size < 1) throw new OperandError('`linecount` is a whole number from 1 on');
  const items = call.items();
  const filling = call.argument('fill_with');
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => {
    const batch = items.slice(i * size, (i + 1) * size);
    const lacking = filling === null ? 0 : size - batch.length;
    if (lacking > MAX_LENGTH) throw listTooLong();
    return [...batch, ...Array.from({ length: lacking }, () => filling)];
  });
}

/** Splits a list into `slices` nearly equal lists. The first ones get any extra items. */
function slices(call: Call): Value {
  const count = call.wholeArgument('slices');
  if (count < 1 || count > MAX_LENGTH) throw new OperandError('`slices` is a whole number from 1 on');
  const items = call.items();
  const filling = call.argument('fill_with');
  const size = Math.floor(items.length / count);
  const longer = items.length % count;
  return Array.from({ length: count }, (_, i) => {
    const from = i * size + Math.min(i, longer);
    const slice = items.slice(from, from + size + (i < longer ? 1 : 0));
    return filling !== null && i >= longer ? [...slice, filling] : slice;
  });
}

function sortedEntries(call: Call): Value {
  const by = call.textArgument('by');
  if (by !== 'key' && by !== 'value') throw new OperandError('`by` is key or value');
  const fold = caseFolding(call);
  const sign = call.flag('reverse') ? -1 : 1;
  const keyOf = ([key, value]: readonly [Key, Value]): Value => fold(by === 'key' ? key : value);
  return entriesOf(call.map()).sort((a, b) => sign * order(keyOf(a), keyOf(b)));
}

function longestZip(call: Call): Value {
  const filling = call.argument('fillvalue');
  const lists = listsOf(call);
  const length = Math.max(...lists.map(list => list.length));
  return Array.from({ length }, (_, i) => lists.map(list => list[i] ?? (i < list.length ? null : filling)));
}

function listsOf(call: Call): readonly (readonly Value[])[] {
  return [call.items(), ...call.rest()].map(other => {
    const items = partsOf(other);
    if (items) return items;
    throw new OperandError(`\`${call.name}\` wants lists, not ${kindOf(other)}`);
  });
}

/** Returns the Cartesian product of the lists, with the last one varying fastest. */
function product(call: Call): Value {
  const lists = listsOf(call);
  if (lists.reduce((sum, list) => sum * list.length, 1) > MAX_LENGTH) throw listTooLong();
  return cartesianProduct(lists);
}

function chosen(items: readonly Value[], size: number, ordered: boolean): readonly (readonly Value[])[] {
  if (size < 0) throw new OperandError('the number of items cannot be negative');
  let count = 1;
  for (let i = 0; i < size; i += 1) count *= ordered ? items.length - i : (items.length - i) / (i + 1);
  if (count > MAX_CHOICES) throw listTooLong(MAX_CHOICES);
  if (size > items.length) return [];
  const indices = (taken: readonly number[]): readonly (readonly number[])[] => {
    if (taken.length === size) return [taken];
    const from = ordered ? 0 : (taken.at(-1) ?? -1) + 1;
    const next = items.keys().filter(i => i >= from && !taken.includes(i));
    return [...next].flatMap(i => indices([...taken, i]));
  };
  return indices([]).map(some => some.map(i => items[i] ?? null));
}

/** Pairs each item with every element of one of its sublists. */
function subelements(call: Call): Value {
  const at = call.argument('subelements');
  const keys = isList(at) ? at.join('.') : at;
  const items = isMap(call.input) ? Object.values(call.input) : call.items();
  return items.flatMap(item => {
    const found = followPath(item, keys);
    if (found instanceof Missing && call.flag('skip_missing')) return [];
    const list = requireDefined(found);
    if (!isList(list)) throw new OperandError(`\`subelements\` wants a list there, not ${kindOf(list)}`);
    return list.map(inner => [item, inner]);
  });
}

function rekeyed(call: Call): Value {
  const key = call.textArgument('key');
  const kept = call.textArgument('duplicates') === 'overwrite';
  const items = isMap(call.input) ? Object.values(call.input) : call.items();
  const found = new Map<string, readonly [Key, ValueMap]>();
  for (const item of items) {
    const value = isMap(item) ? lookUp(item, key) : undefined;
    if (!isMap(item) || value === undefined || isMap(value)) throw new OperandError(`an item has no \`${key}\``);
    const name = pythonText(value);
    if (found.has(name) && !kept)
      throw new OperandError(`two items have the same \`${key}\``, "duplicates='overwrite' takes the last");
    found.set(name, [mapKeyOf(value), item]);
  }
  return mapFrom(found.values());
}

export const itertoolsFilters: readonly FilterSpec[] = [
  {
    name: 'groupby',
    summary: 'The items grouped by an attribute, as a sorted list of pairs of the attribute value and its items.',
    examples: [
      {
        expression:
          "[{'r': 'voter', 'n': 1}, {'r': 'learner', 'n': 2}, {'r': 'voter', 'n': 3}] | groupby('r') | map('first')",
        value: ['learner', 'voter'],
      },
      {
        expression: "[{'r': 'a'}, {}] | groupby('r', default='b')",
        value: [
          ['a', [{ r: 'a' }]],
          ['b', [{}]],
        ],
      },
    ],
    input: iterable,
    parameters: [path, { name: 'default', type: anything, default: null }, caseSensitive],
    returns: () => listOf(anyList),
    apply: grouped,
  },
  {
    name: 'batch',
    summary: 'The list split into lists of the given length. The last one is padded if `fill_with` is given.',
    examples: [
      { expression: '[1, 2, 3] | batch(2)', value: [[1, 2], [3]] },
      {
        expression: '[1, 2, 3] | batch(2, 0)',
        value: [
          [1, 2],
          [3, 0],
        ],
      },
    ],
    input: iterable,
    parameters: [{ name: 'linecount', type: integerType }, fill],
    takesUnknownParts: true,
    returns: input => listOf(listOf(itemsOf(input))),
    apply: batches,
  },
  {
    name: 'slice',
    summary: 'The list split into the given number of lists of about the same length.',
    examples: [{ expression: '[1, 2, 3] | slice(2)', value: [[1, 2], [3]] }],
    input: iterable,
    parameters: [{ name: 'slices', type: integerType }, fill],
    takesUnknownParts: true,
    returns: input => listOf(listOf(itemsOf(input))),
    apply: slices,
  },
  {
    name: 'dictsort',
    summary: 'The entries of a map in order, by key or by value, each a list of both.',
    examples: [
      {
        expression: "{'b': 1, 'a': 2} | dictsort",
        value: [
          ['a', 2],
          ['b', 1],
        ],
      },
      {
        expression: "{'b': 1, 'a': 2} | dictsort(by='value')",
        value: [
          ['b', 1],
          ['a', 2],
        ],
      },
    ],
    input: anyMap,
    parameters: [
      caseSensitive,
      { name: 'by', type: oneOf('key', 'value'), default: 'key' },
      { name: 'reverse', type: booleanType, default: false },
    ],
    returns: () => listOf(anyList),
    apply: sortedEntries,
  },
  {
    name: 'items',
    summary: 'The entries of a map, each a list of key and value.',
    examples: [{ expression: "{'a': 1} | items", value: [['a', 1]] }],
    input: anyMap,
    parameters: [],
    takesUnknownParts: true,
    returns: () => listOf(anyList),
    apply: call => entriesOf(call.map()),
  },
  {
    name: 'zip_longest',
    summary:
      'Lists of the first items, the second items, and so on, until no list has one; `fillvalue` replaces missing items.',
    examples: [
      {
        expression: "[1, 2] | zip_longest(['a'], fillvalue='-')",
        value: [
          [1, 'a'],
          [2, '-'],
        ],
      },
    ],
    input: iterable,
    parameters: [
      { name: 'others', type: anyList, takes: 'rest' },
      { name: 'fillvalue', type: anything, default: null, byNameOnly: true },
    ],
    takesUnknownParts: true,
    returns: () => listOf(anyList),
    apply: longestZip,
  },
  {
    name: 'product',
    summary: 'The Cartesian product of the lists.',
    examples: [{ expression: "['a', 'b'] | product([1, 2]) | map('join')", value: ['a1', 'a2', 'b1', 'b2'] }],
    input: iterable,
    parameters: [{ name: 'others', type: anyList, takes: 'rest' }],
    takesUnknownParts: true,
    returns: () => listOf(anyList),
    apply: product,
  },
  {
    name: 'combinations',
    summary: 'All combinations of the given number of items.',
    examples: [
      {
        expression: '[1, 2, 3] | combinations(2)',
        value: [
          [1, 2],
          [1, 3],
          [2, 3],
        ],
      },
    ],
    input: iterable,
    parameters: [{ name: 'set_size', type: integerType }],
    takesUnknownParts: true,
    returns: input => listOf(listOf(itemsOf(input))),
    apply: call => chosen(call.items(), call.wholeArgument('set_size'), false),
  },
  {
    name: 'permutations',
    summary: 'All permutations of the given number of items, by default of all items.',
    examples: [
      {
        expression: '[1, 2] | permutations',
        value: [
          [1, 2],
          [2, 1],
        ],
      },
    ],
    input: iterable,
    parameters: [orNone('set_size', integerType)],
    takesUnknownParts: true,
    returns: input => listOf(listOf(itemsOf(input))),
    apply: call => {
      const items = call.items();
      return chosen(items, call.optionalWhole('set_size') ?? items.length, true);
    },
  },
  {
    name: 'subelements',
    summary:
      'Pairs of each item and each item of a list in it; `skip_missing` leaves out those that have no such list.',
    examples: [
      {
        expression: "[{'n': 'a', 'urls': [1, 2]}] | subelements('urls') | map('last')",
        value: [1, 2],
      },
      { expression: "[{'n': 'a'}] | subelements('urls', skip_missing=true)", value: [] },
    ],
    input: iterable,
    parameters: [
      { name: 'subelements', type: union(stringType, listOf(stringType)) },
      { name: 'skip_missing', type: booleanType, default: false },
    ],
    returns: () => listOf(anyList),
    apply: subelements,
  },
  {
    name: 'rekey_on_member',
    summary: 'A map of the items, keyed by a string field of each.',
    examples: [{ expression: "[{'n': 'a', 'v': 1}] | rekey_on_member('n')", value: { a: { n: 'a', v: 1 } } }],
    input: union(listOf(anyMap), anyMap),
    parameters: [
      { name: 'key', type: stringType },
      { name: 'duplicates', type: oneOf('error', 'overwrite'), default: 'error' },
    ],
    returns: () => anyMap,
    apply: rekeyed,
  },
  {
    name: 'extract',
    summary: 'The item of a map or list whose key or index is the input. Further keys select nested items.',
    examples: [
      { expression: "['b', 'a'] | map('extract', {'a': 1, 'b': 2})", value: [2, 1] },
      { expression: "'a' | extract({'a': {'x': [7]}}, ['x', 0])", value: 7 },
    ],
    input: union(stringType, integerType),
    parameters: [
      { name: 'container', type: iterable },
      { name: 'morekeys', type: anything, default: null },
    ],
    lazy: true,
    takesUndefined: true,
    takesUnknownParts: true,
    returns: () => anything,
    apply: call => {
      const more = call.argument('morekeys');
      const listed = isList(more) ? more : [more];
      const keys = more === null ? [] : listed;
      let at = call.argumentSlot('container');
      for (const key of [call.exactInput, ...keys]) {
        if (at instanceof Missing) return at;
        const holder = at;
        at = lookUp(holder, isMap(holder) ? key : plainFloat(key)) ?? new Missing(() => whyMissing(holder, key));
      }
      return at;
    },
  },
];

export function cartesianProduct(lists: readonly (readonly Value[])[]): readonly Value[] {
  return lists.reduce<readonly (readonly Value[])[]>(
    (rows, list) => rows.flatMap(row => list.map(item => [...row, item])),
    [[]],
  );
}
