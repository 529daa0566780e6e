import { isRecord, type Json } from '../../core/value.ts';
import type { Schema } from './schema-walk.ts';

const types: Readonly<Record<string, Schema>> = {
  str: { type: 'string' },
  path: { type: 'string' },
  int: { type: 'integer' },
  float: { type: 'number' },
  bool: { type: 'boolean' },
  list: { type: 'array' },
  dict: { type: 'object', additionalProperties: true },
  raw: {},
  // These types accept any value, because Ansible converts it when the role starts.
  json: {},
  jsonarg: {},
  bytes: {},
  bits: {},
};

export const optionTypes: readonly string[] = Object.keys(types);

/** Converts an option from a role's argument specs to a JSON Schema. As in Ansible, the type defaults to `str`. */
export function schemaOfOption(option: Json): Schema {
  if (!isRecord(option)) return {};
  const { type = 'str', elements, choices, options } = option;
  if (type !== 'list' && Array.isArray(choices) && choices.every(choice => typeof choice === 'string'))
    return { enum: choices };
  const base = types[String(type)] ?? {};
  if (type === 'list') return { ...base, items: schemaOfOption({ type: elements ?? 'raw', options: options ?? null }) };
  if (type !== 'dict' || !isRecord(options)) return base;
  const properties = Object.fromEntries(Object.entries(options).map(([name, one]) => [name, schemaOfOption(one)]));
  return { type: 'object', properties };
}
