// JMESPath queries. The library knows only JavaScript's numbers, so exact numbers travel through it in disguise.

import { search } from 'jmespath';
import { messageOf } from '../../../core/failure.ts';
import { ExactNumber, isList, isMap, mapFrom, type Value } from '../../../core/value.ts';
import { floatOf, integerOf, isFloat, plainJson, toLargeBigInt } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';

/** A query must not find inherited properties, but the library calls this one. */
const BARE_MAP = Object.create(null, { hasOwnProperty: { value: Object.prototype.hasOwnProperty } });

/** Matches a long integer in a literal of a query, which may be a list or a map. It also matches strings, to pass over them. */
const LONG_LITERAL = /'(?:\\.|[^'\\])*'?|"(?:\\.|[^"\\])*"?|(?<=[`[,:]\s{0,9})-?\d{16,}(?=\s{0,9}[`\],}])/g;

/** Throws `OperandError`. */
export function jsonQuery(input: Value, query: string): Value {
  const leaves = leavesOf(input);
  const exact = leaves.filter(leaf => leaf instanceof ExactNumber);
  // `to_number` rounds the digits in a string, and the result is usually the stand-in of that integer.
  const digits = query.includes('to_number') ? leaves.filter(isLongDigits) : [];
  const written = query.match(LONG_LITERAL) ?? [];
  const standIns = standInsFor([...exact, ...digits, ...written].flatMap(one => toLargeBigInt(one) ?? []));
  const standInOf = (one: ExactNumber | string): number | undefined => standIns.get(toLargeBigInt(one) ?? 0n);
  const originals = new Map(standIns.entries().map(([long, standIn]) => [standIn, long]));
  const disguised = query.replaceAll(LONG_LITERAL, text => String(standInOf(text) ?? text));
  if (standIns.size > 0 && addsLongIntegers(input, query))
    throw new OperandError('the query adds integers beyond 2^53, which would lose digits', 'add them with `| sum`');
  const find = (disguise: (number: ExactNumber) => unknown): unknown => {
    try {
      const data = forLibrary(input, number => standInOf(number) ?? disguise(number));
      return originals.size === 0 ? search(data, disguised) : searchWithRealDigits(data, disguised, originals);
    } catch (error) {
      // The library's message is safe to show: it quotes the query, not the value.
      throw new OperandError(`the query fails: ${messageOf(error)}`, 'see jmespath.org');
    }
  };
  // A boxed number can be recognized in the result, but it equals no other. So it only shows which numbers are floats.
  const boxed = exact.some(isFloat)
    ? find(number => (isFloat(number) ? Object(Number(number)) : Number(number)))
    : null;
  const result = fromLibrary(find(Number), boxed, originals);
  const ambiguous = new Set(digits.filter(text => standInOf(text) !== Number(text)).map(Number));
  if (ambiguous.size > 0 && leavesOf(result).some(leaf => leaf instanceof ExactNumber && ambiguous.has(Number(leaf))))
    throw new OperandError(
      "the query's `to_number` cannot tell some integers beyond 2^53 apart",
      "convert them after the query, with `| map('int')`",
    );
  return result;
}

const isLongDigits = (value: Value): value is string => typeof value === 'string' && toLargeBigInt(value) !== undefined;

/**
 * Lets `to_string` write the long integers instead of their stand-ins, because a query may go on to join or compare that text.
 * The library offers no way to replace a function, and this one is `JSON.stringify`. A search is synchronous, so no other
 * code meets the replacement.
 */
function searchWithRealDigits(data: unknown, query: string, originals: ReadonlyMap<unknown, bigint>): unknown {
  const { stringify } = JSON;
  JSON.stringify = (value: unknown): string =>
    stringify(value, (_, inner) => (originals.has(inner) ? JSON.rawJSON(String(originals.get(inner))) : inner));
  try {
    return search(data, query);
  } finally {
    JSON.stringify = stringify;
  }
}

/** Gives the library the long integers as strings, which its `sum` and `avg` refuse. */
function addsLongIntegers(input: Value, query: string): boolean {
  if (!/\b(sum|avg)\b/.test(query)) return false;
  try {
    search(forLibrary(input, plainJson), query);
    return false;
  } catch (error) {
    return /\b(sum|avg)\(\)/.test(messageOf(error));
  }
}

function leavesOf(value: Value): readonly Value[] {
  return isList(value) || isMap(value) ? Object.values(value).flatMap(leavesOf) : [value];
}

/** Gives each long integer a nearby number of its own, in the same order. */
function standInsFor(integers: readonly bigint[]): ReadonlyMap<bigint, number> {
  const sorted = [...new Set(integers)].filter(one => !Number.isSafeInteger(Number(one))).sort((a, b) => Number(a - b));
  const standIns = new Map<bigint, number>();
  let last = -Number.MAX_VALUE;
  for (const integer of sorted) {
    last = Math.max(Number(integer), last + Math.abs(last) * Number.EPSILON);
    standIns.set(integer, last);
  }
  return standIns;
}

function forLibrary(value: Value, disguise: (number: ExactNumber) => unknown): unknown {
  if (value instanceof ExactNumber) return disguise(value);
  if (isList(value)) return value.map(item => forLibrary(item, disguise));
  if (!isMap(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, forLibrary(inner, disguise)]);
  return Object.setPrototypeOf(Object.fromEntries(entries), BARE_MAP);
}

/** `boxed` is the same part of the result with boxed floats. `originals` has the long integers by their stand-ins. */
function fromLibrary(found: unknown, boxed: unknown, originals: ReadonlyMap<number, bigint>): Value {
  if (typeof found === 'boolean' || typeof found === 'string') return found;
  if (typeof found === 'number') {
    const original = originals.get(found);
    if (original !== undefined) return integerOf(original);
    return boxed instanceof Number && Number(boxed) === found ? floatOf(found) : found;
  }
  if (typeof found !== 'object' || found === null) return null;
  const convert = (inner: unknown, key: string | number) => fromLibrary(inner, Object(boxed)[key], originals);
  if (Array.isArray(found)) return found.map(convert);
  return mapFrom(Object.entries(found).map(([key, inner]) => [key, convert(inner, key)]));
}
