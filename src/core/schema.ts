import type * as typebox from 'typebox';

export type { Static, TObject, TSchema } from 'typebox';

const optional = new WeakSet<object>();

function objectOf(properties: Readonly<Record<string, object>>, options?: object): object {
  const required = Object.keys(properties).filter(name => !optional.has(properties[name] ?? {}));
  return { type: 'object', ...(required.length > 0 ? { required } : {}), properties, ...options };
}

function optionalOf(schema: object): object {
  const copy = { ...schema };
  optional.add(copy);
  return copy;
}

const builders = {
  Array: (items: object, options?: object) => ({ type: 'array', items, ...options }),
  Boolean: (options?: object) => ({ type: 'boolean', ...options }),
  Enum: (values: readonly unknown[], options?: object) => ({ enum: values, ...options }),
  Integer: (options?: object) => ({ type: 'integer', ...options }),
  Literal: (value: unknown, options?: object) => ({ type: typeof value, const: value, ...options }),
  Null: (options?: object) => ({ type: 'null', ...options }),
  Number: (options?: object) => ({ type: 'number', ...options }),
  Object: objectOf,
  Optional: optionalOf,
  Record: (_names: object, values: object, options?: object) => ({
    type: 'object',
    patternProperties: { '^.*$': values },
    ...options,
  }),
  String: (options?: object) => ({ type: 'string', ...options }),
  Union: (anyOf: readonly object[], options?: object) => ({ anyOf, ...options }),
  Unknown: (options?: object) => ({ ...options }),
  Unsafe: (schema: object) => schema,
};

/**
 * A lightweight replacement for typebox's schema builders, with the same types. All modules build their schemas at
 * every start, and typebox takes several times as long, because it adds metadata that quorate does not use.
 */
export const Type = builders as unknown as Pick<typeof typebox, keyof typeof builders>;

/** An object that refuses other properties than these, so that a misspelt parameter is an error. */
export function closedObject<Properties extends typebox.TProperties>(
  properties: Properties,
): typebox.TObject<Properties> {
  return Type.Object(properties, { additionalProperties: false });
}
