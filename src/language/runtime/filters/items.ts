import { Unknown, type Value } from '../../../core/value.ts';
import { anyList, anything, integerType, nullType, stringType, union } from '../../types/types.ts';
import { followPath } from '../access.ts';
import type { Call } from '../call.ts';
import { listOfSlots, Missing, requireDefined, type Slot } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { truthOf } from '../operators.ts';
import { type FilterSpec, iterable, orNone, type ParameterSpec, sameList } from '../signature.ts';

const rest: ParameterSpec = { name: 'arguments', type: anything, takes: 'rest-named' };
const testName: ParameterSpec = orNone('test', stringType);

const attributeOf = (item: Slot, path: Value): Slot => (item instanceof Missing ? item : followPath(item, path));

function mapped(call: Call): Slot {
  const path = call.argument('attribute');
  const fallback = call.argument('default');
  const filter = call.optionalText('filter');
  if ((path === null) === (filter === undefined)) {
    throw new OperandError(
      '`map` wants the name of a filter or `attribute=`',
      "| map('upper') or | map(attribute='name')",
    );
  }
  // If `map` applies a filter, the `default=` argument is passed on to that filter.
  const named = fallback === null ? call.named() : new Map([...call.named(), ['default', fallback] as const]);
  const args = call.rest();
  const results = call.slots().map(item => {
    if (filter !== undefined) return call.vocabulary.filter(filter, item, args, named, call.context);
    const found = attributeOf(item, path);
    return found instanceof Missing && fallback !== null ? fallback : found;
  });
  return listOfSlots(results);
}

function holds(call: Call, subject: Slot): boolean | Unknown {
  const test = call.optionalText('test');
  if (test !== undefined) return call.vocabulary.test(test, subject, call.rest(), call.named(), call.context);
  return truthOf(requireDefined(subject));
}

/** Keeps the items whose test result equals `wanted`. If any result is unknown, so is the list. */
function picked(call: Call, wanted: boolean, subjectOf: (item: Slot) => Slot): Slot {
  const kept: Slot[] = [];
  for (const item of call.slots()) {
    const result = holds(call, subjectOf(item));
    if (result instanceof Unknown) return result;
    if (result === wanted) kept.push(item);
  }
  return listOfSlots(kept);
}

function byAttribute(call: Call, wanted: boolean): Slot {
  const path = call.argument('attribute');
  return picked(call, wanted, item => attributeOf(item, path));
}

/** The four filters that keep some of the items differ only in their test. */
const selecting = { input: iterable, takesUnknownParts: true, takesGaps: true, returns: sameList };

export const itemFilters: readonly FilterSpec[] = [
  {
    name: 'map',
    summary:
      'The list with a filter applied to each item, or of one attribute of each; `default=` stands in for a missing one.',
    examples: [
      { expression: "['a', 'b'] | map('upper')", value: ['A', 'B'] },
      { expression: "[{'name': 'x'}] | map(attribute='name')", value: ['x'] },
      { expression: "[{'n': 1}, {}] | map(attribute='n', default=0)", value: [1, 0] },
    ],
    input: iterable,
    parameters: [
      orNone('filter', stringType),
      { name: 'attribute', type: union(stringType, integerType, nullType), default: null, byNameOnly: true },
      { name: 'default', type: anything, default: null, byNameOnly: true },
      rest,
    ],
    takesUnknownParts: true,
    takesGaps: true,
    returns: () => anyList,
    apply: mapped,
  },
  {
    ...selecting,
    name: 'select',
    summary: 'The items that pass a test; without one, those that are true.',
    examples: [
      { expression: "[1, 2, 3, 4] | select('even')", value: [2, 4] },
      { expression: "['node001', 'head'] | select('match', 'node')", value: ['node001'] },
    ],
    parameters: [testName, rest],
    apply: call => picked(call, true, item => item),
  },
  {
    ...selecting,
    name: 'reject',
    summary: 'The items that do not pass a test; without one, those that are not true.',
    examples: [{ expression: "['', 'a'] | reject('equalto', '')", value: ['a'] }],
    parameters: [testName, rest],
    apply: call => picked(call, false, item => item),
  },
  {
    ...selecting,
    name: 'selectattr',
    summary: 'The items of which an attribute passes a test; without one, is true.',
    examples: [
      {
        expression: "[{'n': 'a', 'up': true}, {'n': 'b', 'up': false}] | selectattr('up') | map(attribute='n')",
        value: ['a'],
      },
      { expression: "[{'n': 1}, {'n': 2}] | selectattr('n', '>', 1)", value: [{ n: 2 }] },
    ],
    parameters: [{ name: 'attribute', type: union(stringType, integerType) }, testName, rest],
    apply: call => byAttribute(call, true),
  },
  {
    ...selecting,
    name: 'rejectattr',
    summary: 'The items of which an attribute does not pass a test; without one, is not true.',
    examples: [{ expression: "[{'n': 1}, {}] | rejectattr('n', 'defined')", value: [{}] }],
    parameters: [{ name: 'attribute', type: union(stringType, integerType) }, testName, rest],
    apply: call => byAttribute(call, false),
  },
];
