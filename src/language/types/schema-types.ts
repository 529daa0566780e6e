import { memoizeByObject } from '../../core/cache/memoize.ts';
import { isRecord, type Json } from '../../core/value.ts';
import {
  anything,
  booleanType,
  integerType,
  listOf,
  nullType,
  numberType,
  type Property,
  stringType,
  type Type,
  typeOfValue,
  union,
} from './types.ts';

type Schema = Readonly<Record<string, unknown>>;

/**
 * Converts a JSON Schema, such as a typebox object, to a type. An object has only its listed properties unless
 * `additionalProperties` allows more, because a module returns only the fields that it declares. Unsupported constructs
 * become `any`.
 */
export function fromSchema(schema: unknown): Type {
  return isRecord(schema) ? knownTypeOf(schema) : anything;
}

const knownTypeOf = memoizeByObject(typeOf);

function typeOf(schema: Schema): Type {
  if ('const' in schema) return ofConstants([schema.const]);
  if (Array.isArray(schema.enum)) return ofConstants(schema.enum);
  const choices = schema.anyOf ?? schema.oneOf;
  if (Array.isArray(choices)) return choices.length > 0 ? union(...choices.map(fromSchema)) : anything;
  const { type } = schema;
  if (Array.isArray(type)) return union(...type.map(one => fromSchema({ ...schema, type: one })));
  switch (type) {
    case 'null':
      return nullType;
    case 'boolean':
      return booleanType;
    case 'integer':
      return integerType;
    case 'number':
      return numberType;
    case 'string':
      return stringType;
    case 'array':
      return listOf(itemsOf(schema));
    case 'object':
      return ofObject(schema);
    default:
      return anything;
  }
}

function ofConstants(values: readonly unknown[]): Type {
  const isScalar = (value: unknown): value is Json => typeof value !== 'object' || value === null;
  return union(...values.map(value => (isScalar(value) ? typeOfValue(value) : anything)));
}

function itemsOf(schema: Schema): Type {
  const tuple = schema.prefixItems ?? schema.items;
  return Array.isArray(tuple) ? union(...tuple.map(fromSchema)) : fromSchema(schema.items);
}

function ofObject(schema: Schema): Type {
  const named = isRecord(schema.properties) ? schema.properties : {};
  const required = Array.isArray(schema.required) ? schema.required : [];
  const properties = new Map<string, Property>(
    Object.entries(named).map(([name, property]) => [
      name,
      { type: fromSchema(property), optional: !required.includes(name) },
    ]),
  );
  const more = schema.additionalProperties;
  const patterns = isRecord(schema.patternProperties) ? Object.values(schema.patternProperties) : [];
  if (patterns.length > 0) return { kind: 'map', properties, rest: union(...patterns.map(fromSchema)) };
  const closed = more === false || (more === undefined && properties.size > 0);
  return closed ? { kind: 'map', properties } : { kind: 'map', properties, rest: fromSchema(more) };
}
