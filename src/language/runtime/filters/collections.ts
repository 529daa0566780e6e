import {
  ExactNumber,
  entriesOf,
  isList,
  isMap,
  type Key,
  mapFrom,
  type Value,
  type ValueMap,
} from '../../../core/value.ts';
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
import { followPath } from '../access.ts';
import type { Call } from '../call.ts';
import { pairsOf } from '../functions.ts';
import { requireDefined } from '../missing.ts';
import { isFloat, keyOf } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { equal } from '../operators.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';
import { kindOf, pythonText } from '../text.ts';
import { compareVersions } from '../version.ts';
import { jsonQuery } from './json-query.ts';

/** Returns the Python name of a value's type. */
function pythonType(value: Value): string {
  if (value === null) return 'NoneType';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'number' || value instanceof ExactNumber) return isFloat(value) ? 'float' : 'int';
  if (typeof value === 'string') return 'str';
  return isList(value) ? 'list' : 'dict';
}

const matching = ['equality', 'starts_with', 'ends_with', 'regex'];
const matchParameter: ParameterSpec = { name: 'matching_parameter', type: oneOf(...matching), default: 'equality' };

/** Implements `keep_keys` and `remove_keys` recursively. */
function withKeys(value: Value, keeps: (key: string) => boolean, drops: boolean): Value {
  if (isList(value)) return value.map(item => withKeys(item, keeps, drops));
  if (!isMap(value)) return value;
  const entries = entriesOf(value).flatMap(([key, inner]): [Key, Value][] => {
    if (keeps(String(key)) !== drops) return [[key, drops ? withKeys(inner, keeps, drops) : inner]];
    const deeper = drops ? null : withKeys(inner, keeps, drops);
    return (isMap(deeper) || isList(deeper)) && Object.keys(deeper).length > 0 ? [[key, deeper]] : [];
  });
  return mapFrom(entries);
}

function keyMatcher(call: Call): (key: string) => boolean {
  const targets = call.listArgument('target').map(pythonText);
  const how = call.textArgument('matching_parameter');
  return key =>
    targets.some(target => {
      if (how === 'starts_with') return key.startsWith(target);
      if (how === 'ends_with') return key.endsWith(target);
      return how === 'regex'
        ? call.vocabulary.test('match', key, [target], new Map(), call.context) === true
        : key === target;
    });
}

const keyed = (name: string, drops: boolean, summary: string, value: Value): FilterSpec => ({
  name,
  summary,
  examples: [{ expression: `{'a': 1, 'b': 2} | ${name}(target=['a'])`, value }],
  input: union(anyList, anyMap),
  parameters: [{ name: 'target', type: anyList }, matchParameter],
  returns: () => anything,
  apply: call => withKeys(call.input, keyMatcher(call), drops),
});

function grouped(call: Call): ValueMap {
  const attribute = call.argument('attribute');
  const found = mapFrom(call.items().map(item => [keyOf(requireDefined(followPath(item, attribute))), item]));
  if (Object.keys(found).length < call.items().length)
    throw new OperandError('two items have the same value there', 'group them with `groupby`');
  return found;
}

function mergedBy(call: Call): Value {
  const [index = null, ...others] = [...call.rest()].toReversed();
  const lists = [call.items(), ...others.toReversed().map(list => (isList(list) ? list : []))];
  const merged = new Map<string, ValueMap>();
  for (const item of lists.flat()) {
    if (!isMap(item)) throw new OperandError(`\`lists_mergeby\` wants lists of maps, not of ${kindOf(item)}`);
    const key = pythonText(requireDefined(followPath(item, index)));
    merged.set(key, mapFrom([...entriesOf(merged.get(key) ?? {}), ...entriesOf(item)]));
  }
  return [...merged].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item);
}

