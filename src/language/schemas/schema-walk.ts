import { memoizeByObject } from '../../core/cache/memoize.ts';
import { isRecord } from '../../core/value.ts';

/** A loosely typed JSON Schema, which is sufficient for traversing it. */
export type Schema = Readonly<Record<string, unknown>>;

/**
 * Flattens a schema into the subschemas of its `anyOf`, `oneOf` and `allOf`. Returns the schema itself if it has none.
 */
export function alternativesOf(schema: unknown): readonly Schema[] {
  return isRecord(schema) ? flattened(schema) : [];
}

const flattened = memoizeByObject((schema: Schema): readonly Schema[] => {
  const parts = [schema.anyOf, schema.oneOf, schema.allOf].flatMap(list => (Array.isArray(list) ? list : []));
  return parts.length === 0
    ? [schema]
    : [...(isRecord(schema.properties) ? [schema] : []), ...parts.flatMap(alternativesOf)];
});

/** Returns the schemas of a map entry or list item, or an empty list if they are unknown. */
export function childSchemas(schemas: readonly Schema[], key: string): readonly unknown[] {
  return schemas.flatMap(alternativesOf).flatMap(schema => {
    if (isRecord(schema.properties) && Object.hasOwn(schema.properties, key)) return [schema.properties[key]];
    if (isRecord(schema.patternProperties)) {
      const found = Object.entries(schema.patternProperties).filter(([pattern]) => new RegExp(pattern, 'u').test(key));
      if (found.length > 0) return found.map(([, value]) => value);
    }
    if (isRecord(schema.additionalProperties)) return [schema.additionalProperties];
    return isRecord(schema.items) && /^\d+$/.test(key) ? [schema.items] : [];
  });
}

/** Returns the schemas that apply at a path. */
export function at(schema: unknown, path: readonly string[]): readonly Schema[] {
  let schemas = isRecord(schema) ? [schema] : [];
  for (const key of path) schemas = childSchemas(schemas, key).filter(isRecord);
  return schemas;
}

/** Returns the property names that the schemas declare. */
export function keysOf(schemas: readonly Schema[]): readonly string[] {
  return schemas.flatMap(alternativesOf).flatMap(s => (isRecord(s.properties) ? Object.keys(s.properties) : []));
}
