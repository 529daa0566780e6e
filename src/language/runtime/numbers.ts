import { ExactNumber, isList, isMap, type Json, type Key, mapFrom, Unknown, type Value } from '../../core/value.ts';
import { pythonText } from './text.ts';

/** Creates a float. A whole value keeps its decimal point, as in `8.0`. */
export function floatOf(value: number): number | ExactNumber {
  if (!Number.isInteger(value)) return value;
  return new ExactNumber(Math.abs(value) < 1e16 ? `${value}.0` : value.toExponential());
}

export const isNumber = (value: Value): value is number | ExactNumber =>
  typeof value === 'number' || value instanceof ExactNumber;

/** Converts a value to a map key. A number stays a number. */
export function keyOf(value: Value): Key {
  return isNumber(value) ? value : pythonText(value);
}

export function integerOf(value: bigint): number | ExactNumber {
  return Number.isSafeInteger(Number(value)) ? Number(value) : new ExactNumber(String(value));
}

export function isFloat(value: Value): boolean {
  return value instanceof ExactNumber
    ? value.whole === undefined
    : typeof value === 'number' && !Number.isInteger(value);
}

/** Converts an integer or boolean to a bigint. Returns undefined for any other value. */
export function toBigInt(value: Value): bigint | undefined {
  if (value instanceof ExactNumber) return value.whole;
  return typeof value === 'boolean' || (typeof value === 'number' && Number.isInteger(value))
    ? BigInt(value)
    : undefined;
}

/**
 * Like `toBigInt`, for integers beyond 2^53. Also accepts digit strings, which is how modules return
 * them.
 */
export function toLargeBigInt(value: Value): bigint | undefined {
  if (value instanceof ExactNumber) return value.whole;
  return typeof value === 'string' && /^-?\d{16,40}$/.test(value) && !Number.isSafeInteger(Number(value))
    ? BigInt(value)
    : undefined;
}

/** Converts an exact number such as `8.0` or `0644` to a plain one for arithmetic. */
export function plainFloat(value: Value): Value {
  return value instanceof ExactNumber && (value.whole === undefined || Number.isSafeInteger(Number(value)))
    ? Number(value)
    : value;
}

/**
 * Converts a known value to JSON with ordinary numbers, for an input or a keyword of a play. `4.0` becomes 4 and `0644`
 * becomes 644, as they do in `-e`. An integer beyond 2^53 becomes a string.
 */
export function plainJson(value: Value): Json {
  if (value instanceof ExactNumber) return plainFloat(value) === value ? value.toJSON() : Number(value.toJSON());
  if (isList(value)) return value.map(plainJson);
  if (isMap(value)) return mapFrom(Object.entries(value).map(([key, inner]) => [key, plainJson(inner)]));
  return value instanceof Unknown ? null : value;
}
