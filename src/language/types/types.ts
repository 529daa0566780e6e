import type { Span } from '../../core/source.ts';
import { ExactNumber, isList, isMap, Unknown, type Value } from '../../core/value.ts';

/** A part of a condition that must be true for the whole to be true. */
export interface Conjunct {
  /** The source text of the condition. */
  readonly text: string;
  /** A normalized form that does not depend on formatting. */
  readonly identity: string;
}

/** The reason why a registered result may lack the fields that its module returns. */
export interface MaybeUndefined {
  readonly because: 'skipped' | 'failed' | 'unreached' | 'untagged';
  /** The location at which the result is registered. */
  readonly at: Span;
  /** The conditions that must all be true for the task to run. They are set if the task may have been skipped. */
  readonly unless?: readonly Conjunct[];
  /** If true, any condition around the use suppresses the warning. */
  readonly yieldsToAnyCondition?: true;
}

/** A property of a map type. `optional` is true if it may be absent. */
export interface Property {
  readonly type: Type;
  readonly optional: boolean;
  /** True for a rarely used property, which messages leave out when they list the others. */
  readonly isUnlisted?: true;
}

/**
 * The static type of a value. `any` (from a schema that allows everything) and `unknown` (known only at run time) are
 * compatible with all types and have every attribute, so that only definite mistakes are errors.
 */
export type Type =
  | { readonly kind: 'any' }
  | { readonly kind: 'unknown'; readonly dependsOn: string }
  | { readonly kind: 'null' }
  | { readonly kind: 'boolean' }
  | { readonly kind: 'integer' }
  | { readonly kind: 'number' }
  /** A string. If `values` is set, it lists all possible values. `isFalseWord` marks an input such as `-e wipe=no`. */
  | { readonly kind: 'string'; readonly values?: readonly string[]; readonly isFalseWord?: true }
  | { readonly kind: 'list'; readonly items: Type }
  /**
   * A map. `rest` is the type of unlisted properties, and is absent if there are none. `doubt` is set for a task result
   * that may lack most of its properties.
   */
  | {
      readonly kind: 'map';
      readonly properties: ReadonlyMap<string, Property>;
      readonly rest?: Type | undefined;
      readonly doubt?: MaybeUndefined;
    }
  /** A union of types. The empty union is the item type of an empty list. */
  | { readonly kind: 'union'; readonly of: readonly Type[] };

export const anything: Type = { kind: 'any' };
export const nothing: Type = { kind: 'union', of: [] };
export const nullType: Type = { kind: 'null' };
export const booleanType: Type = { kind: 'boolean' };
export const integerType: Type = { kind: 'integer' };
export const numberType: Type = { kind: 'number' };
export const stringType: Type = { kind: 'string' };
export const anyMap: Type = { kind: 'map', properties: new Map(), rest: anything };
export const anyList: Type = { kind: 'list', items: anything };

export const unknownUntilRun = (dependsOn: string): Type => ({ kind: 'unknown', dependsOn });
export const listOf = (items: Type): Type => ({ kind: 'list', items });
export const oneOf = (...values: readonly string[]): Type => ({ kind: 'string', values });
/** Builds a map type with exactly these properties, all of them required. */
export const recordOf = (properties: Readonly<Record<string, Type>>): Type => ({
  kind: 'map',
  properties: new Map(Object.entries(properties).map(([name, type]) => [name, { type, optional: false }])),
});
/** Builds a map type with arbitrary keys and values of one type. */
export const mapOf = (rest: Type): Type => ({ kind: 'map', properties: new Map(), rest });

/** True for `any` and `unknown`, which allow every use. */
export function isOpen(type: Type): boolean {
  return type.kind === 'any' || type.kind === 'unknown';
}

/** Returns the members of a union, or a list with just the type itself. */
export function alternatives(type: Type): readonly Type[] {
  return type.kind === 'union' ? type.of : [type];
}

/** Returns the possible string values of a type, or undefined if they are unknown. */
export function stringValuesOf(type: Type): readonly string[] | undefined {
  const found = alternatives(type).map(one => (one.kind === 'string' ? one.values : undefined));
  return found.length === 0 || found.includes(undefined) ? undefined : found.flatMap(texts => texts ?? []);
}

/** Returns the types that the values of a map can have. */
export function valueTypesOf({ properties, rest }: Extract<Type, { kind: 'map' }>): readonly Type[] {
  return [...properties.values().map(({ type }) => type), ...(rest ? [rest] : [])];
}

function sameType(a: Type, b: Type): boolean {
  if (a === b) return true;
  if (a.kind === 'string' && b.kind === 'string') return a.values?.join('\0') === b.values?.join('\0');
  if (a.kind === 'list' && b.kind === 'list') return sameType(a.items, b.items);
  if (a.kind === 'map' || b.kind === 'map' || a.kind === 'union' || b.kind === 'union') return false;
  return a.kind === b.kind;
}

/** Each of thousands of records may have its own type. A repeated alternative does no harm, but comparing them all does. */
const COMPARED_ALTERNATIVES = 32;

