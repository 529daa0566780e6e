import { entriesOf, isList, isMap, keysOfMap, type Value } from '../../../core/value.ts';
import { anything, booleanType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { cartesianProduct } from '../filters/itertools.ts';
import { randomFor } from '../filters/random.ts';
import { OperandError } from '../operand-error.ts';
import { option } from '../signature.ts';
import { kindOf } from '../text.ts';
import { flatTerms, type LookupSpec } from './lookup.ts';
import { sequence } from './sequence.ts';

function listsIn(call: Call): readonly (readonly Value[])[] {
  return call.rest().map(term => {
    if (isMap(term)) return keysOfMap(term);
    return isList(term) ? term : [term];
  });
}

function subelements(call: Call): readonly Value[] {
  const [items = null, path = null, flags = null] = call.rest();
  const skips = call.flag('skip_missing') || (isMap(flags) && flags.skip_missing === true);
  const pairs = listOf(call.vocabulary.filter('subelements', items, [path, skips], new Map(), call.context));
  return pairs.map(pair => {
    const [item = null, element = null] = isList(pair) ? pair : [];
    // As in Ansible, the iterated sublist is removed from the parent item.
    const others = Object.entries(item ?? {}).filter(([key]) => key !== path);
    return [Object.fromEntries(others), element];
  });
}

/** Builds an error with Ansible's wording. */
const refused = (name: string, why: string): OperandError =>
  new OperandError(`\`${name}\` ${why}`, undefined, `with_${name} ${why}`);

const listOf = (value: unknown): readonly Value[] => (Array.isArray(value) ? value : []);

/** Lookups that only rearrange their terms. */
export const listLookups: readonly LookupSpec[] = [
  {
    name: 'items',
    summary: 'The terms, with the items of lists in their place, one level deep.',
    example: "query('items', [1, 2], 3)  →  [1, 2, 3]",
    find: flatTerms,
  },
  {
    name: 'list',
    summary: 'The terms as they are.',
    example: "query('list', [1, 2], 3)  →  [[1, 2], 3]",
    find: call => call.rest(),
  },
  {
    name: 'flattened',
    summary: 'The terms, with the items of lists in their place at any depth.',
    example: "query('flattened', [1, [2]], 3)  →  [1, 2, 3]",
    find: call => listOf(call.vocabulary.filter('flatten', call.rest(), [], new Map(), call.context)),
  },
  {
    name: 'indexed_items',
    summary: 'Pairs of a number, from 0, and an item.',
    example: "query('indexed_items', ['a', 'b'])  →  [[0, 'a'], [1, 'b']]",
    find: call => flatTerms(call).map((item, i) => [i, item]),
  },
  {
    name: 'dict',
    summary: 'The entries of a map, each with `key` and `value`.',
    example: "query('dict', {'a': 1})  →  [{'key': 'a', 'value': 1}]",
    find: call =>
      flatTerms(call).flatMap(term => {
        if (!isMap(term)) throw new OperandError(`\`dict\` wants a map, not ${kindOf(term)}`);
        return entriesOf(term).map(([key, value]) => ({ key, value }));
      }),
  },
  {
    name: 'nested',
    aliases: ['cartesian'],
    summary: 'Each item of the first list with each of the others.',
    example: "query('nested', ['a', 'b'], [1, 2])  →  [['a', 1], ['a', 2], ['b', 1], ['b', 2]]",
    find: call => {
      if (call.rest().length === 0) throw refused('nested', 'requires at least one element in the nested list');
      return cartesianProduct(listsIn(call)).map(row => (isList(row) ? row.flat() : row));
    },
  },
  {
    name: 'together',
    summary: 'The first items of the lists, the second items, and so on; none if a list has ended.',
    example: "query('together', ['a', 'b'], [1, 2])  →  [['a', 1], ['b', 2]]",
    find: call => {
      const lists = listsIn(call);
      if (lists.length === 0) throw refused('together', 'requires at least one element in each list');
      const length = Math.max(0, ...lists.map(list => list.length));
      return Array.from({ length }, (_, i) => lists.map(list => list[i] ?? null));
    },
  },
  {
    name: 'subelements',
    summary: 'Pairs of each item and each element of a list in that item.',
    example: "query('subelements', users, 'keys')",
    options: [option('skip_missing', booleanType, false)],
    find: subelements,
  },
  {
    name: 'sequence',
    summary: 'Numbers as strings, from `start` to `end`, by `stride`, in a `format`.',
    example: "query('sequence', 'start=1 end=3 format=node%03d')  →  ['node001', 'node002', 'node003']",
    options: ['start', 'end', 'count', 'stride', 'format'].map(name => option(name, anything, null)),
    find: sequence,
  },
  {
    name: 'random_choice',
    summary: 'One of the terms at random; the same one when the run is resumed.',
    example: "lookup('random_choice', ['a', 'b'])",
    usesMachine: true,
    find: call => {
      const items = flatTerms(call);
      const at = items.length === 0 ? 0 : Number(randomFor(call, null).below(BigInt(items.length)));
      return items.slice(at, at + 1);
    },
  },
];
