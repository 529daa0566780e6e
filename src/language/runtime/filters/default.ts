import { OMIT } from '../../../core/value.ts';
import { alternatives, anyMap, anything, booleanType, stringType, type Type, union } from '../../types/types.ts';
import { ListWithGaps, Missing, UndefinedList } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { isUndefined, PartlyDefined } from '../partly-defined.ts';
import { type FilterSpec, orNone } from '../signature.ts';
import { truthy } from '../text.ts';

function withoutNull(type: Type): Type {
  return union(...alternatives(type).filter(t => t.kind !== 'null'));
}

/** Widens the type of an empty map, because `default({})` stands in for a map with any keys. */
const opened = (type: Type): Type => (type.kind === 'map' && type.properties.size === 0 ? anyMap : type);

export const defaultFilters: readonly FilterSpec[] = [
  {
    name: 'default',
    aliases: ['d'],
    summary: 'The value, or a default if it is undefined. With `true`, also if it is empty, zero, false or none.',
    examples: [
      { expression: "nowhere.at.all | default('x')", value: 'x' },
      { expression: "'' | default('x')", value: '' },
      { expression: "'' | default('x', true)", value: 'x' },
    ],
    input: anything,
    parameters: [
      { name: 'default_value', type: anything, default: '' },
      { name: 'boolean', type: booleanType, default: false },
    ],
    takesUndefined: true,
    takesGaps: true,
    takesUnknownParts: true,
    lazy: true,
    returns: (input, argument) => union(withoutNull(input), opened(argument('default_value')), input),
    apply: call => {
      const { slot } = call;
      if (slot instanceof PartlyDefined) return slot;
      if (slot instanceof ListWithGaps && !(slot instanceof UndefinedList)) return slot;
      // `omit` counts as undefined, except when it is a parameter's entire value.
      if (slot instanceof Missing || slot === OMIT) return call.argumentSlot('default_value');
      return call.flag('boolean') && !truthy(slot) ? call.argumentSlot('default_value') : slot;
    },
  },
  {
    name: 'mandatory',
    summary: 'The value. If it is undefined, the filter fails with the given message.',
    examples: [{ expression: "'a' | mandatory('name the node')", value: 'a' }],
    input: anything,
    parameters: [orNone('msg', stringType)],
    takesUndefined: true,
    takesUnknownParts: true,
    returns: input => input,
    apply: call => {
      const { slot } = call;
      if (!isUndefined(slot)) return slot;
      const message = call.optionalText('msg');
      return message === undefined ? slot : new Missing(() => new OperandError(message));
    },
  },
  {
    name: 'ternary',
    summary: 'One value if the input is true, another if it is false, and a third if it is none.',
    examples: [
      { expression: "true | ternary('learner', 'voter')", value: 'learner' },
      { expression: 'none | ternary(1, 2, 3)', value: 3 },
    ],
    input: anything,
    parameters: [
      { name: 'true_val', type: anything },
      { name: 'false_val', type: anything },
      { name: 'none_val', type: anything, default: null },
    ],
    lazy: true,
    takesUnknownParts: true,
    returns: (_, argument) => union(argument('true_val'), argument('false_val')),
    apply: call => {
      const { input } = call;
      if (input === null && call.argument('none_val') !== null) return call.argumentSlot('none_val');
      return call.argumentSlot(truthy(input) ? 'true_val' : 'false_val');
    },
  },
];
