import { ExactNumber, isList, isMap, keysOfMap, Unknown, unknownIn, type Value } from '../../core/value.ts';
import type { ArithmeticOperator, CompareOperator } from '../syntax/expressions/syntax.ts';
import { listTooLong, MAX_LENGTH, textTooLong } from './limits.ts';
import { timeBetween } from './methods/dates.ts';
import { floatOf, integerOf, isNumber, toBigInt, toLargeBigInt } from './numbers.ts';
import { OperandError } from './operand-error.ts';
import { placesIn, sprintf } from './python/printf.ts';
import { kindOf, truthy } from './text.ts';

/** Converts booleans and exact numbers to plain numbers. As in Python, true is 1 and false is 0. */
const asNumber = (value: Value): Value =>
  typeof value === 'boolean' || value instanceof ExactNumber ? Number(value) : value;

/**
 * Implements the `%` string operator, as in `'%s:%d' % (host, port)`. A list fills the placeholders in order, and a map
 * fills them by name.
 */
function filledIn(text: string, values: Value): string {
  if (isMap(values)) return sprintf(text, [values], new Map(Object.entries(values)));
  // In Python, a tuple fills several placeholders and a list fills one. Both are lists here, so the count decides.
  const fillsOne = !isList(values) || (placesIn(text) === 1 && values.length !== 1);
  return sprintf(text, fillsOne ? [values] : values, new Map());
}

/** Arithmetic on known values. Throws `OperandError`. */
export function arithmetic(operator: ArithmeticOperator, a: Value, b: Value): Value {
  if (operator === '%' && typeof a === 'string') return filledIn(a, b);
  const [left, right] = [asNumber(a), asNumber(b)];
  if (typeof left === 'number' && typeof right === 'number') {
    const result = ofNumbers(operator, left, right);
    const [x, y] = [toBigInt(a), toBigInt(b)];
    const isWhole = x !== undefined && y !== undefined && operator !== '/' && (operator !== '**' || y >= 0n);
    if (!isWhole) return floatOf(result);
    return [left, right, result].every(Number.isSafeInteger) ? result : integerOf(ofIntegers(operator, x, y));
  }
  if (operator === '-' && typeof left === 'string' && typeof right === 'string') {
    const between = timeBetween(left, right);
    if (between !== undefined) return between;
  }
  if (operator === '+') {
    if (typeof left === 'string' && typeof right === 'string') return left + right;
    if (isList(left) && isList(right)) return [...left, ...right];
  }
  if (operator === '*') {
    if (typeof right === 'number') return repeated(left, right);
    if (typeof left === 'number') return repeated(right, left);
  }
  throw new OperandError(
    `\`${operator}\` cannot take ${kindOf(left)} and ${kindOf(right)}`,
    mixHint(operator, left, right),
  );
}

function mixHint(operator: ArithmeticOperator, left: Value, right: Value): string | undefined {
  const text = typeof left === 'string' || typeof right === 'string';
  const number = typeof left === 'number' || typeof right === 'number';
  if (operator === '+' && text) return 'join strings with ~';
  if (text && number) return 'convert a string to a number with `| int`';
  if (operator === '+' && isMap(left) && isMap(right)) return 'put maps together with `| combine(…)`';
  return undefined;
}

function ofNumbers(operator: ArithmeticOperator, left: number, right: number): number {
  if (right === 0 && (operator === '/' || operator === '//' || operator === '%'))
    throw new OperandError('division by zero');
  const result = compute(operator, left, right);
  if (!Number.isFinite(result))
    throw new OperandError(`the result of \`${operator}\` is not a number that can be written`);
  return result === 0 ? 0 : result;
}

/**
 * Performs exact integer arithmetic. The result is below 2^1024, because the same operation on floats has already given
 * a finite result.
 */
function ofIntegers(operator: Exclude<ArithmeticOperator, '/'>, left: bigint, right: bigint): bigint {
  const rest = () => ((left % right) + right) % right;
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '//':
      return (left - rest()) / right;
    case '%':
      return rest();
    case '**':
      return left ** right;
  }
}

function compute(operator: ArithmeticOperator, left: number, right: number): number {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
      return left / right;
    case '//':
      return Math.round((left - modulo(left, right)) / right);
    case '%':
      return modulo(left, right);
    case '**':
      return left ** right;
  }
}

/** Returns the remainder with the sign of the divisor, as in Python. */
function modulo(left: number, right: number): number {
  const rest = left % right;
  return rest !== 0 && rest < 0 !== right < 0 ? rest + right : rest;
}

function repeated(value: Value, times: number): Value {
  if (typeof value !== 'string' && !isList(value)) {
    throw new OperandError(`\`*\` cannot take ${kindOf(value)} and a number`);
  }
  if (!Number.isInteger(times)) throw new OperandError('only a whole number can say how often something is repeated');
  const count = Math.max(0, times);
  if (sizeOf(value) * count > MAX_LENGTH) throw typeof value === 'string' ? textTooLong() : listTooLong();
  return typeof value === 'string' ? value.repeat(count) : Array.from({ length: count }, () => value).flat();
}

