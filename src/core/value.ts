import { orUndefined } from './limits/or-undefined.ts';

/**
 * A value that is not known, because the task that provides it was not run (check mode, an unreachable host).
 * Expressions that use it are unknown too, and a task whose `when` is unknown is reported as dependent on it, never as
 * done or skipped.
 */
export class Unknown {
  /** Describes the missing result that the value depends on, such as "the result of Add node002 as a learner". */
  readonly dependsOn: string;
  constructor(dependsOn: string) {
    this.dependsOn = dependsOn;
  }
}

/** A hidden value of a completed task, which a resume cannot obtain again. An expression that uses it stops the run. */
export class LostValue extends Unknown {
  readonly origin: { readonly task: string; readonly name: string; readonly host: string };
  /** True if the task may run again without the user's permission. */
  readonly isRepeatable: boolean;
  /** For a read: the name of the later task that may have changed its subject. */
  readonly outdatedBy: string | undefined;

  constructor(origin: LostValue['origin'], isRepeatable = false, outdatedBy?: string) {
    const cause = outdatedBy === undefined ? '' : ` (“${outdatedBy}” may have changed it since)`;
    super(`the result of “${origin.name}” on ${origin.host}${cause}`);
    this.origin = origin;
    this.outdatedBy = outdatedBy;
    this.isRepeatable = isRepeatable;
  }
}

/** In a result that is known only in part, the unknown value under this key stands for all fields that are not listed. */
export const OTHER_FIELDS = '\u0001other';

/**
 * A number whose written form a JavaScript number would lose: an integer beyond 2^53, such as an etcd ID, a float
 * such as `8.0`, or an octal such as `0644`. In JSON it becomes a string with its original spelling, and
 * `ansible/forms.ts` restores it.
 */
export class ExactNumber {
  readonly #written: string;
  readonly #text: string;

  constructor(written: string) {
    this.#written = written;
    this.#text = /^0[0-7]+$/.test(written) ? String(Number.parseInt(written, 8)) : written;
  }

  /** The value as an integer, or undefined if it is a float. */
  get whole(): bigint | undefined {
    return /[.e]/.test(this.#text) ? undefined : BigInt(this.#text);
  }

  valueOf(): number {
    return Number(this.#text);
  }

  toString(): string {
    return this.#text;
  }

  toJSON(): string {
    return this.#written;
  }
}

/** A value of the expression language: a JSON value, an exact number, or unknown. */
export type Value = null | boolean | number | string | readonly Value[] | ValueMap | ExactNumber | Unknown;
export interface ValueMap {
  readonly [key: string]: Value;
}

/** Marks a parameter to be omitted: `mode: "{{ mode | default(omit) }}"`. */
export const OMIT = '\u0001omit';

/** A JSON value, for everything that crosses a boundary (events, the journal, module parameters). */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

export type JsonMap = { readonly [key: string]: Json };

/** Returns undefined if the text is not JSON. */
export const parseJson = (text: string): Json | undefined => orUndefined(() => JSON.parse(text));

/** True for an object that is not a list. */
export function isRecord(value: Json | undefined): value is JsonMap;
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>>;
export function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value if it is a map, and otherwise an empty map. */
export const mapIn = (value: unknown): JsonMap => (isRecord(value) ? (value as JsonMap) : {});

export function isMap(value: Value): value is ValueMap {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return !(value instanceof Unknown) && !(value instanceof ExactNumber);
}

/** A key of a map. It is stored as a string. */
export type Key = string | number | ExactNumber;

/** Converts a number, as Python writes it, to a plain one if that loses nothing. */
export function numberFrom(written: string): number | ExactNumber {
  const number = Number(written);
  const isPlain = !Number.isInteger(number) || (Number.isSafeInteger(number) && /^-?\d+$/.test(written));
  return isPlain ? number : new ExactNumber(written);
}

/** Records which keys of each map are numbers rather than strings. */
const numberKeys = new WeakMap<object, ReadonlySet<string>>();

/**
 * Makes a map that keeps the order of its entries, which an object alone does not do for keys that look like numbers.
 */
export function mapFrom<T>(entries: Iterable<readonly [Key, T]>): Record<string, T> {
  const all = [...entries];
  const plain: Record<string, T> = Object.fromEntries(all);
  if (!all.some(([key]) => typeof key !== 'string' || /^\d/.test(key))) return plain;
  const order = new Set(all.map(([key]) => String(key)));
  const ownKeys = (map: object) =>
    [...new Set([...order, ...Reflect.ownKeys(map)])].filter(key => Object.hasOwn(map, key));
  const map =
    [...order].join('\n') === Object.keys(plain).join('\n') ? plain : new Proxy<Record<string, T>>(plain, { ownKeys });
  numberKeys.set(map, new Set(all.flatMap(([key]) => (typeof key === 'string' ? [] : String(key)))));
  return map;
}

/** Returns the entries of a map, with numeric keys converted back to numbers. */
export function entriesOf(map: ValueMap): [Key, Value][] {
  const numbers = numberKeys.get(map);
  // For a large map, this is several times as fast as `Object.entries`.
  return Object.keys(map).map(key => [numbers?.has(key) ? numberFrom(key) : key, map[key] as Value]);
}

/**
 * Returns the keys of a map, with numeric keys as numbers. It does not read the values, because that could evaluate
 * them.
 */
export function keysOfMap(map: ValueMap): readonly Key[] {
  const numbers = numberKeys.get(map);
  return Object.keys(map).map(key => (numbers?.has(key) ? numberFrom(key) : key));
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

/**
 * Freezes those lists and maps in a new value that are ordinary JSON at any depth. A fact that grows in a loop is handled
 * again with each item, and what is sealed then needs neither a copy nor a search. Returns true if all of it is JSON.
 */
export function seal(value: Value): boolean {
  if (typeof value !== 'object' || value === null || isSealed(value)) return true;
  if (!isList(value) && !isMap(value)) return false;
  const parts = isList(value) ? value : Object.values(value);
  const isJson = parts.filter(seal).length === parts.length && !numberKeys.has(value);
  if (isJson) Object.freeze(value);
  return isJson;
}

export const isSealed = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && !Object.isExtensible(value);

/** Returns the strings and numbers in a value, at any depth. */
export function scalarsIn(value: Value): readonly (string | number)[] {
  if (typeof value === 'string' || typeof value === 'number') return [value];
  if (isList(value)) return value.flatMap(scalarsIn);
  return isMap(value) ? Object.values(value).flatMap(scalarsIn) : [];
}

/** The first unknown value in a value, at any depth. */
export function unknownIn(value: Value): Unknown | undefined {
  if (value instanceof Unknown) return value;
  if (isSealed(value) || (!isList(value) && !isMap(value))) return undefined;
  for (const item of isList(value) ? value : Object.values(value)) {
    const found = unknownIn(item);
    if (found) return found;
  }
  return undefined;
}

/** Deep-merges two maps. If either value is not a map, `higher` wins. */
export function mergedMaps(lower: Value | undefined, higher: Value): Value {
  if (lower === undefined || !isMap(lower) || !isMap(higher)) return higher;
  const merged = Object.entries(higher).map(([key, value]) => [
    key,
    mergedMaps(Object.hasOwn(lower, key) ? lower[key] : undefined, value),
  ]);
  return { ...lower, ...Object.fromEntries(merged) };
}

/**
 * Compares strings by their code units. `localeCompare` would first load the data of all locales, which takes 10 ms.
 */
export function compareTexts(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/** Stands for an unknown value in events. */
export const UNKNOWN_TEXT = '(unknown)';
