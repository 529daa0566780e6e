import { ExactNumber, type Value } from '../../../core/value.ts';
import { alternatives, anything, booleanType, fits, integerType, numberType, oneOf, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { floatOf, integerOf, isFloat } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { arithmetic } from '../operators.ts';
import { fixed } from '../python/printf.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';

const fallback: ParameterSpec = { name: 'default', type: anything, default: 0 };

const MAX_DIGITS = 150;

/** Parses an integer. The prefixes 0x, 0o and 0b are accepted if `base` matches the prefix or is 0. */
function readInteger(text: string, base: number): Value | undefined {
  const found = /^\s*([+-]?)(0[xX]|0[oO]|0[bB])?([0-9a-zA-Z]+(?:_[0-9a-zA-Z]+)*)\s*$/.exec(text);
  if (!found) return undefined;
  const [, sign, prefix, digits = ''] = found;
  const own = prefix ? { x: 16, o: 8, b: 2 }[prefix[1]?.toLowerCase() ?? ''] : undefined;
  if (prefix && own !== base && base !== 0) return undefined;
  const radix = own ?? (base === 0 ? 10 : base);
  if (digits.length > MAX_DIGITS) throw new OperandError(`the number has more than ${MAX_DIGITS} digits`);
  let value = 0n;
  for (const digit of digits.replaceAll('_', '').toLowerCase()) {
    const worth = Number.parseInt(digit, 36);
    if (worth >= radix) return undefined;
    value = value * BigInt(radix) + BigInt(worth);
  }
  return integerOf(sign === '-' ? -value : value);
}

function readDecimal(text: string): number | undefined {
  if (!/^\s*[+-]?(\d+(_\d+)*(\.(\d+(_\d+)*)?)?|\.\d+(_\d+)*)([eE][+-]?\d+)?\s*$/.test(text)) return undefined;
  const value = Number(text.replaceAll('_', ''));
  return Number.isFinite(value) ? value : undefined;
}

const truncated = (value: number): Value => integerOf(BigInt(Math.trunc(value) || 0));

function toInteger(value: Value, base: number): Value | undefined {
  if (value instanceof ExactNumber) return value;
  if (typeof value === 'number') return truncated(value);
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (typeof value !== 'string') return undefined;
  const decimal = base === 10 ? readDecimal(value) : undefined;
  return readInteger(value, base) ?? (decimal === undefined ? undefined : truncated(decimal));
}

/** The words that Ansible treats as true. All others are false. */
const trueWords = new Set(['true', 'yes', 'on', '1']);

function toBoolean(value: Value): Value {
  if (typeof value === 'boolean') return value;
  return (typeof value === 'string' || typeof value === 'number') && trueWords.has(String(value).toLowerCase());
}

/** Rounds half to even, as Python does. Whether a value is a tie depends on its exact decimal expansion. */
function roundEven(value: number, digits: number): number {
  if (Math.abs(value) >= 2 ** 53 && digits >= 0) return value;
  if (digits < 0) {
    const unit = 10 ** -digits;
    return roundEven(value / unit, 0) * unit;
  }
  const magnitude = Number(fixed(Math.abs(value), digits));
  return value < 0 ? 0 - magnitude : magnitude;
}

function round(value: number, digits: number, method: string): number {
  if (digits > 15) return value;
  if (method === 'common') return roundEven(value, digits);
  const unit = 10 ** digits;
  if (method === 'ceil') return Math.ceil(value * unit) / unit || 0;
  if (method === 'floor') return Math.floor(value * unit) / unit || 0;
  throw new OperandError(`there is no way of rounding called \`${method}\``, 'common, ceil or floor');
}

/** Returns the result as a float if the input was a float. */
const withKindOf = (call: Call, value: number): Value => (isFloat(call.exactInput) ? floatOf(value) : truncated(value));

export const numberFilters: readonly FilterSpec[] = [
  {
    name: 'int',
    summary: 'The value as an integer, rounded towards zero. A value that is not a number becomes `default`.',
    examples: [
      { expression: "'42' | int", value: 42 },
      { expression: '3.9 | int', value: 3 },
      { expression: "'none yet' | int(-1)", value: -1 },
      { expression: "'ff' | int(0, 16)", value: 255 },
    ],
    input: anything,
    parameters: [fallback, { name: 'base', type: integerType, default: 10 }],
    returns: (_, argument) => union(integerType, argument('default')),
    apply: call => toInteger(call.input, call.wholeArgument('base')) ?? call.argument('default'),
  },
  {
    name: 'float',
    summary: 'The value as a number. A value that is not a number becomes `default`.',
    examples: [
      { expression: "'0.5' | float", value: 0.5 },
      { expression: "'x' | float(1.5)", value: 1.5 },
    ],
    input: anything,
    parameters: [{ ...fallback, default: floatOf(0) }],
    returns: (_, argument) => union(numberType, argument('default')),
    apply: call => {
      const { input } = call;
      if (typeof input === 'string' && /^\s*[+-]?nan\s*$/i.test(input)) return Number.NaN;
      const isNumber = typeof input === 'boolean' || input instanceof ExactNumber;
      const read = typeof input === 'string' ? readDecimal(input) : input;
      const value = isNumber ? Number(input) : read;
      return typeof value === 'number' ? floatOf(value) : call.argument('default');
    },
  },
  {
    name: 'bool',
    summary: 'True for true, yes, on and 1, in any case. Everything else is false.',
    examples: [
      { expression: "'yes' | bool", value: true },
      { expression: '0 | bool', value: false },
    ],
    input: anything,
    parameters: [],
    returns: () => booleanType,
    apply: call => toBoolean(call.input),
  },
  {
    name: 'abs',
    summary: 'The absolute value of the number.',
    examples: [{ expression: '-3 | abs', value: 3 }],
    input: numberType,
    parameters: [],
    returns: input =>
      fits(input, integerType) && alternatives(input).every(t => t.kind === 'integer') ? integerType : numberType,
    apply: call => (call.number() < 0 ? arithmetic('-', 0, call.exactInput) : arithmetic('+', 0, call.exactInput)),
  },
  {
    name: 'round',
    summary:
      'The number rounded to the given number of decimal places; `method` is common (halves to even), ceil or floor.',
    examples: [
      { expression: '2.567 | round(1)', value: 2.6 },
      { expression: "2.1 | round(method='ceil')", value: floatOf(3) },
    ],
    input: numberType,
    parameters: [
      { name: 'precision', type: integerType, default: 0 },
      { name: 'method', type: oneOf('common', 'ceil', 'floor'), default: 'common' },
    ],
    returns: () => numberType,
    apply: call => {
      const method = call.textArgument('method');
      const digits = call.wholeArgument('precision');
      const rounded = round(call.number(), digits, method);
      if (method === 'common' && digits >= 0 && call.input instanceof ExactNumber) return call.input;
      return method === 'common' ? withKindOf(call, rounded) : floatOf(rounded);
    },
  },
];
