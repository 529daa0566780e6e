import type { Module } from '../core/module.ts';
import { isRecord } from '../core/value.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import { writtenSchema } from '../sdk/custom/params.ts';
import { isOwnKeyword, mapSubschemas } from './schema-dialects.ts';

export const ref = (name: string): Schema => ({ $ref: `#/$defs/${name}` });

/** Allows an expression instead of the value. */
export const orExpression = (schema: Schema): Schema => ({ anyOf: [schema, ref('expression')] });

/**
 * Schema definitions for the ways in which a playbook may write a value, given that parameters are converted as in
 * Ansible (`core/parameters/convert.ts`).
 */
export const valueDefs: Schema = {
  expression: { type: 'string', pattern: '\\{[{%#]', description: 'An expression in {{ }}, or statements in {% %}.' },
  // This avoids `type: null`, because editors would then suggest null as a value.
  unset: { not: { type: ['string', 'number', 'boolean', 'array', 'object'] } },
  open: { description: 'An expression, or no value.', anyOf: [ref('expression'), ref('unset')] },
  scalar: { not: { type: ['array', 'object'] } },
  pairs: { description: 'Parameters as name=value.', anyOf: [{ type: 'string', pattern: '=' }, ref('open')] },
  convertible: { anyOf: [{ type: ['number', 'boolean'] }, ref('open')] },
  numberText: { type: 'string', pattern: '^\\s*[-+]?(0[xob][\\da-fA-F_]+|[\\d_.:]+([eE][-+]?\\d+)?)\\s*$' },
  booleanText: {
    type: 'string',
    pattern: '^([Yy]([Ee][Ss])?|[Nn][Oo]?|[Oo]([Nn]|[Ff]{2})|[Tt]([Rr][Uu][Ee])?|[Ff]([Aa][Ll][Ss][Ee])?|[01](\\.0)?)$',
  },
  boolean: {
    anyOf: [{ type: 'boolean' }, ref('booleanText'), { type: 'integer', minimum: 0, maximum: 1 }, ref('open')],
  },
};

/**
 * Widens a parameter's schema to all forms that a playbook may write. The description and default stay at the top
 * level, where editors show them.
 */
function writable(schema: Schema, widen = withConversions): Schema {
  const { description, default: fallback, ...constraints } = schema;
  const about = Object.entries({ description, default: fallback }).filter(([, value]) => value !== undefined);
  if (schema['x-quorate-expression'] === true) return Object.fromEntries(about);
  const standard = Object.fromEntries(Object.entries(constraints).filter(([key]) => !isOwnKeyword(key)));
  return { ...Object.fromEntries(about), ...widen(standard) };
}

/** The fields of a parameter are not converted, so each has its own type or is an expression. */
function withoutConversions(schema: Schema): Schema {
  return orExpression(mapSubschemas(schema, field => writable(field, withoutConversions)));
}

function withConversions(schema: Schema): Schema {
  const typed = mapSubschemas(schema, part => writable(part, schema.properties ? withoutConversions : withConversions));
  const or = (...others: readonly Schema[]): Schema => ({ anyOf: [typed, ...others, ref('open')] });
  if (Array.isArray(schema.enum)) return schema.enum.every(isWord) ? or() : or(ref('scalar'));
  switch (schema.type) {
    case undefined:
      return schema.const === undefined ? typed : or();
    case 'boolean':
      return ref('boolean');
    case 'string':
      return Object.keys(schema).length === 1 ? ref('scalar') : { anyOf: [typed, ref('convertible')] };
    case 'integer':
    case 'number':
      return or(ref('numberText'));
    case 'array':
      return isRecord(schema.items) && schema.items.type === 'object' ? or() : or(ref('scalar'));
    default:
      return or();
  }
}

/** True for a string that does not look like a YAML number or boolean. */
const isWord = (value: unknown): boolean =>
  typeof value === 'string' && !/^(?:[\d.]+|[ynft]|yes|no|on|off|true|false)$/i.test(value);

function aliasesOf(schema: unknown): readonly string[] {
  const aliases = isRecord(schema) ? schema['x-quorate-aliases'] : undefined;
  return Array.isArray(aliases) ? aliases : [];
}

/**
 * Returns the schema for the value of the module's key in a task. No parameter is required there, because `args` or the
 * `module_defaults` of another file can give it. Its description ends with the module's first example.
 */
export function argsOf(module: Module): Schema {
  const { required: _, properties = {}, ...rest } = writtenSchema(module.params);
  const written = isRecord(properties) ? Object.entries(properties) : [];
  const named = written.flatMap(([name, schema]) => [name, ...aliasesOf(schema)].map(each => [each, schema] as const));
  const map = mapSubschemas({ ...rest, properties: Object.fromEntries(named) }, part => writable(part));
  const example = module.examples[0];
  const shown = example ? `\n\n\`\`\`yaml\n${example.yaml.trim()}\n\`\`\`` : '';
  return {
    title: module.name,
    description: module.summary,
    markdownDescription: `${module.summary}\n\n${module.description}${shown}`,
    ...map,
    // A string can hold the free-form argument, `name=value` pairs, or an expression for all parameters.
    ...(module.freeForm
      ? { type: ['object', 'string', 'number', 'boolean', 'null'] }
      : { type: ['object', 'string', 'null'], pattern: '=|\\{[{%]' }),
  };
}

/** For each required parameter of a module, its name and its aliases. */
export function requiredNamesOf(module: Module): readonly (readonly string[])[] {
  const { required, properties } = writtenSchema(module.params);
  if (!Array.isArray(required) || !isRecord(properties)) return [];
  return Object.entries(properties).flatMap(([name, schema]) =>
    required.includes(name) ? [[name, ...aliasesOf(schema)]] : [],
  );
}
