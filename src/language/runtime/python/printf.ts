import { ExactNumber, type Value } from '../../../core/value.ts';
import { MAX_LENGTH, textTooLong } from '../limits.ts';
import { toLargeBigInt } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { charactersOf, kindOf, numberText, textOf } from '../text.ts';

const directive = /%(?:\((\w+)\))?([-+ 0#]*)(\d+)?(?:\.(\d+))?([a-zA-Z%])|%/g;

/** Counts the placeholders in a format string. */
export const placesIn = (text: string): number =>
  [...text.matchAll(directive)].filter(([, , , , , kind]) => kind !== '%').length;

/** The limits on a field's width and on the number of decimal places. */
const widest = 1000;
const mostDigits = 100;

/**
 * Formats a string like Python's `%` operator. It supports `%s %r %d %i %u %x %X %o %e %E %f %F %g %G %c %%` with
 * flags, width and precision. The number of positional values must match the placeholders. Throws `OperandError`.
 */
export function sprintf(text: string, values: readonly Value[], named: ReadonlyMap<string, Value>): string {
  let next = 0;
  const result = text.replace(
    directive,
    (all: string, name?: string, flags = '', width = '', precision?: string, kind?: string) => {
      if (kind === '%') return '%';
      if (kind === undefined)
        throw new OperandError('a `%` is followed by nothing that can be filled in', 'write %% for one');
      if (Number(width) > widest || Number(precision ?? 0) > mostDigits)
        throw new OperandError(`\`${all}\` is too wide`);
      const value = name === undefined ? values[next] : named.get(name);
      if (name === undefined) next += 1;
      if (value === undefined) throw new OperandError(`there is no value for \`${all}\``);
      const digits = precision === undefined ? undefined : Number(precision);
      return fitted(converted(kind, value, flags, digits, all), flags, Number(width), !'scr'.includes(kind));
    },
  );
  if (named.size === 0 && next < values.length)
    throw new OperandError('there are more values than the string has places for');
  if (result.length > MAX_LENGTH) throw textTooLong();
  return result;
}

function fitted(text: string, flags: string, width: number, numeric: boolean): string {
  const rest = width - charactersOf(text).length;
  if (rest <= 0) return text;
  if (flags.includes('-')) return text + ' '.repeat(rest);
  if (!flags.includes('0') || !numeric) return ' '.repeat(rest) + text;
  const [sign = ''] = /^[-+ ]?(?:0[xXo])?/.exec(text) ?? [];
  return sign + '0'.repeat(rest) + text.slice(sign.length);
}

function converted(kind: string, value: Value, flags: string, precision: number | undefined, all: string): string {
  if (kind === 's' || kind === 'r') {
    const text =
      kind === 'r' && (typeof value === 'string' || value === null) ? textOf([value]).slice(1, -1) : textOf(value);
    return charactersOf(text).slice(0, precision).join('');
  }
  if (kind === 'c' && typeof value === 'string' && charactersOf(value).length === 1) return value;
  const large = toLargeBigInt(value);
  if (large !== undefined && large > 0n && 'diuxXo'.includes(kind))
    return wholeText(kind, large, flags.includes('#'), precision);
  if (value instanceof ExactNumber) return converted(kind, Number(value), flags, precision, all);
  if (typeof value !== 'number') throw new OperandError(`\`${all}\` wants a number, not ${kindOf(value)}`);
  if (kind === 'c') return String.fromCodePoint(Math.min(Math.max(0, Math.trunc(value)), 0x10ffff));
  let sign = '';
  if (value < 0 || Object.is(value, -0)) sign = '-';
  else if (flags.includes('+')) sign = '+';
  else if (flags.includes(' ')) sign = ' ';
  return sign + magnitude(kind, Math.abs(value), flags.includes('#'), precision, all);
}

function magnitude(
  kind: string,
  value: number,
  alternate: boolean,
  precision: number | undefined,
  all: string,
): string {
  switch (kind) {
    case 'd':
    case 'i':
    case 'u':
      return wholeText(kind, BigInt(Math.trunc(value)), alternate, precision);
    case 'x':
    case 'X':
    case 'o':
      if (!Number.isInteger(value)) throw new OperandError(`\`${all}\` wants a whole number`);
      return wholeText(kind, BigInt(value), alternate, precision);
    case 'f':
    case 'F':
      return fixed(value, precision ?? 6);
    case 'e':
    case 'E':
      return cased(twoDigits(exponential(value, precision ?? 6)), kind === 'E');
    case 'g':
    case 'G':
      return cased(general(value, precision ?? 6), kind === 'G');
    default:
      throw new OperandError(`\`${all}\` cannot be filled in`, '%s %d %f %e %g %x %o');
  }
}

function wholeText(kind: string, value: bigint, alternate: boolean, least = 0): string {
  const base = { o: 8, x: 16, X: 16 }[kind] ?? 10;
  const digits = value.toString(base).padStart(least, '0');
  return cased(alternate && base !== 10 ? `0${kind.toLowerCase()}${digits}` : digits, kind === 'X');
}

/** Formats with fixed decimals, rounding exact halves to even, whereas `toFixed` rounds them up. */
export function fixed(value: number, digits: number): string {
  const up = value.toFixed(digits);
  const exact = value >= 1e21 ? '' : value.toFixed(100);
  const cut = exact.length - 100 + digits;
  if (exact === '') return BigInt(value).toString() + (digits > 0 ? `.${'0'.repeat(digits)}` : '');
  const half = /^50*$/.test(exact.slice(cut));
  const kept = exact.slice(0, cut).replace(/\.$/, '');
  return half && /[02468]$/.test(kept) ? kept : up;
}

/** Formats in exponent notation, rounding halves to even. */
function exponential(value: number, digits: number): string {
  const [mantissa = '', exponent = ''] = value.toExponential(100).split('e');
  const cut = mantissa.indexOf('.') + 1 + digits;
  const kept = mantissa.slice(0, cut).replace(/\.$/, '');
  const half = /^50*$/.test(mantissa.slice(cut));
  return half && /[02468]$/.test(kept) ? `${kept}e${exponent}` : value.toExponential(digits);
}

/** Implements `%g`, which chooses fixed or exponent notation by the number's magnitude and drops trailing zeros. */
function general(value: number, precision: number): string {
  const digits = Math.max(1, precision);
  if (value === 0) return '0';
  const text = exponential(value, digits - 1);
  const exponent = Number(text.slice(text.indexOf('e') + 1));
  if (exponent < -4 || exponent >= digits) return twoDigits(text.replace(/\.?(?<!0)0+(?=e)/, ''));
  const plain = fixed(value, digits - 1 - exponent);
  return plain.includes('.') ? plain.replace(/\.?(?<!0)0+$/, '') : plain;
}

const twoDigits = (text: string): string => text.replace(/e([+-])(\d)$/, 'e$10$2');
const cased = (text: string, large: boolean): string => (large ? text.toUpperCase() : text);

/** Formats a number without trailing zeros, such as `1.5` or `2`. Messages about sizes use it too. */
export const shortNumber = (value: number, digits: number): string => numberText(Number(fixed(value, digits)));
