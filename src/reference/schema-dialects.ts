// A published schema exists in two forms: with standard keywords only, and with the additional ones that editors read.

import { isRecord } from '../core/value.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';

/**
 * The JSON Schema keywords that contain subschemas: a map of them (`BY_NAME`), or one or a list (`NESTED`). All other
 * keywords hold data.
 */
const BY_NAME = ['properties', 'patternProperties', 'dependentSchemas', '$defs'];
const NESTED = 'items prefixItems contains additionalProperties propertyNames anyOf oneOf allOf not if then else'.split(
  ' ',
);

/**
 * Applies `change` to each direct subschema. Its `name` argument is the subschema's property name, or else its keyword.
 */
export function mapSubschemas(schema: Schema, change: (inner: Schema, name: string) => Schema): Schema {
  const changed = (value: unknown, name: string): unknown => (isRecord(value) ? change(value, name) : value);
  const entries = Object.entries(schema).map(([key, value]) => {
    if (BY_NAME.includes(key) && isRecord(value))
      return [key, Object.fromEntries(Object.entries(value).map(([name, one]) => [name, changed(one, name)]))];
    if (!NESTED.includes(key)) return [key, value];
    return [key, Array.isArray(value) ? value.map(one => changed(one, key)) : changed(value, key)];
  });
  return Object.fromEntries(entries);
}

/** Adds `markdownDescription` to each description with Markdown: some editors show that, and others the plain text. */
export function forEditors(schema: Schema): Schema {
  const inner = mapSubschemas(schema, forEditors);
  const { description } = schema;
  if (typeof description !== 'string' || !description.includes('`')) return inner;
  return { markdownDescription: description, ...inner, description: description.replaceAll('`', '') };
}

/**
 * Converts a schema to a form that a strict validator loads without warnings. quorate's own annotations move into
 * `$comment`.
 */
export function standard(schema: Schema): Schema {
  const { markdownDescription: _, doNotSuggest: __, deprecationMessage, ...rest } = mapSubschemas(schema, standard);
  const own = Object.entries(rest).filter(([key]) => isOwnKeyword(key));
  const result = Object.fromEntries(Object.entries(rest).filter(([key]) => !isOwnKeyword(key)));
  if (own.length > 0) result.$comment = own.map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join('; ');
  if (deprecationMessage !== undefined) result.deprecated = true;
  return withoutUnionType(result);
}

/**
 * True for quorate's own schema keywords: `x-quorate-*`, and `secret`, which marks parameters and results of custom
 * modules.
 */
export const isOwnKeyword = (key: string): boolean => key.startsWith('x-quorate-') || key === 'secret';

/** The keywords that apply to one type only. */
const TYPE_OF_KEYWORD: Readonly<Record<string, string>> = {
  items: 'array',
  pattern: 'string',
  properties: 'object',
  additionalProperties: 'object',
  propertyNames: 'object',
  minProperties: 'object',
};

/** Rewrites a list of types as `anyOf`. Ajv warns about such lists, except for one type and null. */
function withoutUnionType(schema: Schema): Schema {
  const { type: types, ...rest } = schema;
  if (!Array.isArray(types) || types.filter(type => type !== 'null').length < 2) return schema;
  const keywordsOf = (type: unknown): Schema =>
    Object.fromEntries(Object.entries(rest).filter(([key]) => TYPE_OF_KEYWORD[key] === type));
  return { ...keywordsOf(undefined), anyOf: types.map(type => ({ type, ...keywordsOf(type) })) };
}

/** A schema that nothing passes. Validators quote either it or its `not`, so both have the reason. */
export const forbidden = (description: string): Schema => ({ description, not: { description } });

/**
 * Rewrites a schema so that a validator's first message names the mistake, without changing what is valid. A failed
 * `anyOf` is reported as a whole, with the whole value, so only its first choice is left to report errors. For an unknown
 * key, `additionalProperties` makes some validators list all patterns of the known ones.
 */
export function withPlainErrors(schema: Schema): Schema {
  const inner = mapSubschemas(schema, (one, name) => (name === 'if' ? one : withPlainErrors(one)));
  if (inner.additionalProperties === false && inner.patternProperties) {
    // The keyword keeps its place, because validators report in the order of the schema.
    const renamed = (key: string): string => (key === 'additionalProperties' ? 'unevaluatedProperties' : key);
    return Object.fromEntries(Object.entries(inner).map(([key, value]) => [renamed(key), value]));
  }
  const { anyOf, ...rest } = inner;
  if (!Array.isArray(anyOf) || 'if' in rest) return inner;
  const [usual, ...others] = anyOf;
  return { ...rest, if: others.length > 1 ? { anyOf: others } : (others[0] ?? false), else: usual };
}
