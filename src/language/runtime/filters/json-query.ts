// JMESPath queries. The library knows only JavaScript's numbers, so exact numbers travel through it in disguise.

import { search } from 'jmespath';
import { messageOf } from '../../../core/failure.ts';
import { ExactNumber, isList, isMap, mapFrom, type Value } from '../../../core/value.ts';
import { floatOf, integerOf, isFloat, plainJson, toLargeBigInt } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';

/** A query must not find inherited properties, but the library calls this one. */
const BARE_MAP = Object.create(null, { hasOwnProperty: { value: Object.prototype.hasOwnProperty } });

/** Matches a long integer that a query has as a literal. With `to_string`, it may be written as a string too. */
const longLiterals = (query: string): RegExp =>
  query.includes('to_string') ? /(?<=[`'] {0,9})-?\d{16,}(?= {0,9}[`'])/g : /(?<=` {0,9})-?\d{16,}(?= {0,9}`)/g;

/** Matches a number as `to_string` writes it, which may be inside a list or a map. */
const WRITTEN_NUMBER = /-?\d+(?:\.\d+)?(?:e\+\d+)?/g;

/** Throws `OperandError`. */
export function jsonQuery(input: Value, query: string): Value {
  const exact = exactNumbersIn(input);
  const written = query.match(longLiterals(query)) ?? [];
  const standIns = standInsFor([...exact, ...written].flatMap(one => toLargeBigInt(one) ?? []));
  const standInOf = (one: ExactNumber | string): number | undefined => standIns.get(toLargeBigInt(one) ?? 0n);
  const disguised = query.replaceAll(longLiterals(query), digits => String(standInOf(digits) ?? digits));
  if (standIns.size > 0 && addsLongIntegers(input, query))
    throw new OperandError('the query adds integers beyond 2^53, which would lose digits', 'add them with `| sum`');
  const find = (disguise: (number: ExactNumber) => unknown): unknown => {
    try {
      return search(
        forLibrary(input, number => standInOf(number) ?? disguise(number)),
        disguised,
      );
    } catch (error) {
      // The library's message is safe to show: it quotes the query, not the value.
      throw new OperandError(`the query fails: ${messageOf(error)}`, 'see jmespath.org');
    }
  };
  // A boxed number can be recognized in the result, but it equals no other. So it only shows which numbers are floats.
  const boxed = exact.some(isFloat)
    ? find(number => (isFloat(number) ? Object(Number(number)) : Number(number)))
    : null;
  const originals = new Map(standIns.entries().map(([long, standIn]) => [String(standIn), long]));
  return fromLibrary(find(Number), boxed, originals);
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

function exactNumbersIn(value: Value): readonly ExactNumber[] {
  if (value instanceof ExactNumber) return [value];
  return isList(value) || isMap(value) ? Object.values(value).flatMap(exactNumbersIn) : [];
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
function fromLibrary(found: unknown, boxed: unknown, originals: ReadonlyMap<string, bigint>): Value {
  if (typeof found === 'boolean') return found;
  if (typeof found === 'string' && originals.size === 0) return found;
  if (typeof found === 'string') return found.replaceAll(WRITTEN_NUMBER, text => String(originals.get(text) ?? text));
  if (typeof found === 'number') {
    const original = originals.get(String(found));
    if (original !== undefined) return integerOf(original);
    return boxed instanceof Number && Number(boxed) === found ? floatOf(found) : found;
  }
  if (typeof found !== 'object' || found === null) return null;
  const convert = (inner: unknown, key: string | number) => fromLibrary(inner, Object(boxed)[key], originals);
  if (Array.isArray(found)) return found.map(convert);
  return mapFrom(Object.entries(found).map(([key, inner]) => [key, convert(inner, key)]));
}