/** The community.general and ansible.utils filters that cluster playbooks use, plus Ansible's `type_debug`. */
export const collectionFilters: readonly FilterSpec[] = [
  {
    name: 'json_query',
    summary: 'The result of a JMESPath query (jmespath.org) on the value, or none if nothing matches.',
    examples: [
      {
        expression:
          "{'members': [{'name': 'a', 'up': true}, {'name': 'b', 'up': false}]} | json_query('members[?up].name')",
        value: ['a'],
      },
    ],
    input: anything,
    parameters: [{ name: 'expr', type: stringType }],
    returns: () => anything,
    apply: call => jsonQuery(call.exactInput, call.textArgument('expr')),
  },
  {
    name: 'type_debug',
    summary: "The name of the value's type in Python: str, int, float, bool, list, dict or NoneType.",
    examples: [{ expression: '[1] | type_debug', value: 'list' }],
    input: anything,
    parameters: [],
    returns: () => stringType,
    apply: call => pythonType(call.exactInput),
  },
  {
    name: 'dict',
    summary: 'A map made from a list of key-value pairs.',
    examples: [{ expression: "[['a', 1]] | dict", value: { a: 1 } }],
    input: anyList,
    parameters: [],
    returns: () => anyMap,
    apply: call => mapFrom(pairsOf(call.items())),
  },
  {
    name: 'dict_kv',
    summary: 'A map of one key with the value.',
    examples: [{ expression: "1 | dict_kv('a')", value: { a: 1 } }],
    input: anything,
    parameters: [{ name: 'key', type: stringType }],
    returns: () => anyMap,
    apply: call => mapFrom([[keyOf(call.argument('key')), call.exactInput]]),
  },
  {
    name: 'version_sort',
    summary: 'The versions in order.',
    examples: [{ expression: "['2.10', '2.9'] | version_sort", value: ['2.9', '2.10'] }],
    input: anyList,
    parameters: [{ name: 'reverse', type: booleanType, default: false }],
    returns: input => listOf(itemsOf(input)),
    apply: call => {
      const sign = call.flag('reverse') ? -1 : 1;
      return call.items().toSorted((a, b) => sign * compareVersions(pythonText(a), pythonText(b)));
    },
  },
  {
    name: 'counter',
    summary: 'How often each item is in the list, as a map.',
    examples: [{ expression: "['a', 'b', 'a'] | counter", value: { a: 2, b: 1 } }],
    input: anyList,
    parameters: [],
    returns: () => anyMap,
    apply: call => {
      const alike = Map.groupBy(call.items(), item => pythonText(item));
      return mapFrom(alike.entries().map(([text, items]) => [keyOf(items[0] ?? text), items.length]));
    },
  },
  {
    name: 'groupby_as_dict',
    summary: 'A map of the items by the value of an attribute, which no two may share.',
    examples: [{ expression: "[{'n': 'a'}] | groupby_as_dict('n')", value: { a: { n: 'a' } } }],
    input: anyList,
    parameters: [{ name: 'attribute', type: stringType }],
    returns: () => anyMap,
    apply: grouped,
  },
  {
    name: 'lists_mergeby',
    summary: 'Several lists of maps merged into one, in which maps with the same value of a key are combined.',
    examples: [
      {
        expression: "[{'n': 'a', 'x': 1}] | lists_mergeby([{'n': 'a', 'y': 2}], 'n')",
        value: [{ n: 'a', x: 1, y: 2 }],
      },
    ],
    input: anyList,
    parameters: [{ name: 'lists', type: anything, takes: 'rest' }],
    returns: () => listOf(anyMap),
    apply: mergedBy,
  },
  keyed('keep_keys', false, 'The maps with only the given keys, at any depth.', { a: 1 }),
  keyed('remove_keys', true, 'The maps without the given keys, at any depth.', { b: 2 }),
  {
    name: 'get_path',
    summary: 'The value at a path such as `members[0].name`.',
    examples: [{ expression: "{'a': [{'b': 1}]} | get_path('a[0].b')", value: 1 }],
    input: anything,
    parameters: [{ name: 'path', type: stringType }],
    returns: () => anything,
    apply: call => {
      const parts = call.textArgument('path').split(/[.[\]'"]/);
      return followPath(call.input, parts.filter(part => part !== '').join('.'));
    },
  },
  {
    name: 'index_of',
    summary: 'The index of the item that passes a test, or a list of indexes if several do or `wantlist` is true.',
    examples: [{ expression: "['a', 'b'] | index_of('eq', 'b')", value: 1 }],
    input: anyList,
    parameters: [
      { name: 'test', type: stringType },
      { name: 'value', type: anything, default: null },
      { name: 'key', type: anything, default: null },
      { name: 'wantlist', type: booleanType, default: false },
    ],
    returns: () => union(integerType, listOf(integerType)),
    apply: call => {
      const [key, value] = [call.argument('key'), call.argument('value')];
      const found = call.items().flatMap((item, i) => {
        const subject = key === null ? item : followPath(item, key);
        const args = value === null ? [] : [value];
        return call.vocabulary.test(call.textArgument('test'), subject, args, new Map(), call.context) === true
          ? [i]
          : [];
      });
      return found.length === 1 && !call.flag('wantlist') ? (found[0] ?? null) : found;
    },
  },
  {
    name: 'fact_diff',
    summary: 'The difference between two values, or an empty string if they are equal.',
    examples: [{ expression: "{'a': 1} | fact_diff({'a': 1})", value: '' }],
    input: anything,
    parameters: [{ name: 'after', type: anything }],
    returns: () => stringType,
    apply: call => {
      const after = call.argument('after');
      if (equal(call.input, after) === true) return '';
      return `--- before\n+++ after\n-${pythonText(call.input)}\n+${pythonText(after)}\n`;
    },
  },
];
