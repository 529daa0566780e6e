import { entriesOf, isList, isMap, type Key, mapFrom, type Value } from '../../core/value.ts';
import { anyList, anyMap, anything, booleanType, integerType, listOf, stringType } from '../types/types.ts';
import { Missing } from './missing.ts';
import { keyOf } from './numbers.ts';
import { OperandError } from './operand-error.ts';
import { dateText, partsOf, strftime } from './python/date-format.ts';
import { type FunctionSpec, orNone } from './signature.ts';

const longestRange = 100_000;

/** Validates a list of key-value pairs. Throws `OperandError`. */
export function pairsOf(items: readonly Value[]): readonly (readonly [Key, Value])[] {
  return items.map(pair => {
    const [key = null, value] = isList(pair) ? pair : [];
    if (value === undefined || isList(key) || isMap(key))
      throw new OperandError('`dict` wants a map, or pairs of a key and a value');
    return [keyOf(key), value];
  });
}

/** The built-in functions of expressions. */
export const functions: readonly FunctionSpec[] = [
  {
    name: 'range',
    summary: 'The integers from `start` up to but not including `stop`. With one argument they begin at 0.',
    examples: [
      { expression: 'range(3)', value: [0, 1, 2] },
      { expression: 'range(1, 8, 3)', value: [1, 4, 7] },
    ],
    parameters: [
      { name: 'start', type: integerType },
      orNone('stop', integerType),
      { name: 'step', type: integerType, default: 1 },
    ],
    returns: () => listOf(integerType),
    apply: call => {
      const first = call.wholeArgument('start');
      const [from, to] = call.argument('stop') === null ? [0, first] : [first, call.wholeArgument('stop')];
      const step = call.wholeArgument('step');
      if (step === 0) throw new OperandError('the step of a range cannot be zero');
      const length = Math.max(0, Math.ceil((to - from) / step));
      if (length > longestRange) throw new OperandError(`a range has at most ${longestRange} numbers`);
      return Array.from({ length }, (_, i) => from + i * step);
    },
  },
  {
    name: 'dict',
    summary: 'A map of its named arguments, and of another map, or of pairs, if one is given.',
    examples: [
      { expression: "dict(a=1, b='x')", value: { a: 1, b: 'x' } },
      { expression: "dict(['a', 'b'] | zip([1, 2]))", value: { a: 1, b: 2 } },
    ],
    parameters: [orNone('map', anyMap, listOf(anyList)), { name: 'entries', type: anything, takes: 'rest-named' }],
    returns: () => anyMap,
    apply: call => {
      const base = call.argument('map');
      const entries = base === null ? [] : isMap(base) ? entriesOf(base) : pairsOf(call.listArgument('map'));
      return mapFrom([...entries, ...call.named()]);
    },
  },
  {
    name: 'namespace',
    summary: 'A map of its named arguments; in a template, `{% set ns.name = … %}` changes it.',
    examples: [{ expression: 'namespace(found=false)', value: { found: false } }],
    parameters: [{ name: 'entries', type: anything, takes: 'rest-named' }],
    returns: () => anyMap,
    apply: call => Object.fromEntries(call.named()),
  },
  {
    name: 'now',
    summary: 'The time now, which prints as `2026-12-22 10:30:00`, or is in the form `fmt`; in UTC with `utc`.',
    examples: [{ expression: "now() | default('') is defined", value: true }],
    parameters: [{ name: 'utc', type: booleanType, default: false }, orNone('fmt', stringType)],
    usesMachine: true,
    returns: () => anything,
    apply: call => {
      const parts = partsOf(call.machine().now(), call.flag('utc'));
      const format = call.optionalText('fmt');
      if (format !== undefined) return strftime(format, parts);
      const { offsetMinutes: _, ...local } = parts;
      return dateText(local);
    },
  },
  {
    name: 'undef',
    summary: 'An undefined value. Using it is an error with this hint.',
    examples: [{ expression: "undef(hint='name the registrar') | default('x')", value: 'x' }],
    parameters: [orNone('hint', stringType)],
    returns: () => anything,
    apply: call => {
      const hint = call.optionalText('hint');
      return new Missing(() => new OperandError(hint ?? 'the value is undefined'));
    },
  },
];
