import type { Renames } from './former-names.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns a copy of `value` in which each renamed field appears under both its current and its former name. */
export function withBothNames<T extends object>(value: T, renames: Renames): T {
  const given = new Map<string, unknown>(Object.entries(value));
  const added: Record<string, unknown> = {};
  for (const [name, { was = name, inside = {} }] of Object.entries(renames)) {
    const field = given.get(name) ?? given.get(was);
    if (field === undefined) continue;
    added[name] = inField(field, inside);
    added[was] = added[name];
  }
  return { ...value, ...added };
}

function inField(field: unknown, renames: Renames): unknown {
  if (Array.isArray(field)) return field.map(item => inField(item, renames));
  return isFields(field) ? withBothNames(field, renames) : field;
}

/**
 * Returns the schema for the result of `withBothNames`. The former name of a required field is required only with
 * `isAlwaysAdded`.
 */
export function schemaWithBothNames<S extends object>(schema: S, renames: Renames, isAlwaysAdded = false): S {
  const { anyOf, items, properties, required } = Object.fromEntries(Object.entries(schema));
  const below = (part: object, inside: Renames): object => schemaWithBothNames(part, inside, isAlwaysAdded);
  if (Array.isArray(anyOf)) return { ...schema, anyOf: anyOf.map(one => below(one, renames)) };
  if (isFields(items)) return { ...schema, items: below(items, renames) };
  if (!isFields(properties)) return schema;
  const all = { ...properties };
  const needed: string[] = Array.isArray(required) ? [...required] : [];
  for (const [name, { was, inside = {} }] of Object.entries(renames)) {
    const property = properties[name];
    if (!isFields(property)) continue;
    const both = below(property, inside);
    all[name] = both;
    if (was === undefined) continue;
    all[was] = { ...both, description: `The former name of \`${name}\`.` };
    if (isAlwaysAdded && needed.includes(name)) needed.push(was);
  }
  return { ...schema, properties: all, ...(needed.length > 0 && { required: needed }) };
}
