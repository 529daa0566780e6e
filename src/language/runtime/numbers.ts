import type { Scope } from '../../core/template.ts';
import { ExactNumber, type Value } from '../../core/value.ts';
import { pythonText } from './text.ts';

/** True under Ansible's semantics, in which whole floats stay floats and numeric map keys stay numbers. */
export const keepsTypes = ({ machine }: Scope): boolean => machine?.semantics === 'ansible';

/** Creates a float. With Ansible's semantics, a whole value keeps its decimal point, as in `8.0`. */
export function floatOf(value: number, scope: Scope): number | ExactNumber {
  return keepsTypes(scope) ? exactFloat(value) : value;
}

export function exactFloat(value: number): number | ExactNumber {
  return Number.isInteger(value) && Math.abs(value) < 1e16 ? new ExactNumber(`${value}.0`) : value;
}

/** Converts a value to a map key. With Ansible's semantics, a number is not converted to a string. */
export function keyOf(value: Value, scope: Scope): string | number {
  return typeof value === 'number' && keepsTypes(scope) ? value : pythonText(value);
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
 * Like `toBigInt`, for integers beyond 2^53. Also accepts digit strings, which is how facts and `from_json` represent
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
