import { memoize } from '../../../core/cache/memoize.ts';
import { entriesOf, isMap, mapFrom, type Value, type ValueMap } from '../../../core/value.ts';
import { anyList, anyMap, anything, booleanType, integerType, nullType, type Type, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { OperandError } from '../operand-error.ts';
import { equal, order } from '../operators.ts';
import { isDuration } from '../python/duration.ts';
import type { MethodSpec, ParameterSpec } from '../signature.ts';

/** Returns the list to mutate. The evaluator ensures that it is not shared. */
function listOf({ input }: Call): Value[] {
  if (Array.isArray(input)) return input;
  throw new OperandError('only a list can be changed so');
}

function setEntry(map: ValueMap, key: string, value: Value): void {
  Object.defineProperty(map, key, { value, enumerable: true, configurable: true, writable: true });
}

function putAll(map: ValueMap, others: Value): void {
  if (!isMap(others)) throw new OperandError('`update` wants a map');
  for (const [key, value] of Object.entries(others)) setEntry(map, key, value);
}

const item: ParameterSpec = { name: 'item', type: anything };

interface Change extends Omit<MethodSpec, 'examples' | 'returns'> {
  readonly example: string;
  readonly returns?: Type;
}

/** Methods that change a list or a map in place, as templates do with `{% set _ = names.append('a') %}`. */
const changes: readonly Change[] = [
  {
    name: 'append',
    summary: 'Adds an item to the end of the list.',
    example: '[1].append(2)',
    input: anyList,
    parameters: [item],
    apply: call => {
      listOf(call).push(call.argument('item'));
      return null;
    },
  },
  {
    name: 'extend',
    summary: 'Adds the items of another list to the end of the list.',
    example: '[1].extend([2])',
    input: anyList,
    parameters: [{ name: 'items', type: anyList }],
    apply: call => {
      for (const one of [...call.listArgument('items')]) listOf(call).push(one);
      return null;
    },
  },
  {
    name: 'insert',
    summary: 'Puts an item into the list, before the one at an index.',
    example: '[1].insert(0, 2)',
    input: anyList,
    parameters: [{ name: 'index', type: integerType }, item],
    apply: call => {
      listOf(call).splice(call.wholeArgument('index'), 0, call.argument('item'));
      return null;
    },
  },
  {
    name: 'remove',
    summary: 'Removes the first occurrence of an item from the list.',
    example: '[1].remove(1)',
    input: anyList,
    parameters: [item],
    apply: call => {
      const at = listOf(call).findIndex(one => equal(one, call.argument('item')) === true);
      if (at < 0) throw new OperandError('the list has no such item');
      listOf(call).splice(at, 1);
      return null;
    },
  },
  {
    name: 'sort',
    summary: 'Sorts the list.',
    example: '[2, 1].sort()',
    input: anyList,
    parameters: [{ name: 'reverse', type: booleanType, default: false, byNameOnly: true }],
    apply: call => {
      const sign = call.flag('reverse') ? -1 : 1;
      listOf(call).sort((a, b) => sign * order(a, b));
      return null;
    },
  },
  {
    name: 'reverse',
    summary: 'Reverses the list.',
    example: '[2, 1].reverse()',
    input: anyList,
    parameters: [],
    apply: call => {
      listOf(call).reverse();
      return null;
    },
  },
  {
    name: 'pop',
    summary:
      'Removes an item of the list, the last one unless an index is given, or a key of the map, and gives its value.',
    example: "{'a': none}.pop('a')",
    input: union(anyList, anyMap),
    parameters: [
      { name: 'key', type: anything, default: -1 },
      { name: 'default', type: anything, optional: true },
    ],
    returns: anything,
    apply: call => {
      const { input } = call;
      const key = call.argument('key');
      if (!isMap(input)) return listOf(call).splice(Number(key), 1)[0] ?? null;
      const value = Object.hasOwn(input, String(key)) ? input[String(key)] : call.given('default');
      if (value === undefined) throw new OperandError('the map has no such key');
      Reflect.deleteProperty(input, String(key));
      return value;
    },
  },
  {
    name: 'update',
    summary: 'Puts the entries of another map, and named values, into the map.',
    example: "{'a': 1}.update({'b': 2})",
    input: anyMap,
    parameters: [
      { name: 'map', type: anyMap, default: null },
      { name: 'entries', type: anything, takes: 'rest-named' },
    ],
    apply: call => {
      if (call.argument('map') !== null) putAll(call.map(), call.argument('map'));
      putAll(call.map(), Object.fromEntries(call.named()));
      return null;
    },
  },
  {
    name: 'setdefault',
    summary: 'The value of a key. If the key is missing, it is first set to the default.',
    example: "{'a': none}.setdefault('a', 1)",
    input: anyMap,
    parameters: [
      { name: 'key', type: anything },
      { name: 'default', type: anything, default: null },
    ],
    returns: anything,
    apply: call => {
      const key = call.textArgument('key');
      if (!Object.hasOwn(call.map(), key)) setEntry(call.map(), key, call.argument('default'));
      return call.map()[key] ?? null;
    },
  },
  {
    name: '__setitem__',
    summary: 'Sets the value of a key of the map.',
    example: "{'a': 1}.__setitem__('a', 2)",
    input: anyMap,
    parameters: [
      { name: 'key', type: anything },
      { name: 'value', type: anything },
    ],
    apply: call => {
      setEntry(call.map(), call.textArgument('key'), call.argument('value'));
      return null;
    },
  },
];

export const changingMethods: readonly MethodSpec[] = changes.map(({ example, returns = nullType, ...change }) => ({
  ...change,
  changes: true,
  examples: [{ expression: example, value: null }],
  returns: () => returns,
}));

/** Makes a deep copy. A lazily evaluated map such as `hostvars` stays lazy. */
export function privateCopy(value: Value): Value {
  if (Array.isArray(value)) return value.map(privateCopy);
  if (!isMap(value) || isDuration(value)) return value;
  const properties = Object.entries(Object.getOwnPropertyDescriptors(value));
  if (properties.some(([, { get, enumerable }]) => get || !enumerable)) return lazyCopy(value);
  return mapFrom(entriesOf(value).map(([key, inner]) => [key, privateCopy(inner)]));
}

function lazyCopy(map: ValueMap): ValueMap {
  const copyAt = memoize(key => {
    const value = map[key];
    return value === undefined ? undefined : privateCopy(value);
  });
  const copy = {};
  for (const [key, { enumerable = false }] of Object.entries(Object.getOwnPropertyDescriptors(map)))
    Object.defineProperty(copy, key, { get: () => copyAt(key), enumerable, configurable: true });
  return copy;
}