/** Builds a union type. `any` and `unknown` absorb all others, and string literal types are merged. */
export function union(...types: readonly Type[]): Type {
  const flat = types.some(({ kind }) => kind === 'union') ? types.flatMap(alternatives) : types;
  const open = flat.find(isOpen);
  if (open) return open;
  const kept: Type[] = [];
  const strings = flat.filter(t => t.kind === 'string');
  if (strings.length > 0) {
    const values = new Set<string>();
    for (const s of strings) for (const v of s.values ?? []) values.add(v);
    kept.push(strings.some(s => s.values === undefined) ? stringType : oneOf(...values));
  }
  for (const type of flat)
    if (type.kind !== 'string' && !kept.slice(-COMPARED_ALTERNATIVES).some(k => sameType(k, type))) kept.push(type);
  const [only] = kept;
  return kept.length === 1 && only ? only : { kind: 'union', of: kept };
}

/** True if some value of type `actual` could also be of type `wanted`. */
export function fits(actual: Type, wanted: Type): boolean {
  if (isOpen(actual) || isOpen(wanted)) return true;
  if (actual.kind === 'union') return actual.of.length === 0 || actual.of.some(a => fits(a, wanted));
  if (wanted.kind === 'union') return wanted.of.some(w => fits(actual, w));
  if (actual.kind === 'list' && wanted.kind === 'list') return fits(actual.items, wanted.items);
  if (actual.kind === 'map' && wanted.kind === 'map') return mapFits(actual, wanted);
  if (actual.kind === 'string' && wanted.kind === 'string') {
    const { values } = wanted;
    return !actual.values || !values || actual.values.some(v => values.includes(v));
  }
  const numeric = (t: Type) => t.kind === 'integer' || t.kind === 'number';
  return actual.kind === wanted.kind || (numeric(actual) && numeric(wanted));
}

function mapFits(actual: Type & { kind: 'map' }, wanted: Type & { kind: 'map' }): boolean {
  for (const [name, property] of wanted.properties) {
    const given = actual.properties.get(name);
    if (given ? !fits(given.type, property.type) && !given.optional : !property.optional && !actual.rest) return false;
  }
  for (const [name, given] of actual.properties) {
    if (wanted.properties.has(name) || given.optional) continue;
    if (!wanted.rest || !fits(given.type, wanted.rest)) return false;
  }
  return true;
}

/** Describes a type for messages, such as "a list of strings" or "a map with id, name". */
export function describe(type: Type): string {
  switch (type.kind) {
    case 'any':
      return 'any value';
    case 'unknown':
      return `a value that is known only after ${type.dependsOn}`;
    case 'null':
      return 'none';
    case 'boolean':
      return 'a boolean';
    case 'integer':
      return 'an integer';
    case 'number':
      return 'a number';
    case 'string':
      if (!type.values) return 'a string';
      if (type.values.length > 8) return `one of ${type.values.length} strings`;
      return (type.values.length > 1 ? 'one of ' : '') + type.values.map(v => JSON.stringify(v)).join(', ');
    case 'list':
      return isOpen(type.items) || type.items.kind === 'union' ? 'a list' : `a list of ${plural(type.items)}`;
    case 'map': {
      const names = [...type.properties].flatMap(([name, { isUnlisted }]) => (isUnlisted ? [] : name));
      return names.length > 0 && names.length <= 8 ? `a map with ${names.join(', ')}` : 'a map';
    }
    case 'union':
      return type.of.map(describe).join(' or ') || 'nothing';
  }
}

function plural(type: Type): string {
  if (type.kind === 'string') return 'strings';
  return type.kind === 'null' ? 'none' : `${type.kind}s`;
}

/** Infers the type of a concrete value. */
export function typeOfValue(value: Value): Type {
  if (value === null) return nullType;
  if (value instanceof Unknown) return unknownUntilRun(value.dependsOn);
  if (typeof value === 'boolean') return booleanType;
  if (typeof value === 'number') return Number.isInteger(value) ? integerType : numberType;
  if (value instanceof ExactNumber) return value.whole === undefined ? numberType : integerType;
  if (typeof value === 'string') return oneOf(value);
  if (isList(value)) return listOf(union(...value.map(typeOfValue)));
  if (!isMap(value)) return anything;
  const properties = Object.entries(value).map(([name, v]): [string, Property] => [
    name,
    { type: typeOfValue(v), optional: false },
  ]);
  return { kind: 'map', properties: new Map(properties) };
}

/** Returns the type of a map's keys. A key made of digits can be a number, and so can any key of an unknown map. */
export function keyTypeOf(type: Type): Type {
  if (type.kind !== 'map' || (type.rest && isOpen(type.rest))) return anything;
  return type.properties.keys().some(key => /^-?[\d.]+$/.test(key)) ? anything : stringType;
}

/**
 * Returns the item type for a loop over this type, which yields a list's items, a map's keys or a string's characters.
 */
export function itemsOf(type: Type): Type {
  if (isOpen(type)) return type;
  const items = alternatives(type).flatMap(t => {
    if (t.kind === 'list') return [t.items];
    if (t.kind === 'map') return [keyTypeOf(t)];
    return t.kind === 'string' ? [stringType] : [];
  });
  const found = union(...items);
  return alternatives(found).length === 0 ? anything : found;
}

/** Widens string literal types to `string`, since a variable set to `fast` can be set to other strings too. */
export function widen(type: Type): Type {
  switch (type.kind) {
    case 'string':
      return stringType;
    case 'list':
      return listOf(widen(type.items));
    case 'map': {
      const properties = [...type.properties].map(([name, p]): [string, Property] => [
        name,
        { type: widen(p.type), optional: p.optional },
      ]);
      return { kind: 'map', properties: new Map(properties), rest: type.rest && widen(type.rest) };
    }
    case 'union':
      return union(...type.of.map(widen));
    default:
      return type;
  }
}
