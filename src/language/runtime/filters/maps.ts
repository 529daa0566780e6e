import {
  entriesOf,
  isList,
  isMap,
  type Key,
  mapFrom,
  Unknown,
  type Value,
  type ValueMap,
} from '../../../core/value.ts';
import {
  anyMap,
  anything,
  booleanType,
  isOpen,
  keyTypeOf,
  listOf,
  nullType,
  oneOf,
  type Property,
  stringType,
  type Type,
  union,
  valueTypesOf,
} from '../../types/types.ts';
import { lookUp } from '../access.ts';
import type { Call } from '../call.ts';
import { keyOf } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { equal } from '../operators.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';
import { kindOf } from '../text.ts';

const keyName: ParameterSpec = { name: 'key_name', type: stringType, default: 'key' };
const valueName: ParameterSpec = { name: 'value_name', type: stringType, default: 'value' };
const listMerges = ['replace', 'keep', 'append', 'prepend', 'append_rp', 'prepend_rp'];

function combine(left: ValueMap, right: ValueMap, recursive: boolean, lists: string): ValueMap {
  const merged = (key: string, value: Value): Value => {
    const old = Object.hasOwn(left, key) ? (left[key] ?? null) : null;
    if (recursive && isMap(old) && isMap(value)) return combine(old, value, true, lists);
    return isList(old) && isList(value) ? combineLists(old, value, lists) : value;
  };
  const added = entriesOf(right).map(([key, value]) => [key, merged(String(key), value)] as const);
  return mapFrom([...entriesOf(left), ...added]);
}

function combineLists(old: readonly Value[], value: readonly Value[], how: string): readonly Value[] {
  const without = (items: readonly Value[], taken: readonly Value[]) =>
    items.filter(item => !taken.some(other => equal(item, other) === true));
  switch (how) {
    case 'keep':
      return old;
    case 'append':
      return [...old, ...value];
    case 'prepend':
      return [...value, ...old];
    case 'append_rp':
      return [...without(old, value), ...value];
    case 'prepend_rp':
      return [...value, ...without(old, value)];
    default:
      return value;
  }
}

function combined(call: Call): Value {
  const recursive = call.flag('recursive');
  const how = call.textArgument('list_merge');
  if (!listMerges.includes(how))
    throw new OperandError(`\`list_merge\` of \`combine\` is one of ${listMerges.join(', ')}`);
  // As in Ansible, null arguments are skipped.
  const maps = [call.input, ...call.rest()].flat().filter(map => map !== null);
  const [first = {}, ...others] = maps.map(map => {
    if (!isMap(map)) throw new OperandError(`\`combine\` wants maps, not ${kindOf(map)}`);
    return map;
  });
  if (others.length === 0) return mapFrom(entriesOf(first));
  return others.reduce((merged, map) => combine(merged, map, recursive, how), first);
}

function toMap(call: Call): Value {
  const key = call.textArgument('key_name');
  const value = call.textArgument('value_name');
  const entries = call.items().map((item): [Key, Value] => {
    if (item instanceof Unknown) return ['', item];
    const k = lookUp(item, key);
    const v = lookUp(item, value);
    if (k === undefined || v === undefined)
      throw new OperandError(`an item of \`items2dict\` has no \`${k === undefined ? key : value}\``);
    if (isList(k) || isMap(k)) throw new OperandError(`a key must be a string, not ${kindOf(k)}`);
    return [keyOf(k), v];
  });
  return mapFrom(entries);
}

/** The type of two merged maps. The right one takes precedence. */
function combinedType(left: Type, right: Type): Type {
  if (left.kind !== 'map' || right.kind !== 'map') return isOpen(left) ? left : isOpen(right) ? right : anyMap;
  const properties = new Map<string, Property>(left.properties);
  for (const [name, property] of right.properties) {
    const before = left.properties.get(name);
    const nested = property.type.kind === 'map' && before?.type.kind === 'map';
    const ownType = property.optional && before ? union(property.type, before.type) : property.type;
    const type = nested ? anyMap : ownType;
    properties.set(name, { type, optional: property.optional && (before?.optional ?? true) });
  }
  const rests = [left.rest, right.rest].filter(rest => rest !== undefined);
  return { kind: 'map', properties, rest: rests.length > 0 ? union(...rests) : undefined };
}

export const mapFilters: readonly FilterSpec[] = [
  {
    name: 'dict2items',
    summary: 'A list of the entries of a map, each with `key` and `value`.',
    examples: [{ expression: "{'a': 1} | dict2items", value: [{ key: 'a', value: 1 }] }],
    input: anyMap,
    parameters: [keyName, valueName],
    takesUnknownParts: true,
    returns: (input, argument) => {
      const values = input.kind === 'map' ? union(...valueTypesOf(input)) : anything;
      const named = (type: Type, usual: string) =>
        type.kind === 'string' && type.values?.length === 1 ? (type.values[0] ?? usual) : undefined;
      const key = named(argument('key_name'), 'key');
      const value = named(argument('value_name'), 'value');
      if (key === undefined || value === undefined) return listOf(anyMap);
      const properties = new Map<string, Property>([
        [key, { type: keyTypeOf(input), optional: false }],
        [value, { type: values, optional: false }],
      ]);
      return listOf({ kind: 'map', properties });
    },
    apply: call => {
      const key = call.textArgument('key_name');
      const value = call.textArgument('value_name');
      return entriesOf(call.map()).map(([k, v]) =>
        mapFrom([
          [key, k],
          [value, v],
        ]),
      );
    },
  },
  {
    name: 'items2dict',
    summary: 'The map of a list of entries, each with `key` and `value`.',
    examples: [{ expression: "[{'key': 'a', 'value': 1}] | items2dict", value: { a: 1 } }],
    input: listOf(anyMap),
    parameters: [keyName, valueName],
    returns: () => anyMap,
    apply: toMap,
  },
  {
    name: 'combine',
    summary:
      'Several maps merged into one, in which later values win. `recursive=true` merges nested maps too, and `list_merge` sets how lists are merged.',
    examples: [
      { expression: "{'a': 1, 'b': 1} | combine({'b': 2})", value: { a: 1, b: 2 } },
      { expression: "{'a': {'x': 1}} | combine({'a': {'y': 2}}, recursive=true)", value: { a: { x: 1, y: 2 } } },
    ],
    input: union(anyMap, listOf(anyMap), nullType),
    parameters: [
      { name: 'recursive', type: booleanType, default: false, byNameOnly: true },
      { name: 'list_merge', type: oneOf(...listMerges), default: 'replace', byNameOnly: true },
      { name: 'others', type: union(anyMap, listOf(anyMap), nullType), takes: 'rest' },
    ],
    takesUnknownParts: true,
    returns: (input, argument) => combinedType(input, argument('others')),
    apply: combined,
  },
];