/** Counts a string's characters, or a list's items recursively, stopping once the limit is exceeded. */
function sizeOf(value: Value, most = MAX_LENGTH): number {
  if (!isList(value)) return typeof value === 'string' ? value.length : 1;
  let size = value.length;
  for (const item of value) {
    if (size > most) return size;
    if (isList(item)) size += sizeOf(item, most - size);
  }
  return size;
}

/** Deep equality. Across types, only true equals 1 and false equals 0. */
export function equal(left: Value, right: Value): boolean | Unknown {
  if (left instanceof Unknown) return left;
  if (right instanceof Unknown) return right;
  if (isList(left) && isList(right)) {
    if (left.length !== right.length) return false;
    return combined(left.entries(), ([i, item]) => equal(item, right[i] ?? null), false);
  }
  if (isMap(left) && isMap(right)) {
    const keys = Object.keys(left);
    if (keys.length !== Object.keys(right).length || !keys.every(key => Object.hasOwn(right, key))) return false;
    return combined(keys, key => equal(left[key] ?? null, right[key] ?? null), false);
  }
  const large = orderOfLarge(left, right);
  return large === undefined ? asNumber(left) === asNumber(right) : large === 0;
}

/** Compares two integers exactly if at least one is an `ExactNumber`. Returns undefined otherwise. */
function orderOfLarge(a: Value, b: Value): number | undefined {
  if (!(a instanceof ExactNumber || b instanceof ExactNumber)) return undefined;
  const [left, right] = [a, b].map(value => toBigInt(value) ?? toLargeBigInt(value));
  return left === undefined || right === undefined ? undefined : Number(left - right);
}

/**
 * Like `some` if `decisive` is true, and like `every` if it is false. An unknown result counts only if no other one is
 * decisive.
 */
function combined<T>(items: Iterable<T>, test: (item: T) => boolean | Unknown, decisive: boolean): boolean | Unknown {
  let unknown: Unknown | undefined;
  for (const item of items) {
    const result = test(item);
    if (result === decisive) return decisive;
    if (result instanceof Unknown) unknown ??= result;
  }
  return unknown ?? !decisive;
}

/** Comparator for two numbers or booleans, two strings, or two lists. Throws `OperandError` for other pairs. */
export function order(a: Value, b: Value): number {
  const large = orderOfLarge(a, b);
  if (large !== undefined) return large;
  const [left, right] = [asNumber(a), asNumber(b)];
  if (typeof left === 'number' && typeof right === 'number') return left - right;
  if (typeof left === 'string' && typeof right === 'string') return left === right ? 0 : left < right ? -1 : 1;
  if (isList(left) && isList(right)) {
    for (const [i, item] of left.entries()) {
      const other = right[i];
      if (other === undefined) return 1;
      if (equal(item, other) !== true) return order(item, other);
    }
    return left.length - right.length;
  }
  const text = typeof left === 'string' || typeof right === 'string';
  const hint = text ? 'convert a string to a number with `| int`; compare versions with `is version`' : undefined;
  throw new OperandError(`${kindOf(left)} and ${kindOf(right)} have no order`, hint);
}

/** Evaluates `item in container`, which tests for a substring, a list item or a map key. Throws `OperandError`. */
function isIn(item: Value, container: Value): boolean | Unknown {
  if (container instanceof Unknown) return container;
  if (isList(container)) return combined(container, candidate => equal(item, candidate), true);
  if (item instanceof Unknown) return item;
  if (typeof container === 'string') {
    if (typeof item === 'string') return container.includes(item);
    throw new OperandError(`${kindOf(item)} cannot be part of a string`, 'convert it to a string with `| string`');
  }
  if (isMap(container) && isNumber(item)) return isIn(item, keysOfMap(container));
  if (isMap(container)) return typeof item === 'string' && Object.hasOwn(container, item);
  throw new OperandError(`\`in\` looks into a list, a map or a string, not into ${kindOf(container)}`);
}

/** Applies a comparison operator to two values. Throws `OperandError`. */
export function compare(operator: CompareOperator, left: Value, right: Value): boolean | Unknown {
  switch (operator) {
    case '==':
      return equal(left, right);
    case '!=':
      return not(equal(left, right));
    case 'in':
      return isIn(left, right);
    case 'not in':
      return not(isIn(left, right));
    default: {
      const unknown = unknownIn(left) ?? unknownIn(right);
      if (unknown) return unknown;
      const sign = order(left, right);
      if (operator === '<') return sign < 0;
      if (operator === '<=') return sign <= 0;
      return operator === '>' ? sign > 0 : sign >= 0;
    }
  }
}

export function not(value: boolean | Unknown): boolean | Unknown {
  return value instanceof Unknown ? value : !value;
}

export const truthOf = (value: Value): boolean | Unknown => (value instanceof Unknown ? value : truthy(value));
