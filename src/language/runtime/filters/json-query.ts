// JMESPath queries. The library knows only JavaScript's numbers, so exact numbers travel through it in disguise.

import { search } from 'jmespath';
import { messageOf } from '../../../core/failure.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import { ExactNumber, isList, isMap, mapFrom, type Value } from '../../../core/value.ts';
import { floatOf, integerOf, isFloat, toLargeBigInt } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';

/** A query must not find inherited properties, but the library calls this one. */
const BARE_MAP = Object.create(null, { hasOwnProperty: { value: Object.prototype.hasOwnProperty } });

/** Captures a number in a literal of a query, which may be a list or a map. It also matches strings, to pass over them. */
const NUMBER_LITERAL = /'(?:\\.|[^'\\])*'?|"(?:\\.|[^"\\])*"?|(?<=[`[,:]\s{0,9})(-?\d+(?:\.\d+)?)(?=\s{0,9}[`\],}])/g;

/** The functions that use the digits of a number, and would so get those of a stand-in. */
const NEEDS_DIGITS = /\b(?:to_string|sum|avg|abs)(?=\s*\()/g;

type Numeric = number | ExactNumber;
type Disguise = (number: Numeric) => unknown;

/** Results of the same query, from which the whole floats in its real result can be told. */
interface FloatMarks {
  /** The result with the floats boxed. It is of no use if the query selects by one. */
  readonly boxed: unknown;
  /** The same, but for the numbers in `named`, the integers are boxed instead. */
  readonly inverted: unknown;
  /** The floats of the input that the query has as literals. */
  readonly named: ReadonlySet<number>;
  /** True if the query may produce integers of its own. */
  readonly counts: boolean;
}

const isWholeFloat = (value: Value): boolean => value instanceof ExactNumber && isFloat(value);

/** Throws `OperandError`. */
export function jsonQuery(input: Value, query: string): Value {
  const leaves = leavesOf(input);
  const literals = [...query.matchAll(NUMBER_LITERAL)].flatMap(([, number]) => number ?? []);
  const written = new Set(longIntegersIn(literals));
  // `to_number` rounds the digits in a string, and the result is usually the stand-in of that integer.
  const parsed = query.includes('to_number') ? longIntegersIn(leaves.filter(leaf => typeof leaf === 'string')) : [];
  const held = longIntegersIn(leaves.filter(leaf => leaf instanceof ExactNumber));
  const standIns = standInsFor([...held, ...parsed], written);
  const standInOf = (number: Numeric): number => standIns.get(toLargeBigInt(number) ?? 0n) ?? Number(number);
  const find = (disguise: Disguise): unknown => search(forLibrary(input, disguise), query);
  const found = orFailure(() => find(standInOf));

  const functions = new Set(query.match(NEEDS_DIGITS));
  if (functions.size > 0 && standIns.size > 0) {
    // No function takes a BigInt, so the query then fails if one of them gets a long integer.
    const withBigInts = () => find(number => toLargeBigInt(number) ?? Number(number));
    if (written.size > 0 || orUndefined(withBigInts) === undefined) throw refusalOf([...functions].join(', '));
  }

  // A boxed number can be recognized in the result, but it equals no other. So it only shows which numbers are floats.
  const floats = new Set(leaves.filter(isWholeFloat).map(Number));
  const named = floats.intersection(new Set(literals.map(Number)));
  const boxing = (isBoxed: (number: Numeric) => boolean): unknown =>
    orUndefined(() => find(number => (isBoxed(number) ? Object(Number(number)) : standInOf(number))));
  const marks: FloatMarks = {
    boxed: floats.size > 0 ? boxing(isWholeFloat) : undefined,
    inverted: named.size > 0 ? boxing(number => isWholeFloat(number) !== named.has(Number(number))) : undefined,
    named,
    counts: /\blength\b/.test(query),
  };
  const originals = new Map(standIns.entries().map(([long, standIn]) => [standIn, long]));
  const result = fromLibrary(found, marks, originals);

  const ambiguous = new Set(parsed.filter(long => standIns.get(long) !== Number(long)).map(Number));
  if (ambiguous.size > 0 && leavesOf(result).some(leaf => leaf instanceof ExactNumber && ambiguous.has(Number(leaf))))
    throw refusalOf('to_number');
  return result;
}

const refusalOf = (functions: string): OperandError =>
  new OperandError(
    `the query would lose digits of an integer beyond 2^53 in ${functions}`,
    "select the values with the query, and go on with a filter such as `| map('string')`, `| map('int')` or `| sum`",
  );

function orFailure(find: () => unknown): unknown {
  try {
    return find();
  } catch (error) {
    // The library's message is safe to show: it quotes the query, not the value.
    throw new OperandError(`the query fails: ${messageOf(error)}`, 'see jmespath.org');
  }
}

function leavesOf(value: Value): readonly Value[] {
  return isList(value) || isMap(value) ? Object.values(value).flatMap(leavesOf) : [value];
}

const longIntegersIn = (values: readonly Value[]): readonly bigint[] =>
  values.flatMap(value => toLargeBigInt(value) ?? []).filter(integer => !Number.isSafeInteger(Number(integer)));

/**
 * Gives each long integer a nearby number of its own, in the same order. One that is `written` in the query gets the
 * number that the library reads there, and its neighbours make room.
 */
function standInsFor(integers: readonly bigint[], written: ReadonlySet<bigint>): ReadonlyMap<bigint, number> {
  const sorted = [...new Set(integers).union(written)].sort((a, b) => Number(a - b));
  const step = (number: number): number => Math.abs(number) * Number.EPSILON;
  const standIns = new Map<bigint, number>();
  let below = -Number.MAX_VALUE;
  for (const integer of sorted) {
    below = written.has(integer) ? Number(integer) : Math.max(Number(integer), below + step(below));
    standIns.set(integer, below);
  }
  let above = Number.MAX_VALUE;
  for (const [integer, standIn] of [...standIns].toReversed()) {
    above = standIn < above ? standIn : above - step(above);
    if (written.has(integer) && above !== standIn)
      throw new OperandError('the query cannot tell its integers beyond 2^53 apart', 'select them with `selectattr`');
    standIns.set(integer, above);
  }
  return standIns;
}

/** The lists and maps of the input by their copies, so that one that a query returns whole is exactly as it was. */
const sources = new WeakMap<object, Value>();

function forLibrary(value: Value, disguise: Disguise): unknown {
  if (value instanceof ExactNumber || typeof value === 'number') return disguise(value);
  if (!isList(value) && !isMap(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, forLibrary(inner, disguise)] as const);
  const copy = isList(value)
    ? entries.map(([, inner]) => inner)
    : Object.setPrototypeOf(Object.fromEntries(entries), BARE_MAP);
  sources.set(copy, value);
  return copy;
}

function isMarked(number: number, { boxed, inverted, named, counts }: FloatMarks): boolean {
  const isIn = (box: unknown): boolean => box instanceof Number && Number(box) === number;
  return isIn(boxed) || (named.has(number) ? inverted === number && !counts : isIn(inverted));
}

/** `marks` are those of this part of the result. `originals` has the long integers by their stand-ins. */
function fromLibrary(found: unknown, marks: FloatMarks, originals: ReadonlyMap<number, bigint>): Value {
  if (typeof found === 'boolean' || typeof found === 'string') return found;
  if (typeof found === 'number') {
    const original = originals.get(found);
    if (original !== undefined) return integerOf(original);
    return isMarked(found, marks) ? floatOf(found) : found;
  }
  if (typeof found !== 'object' || found === null) return null;
  const source = sources.get(found);
  if (source !== undefined) return source;
  const convert = (inner: unknown, key: string | number): Value =>
    fromLibrary(inner, { ...marks, boxed: Object(marks.boxed)[key], inverted: Object(marks.inverted)[key] }, originals);
  if (Array.isArray(found)) return found.map(convert);
  return mapFrom(Object.entries(found).map(([key, inner]) => [key, convert(inner, key)]));
}
