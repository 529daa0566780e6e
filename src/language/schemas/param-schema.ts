import { patternFault } from '../../core/parameters/pattern-fault.ts';
import { isRecord, type Json, parseJson } from '../../core/value.ts';
import { meaningOfWord } from '../syntax/parse-values.ts';
import type { Schema } from './schema-walk.ts';

/** The types a param can have. */
export const paramTypes = ['string', 'integer', 'number', 'boolean', 'array', 'object', 'node', 'nodes'] as const;

const NODE = { type: 'string', format: 'node' };

/** JSON Schema equivalents of the `node` and `nodes` types. */
export const nodeTypes: Readonly<Record<string, Schema>> = { node: NODE, nodes: { type: 'array', items: NODE } };

/** True for the schema of a node, or of a list of nodes. */
export const namesNodes = ({ format, items }: Schema): boolean =>
  (isRecord(items) ? items.format : format) === NODE.format;

/** True for a valid inventory host name, or a URL, which identifies a member that has no name yet. */
export const isNodeName = (word: string): boolean =>
  /^(?!-)(?!.*\.\.)[\p{L}\p{N}_.:%-]+$|^https?:\/\/[\w.:[\]-]+$/u.test(word);

/**
 * The keywords allowed in a param's schema: a subset of JSON Schema, plus `secret` and `unlisted`. Each lists the JSON
 * types that its value may have.
 */
export const paramKeywords: Readonly<Record<string, { readonly takes: readonly string[]; readonly about: string }>> = {
  type: { takes: ['string'], about: `One of ${paramTypes.join(', ')}.` },
  description: { takes: ['string'], about: 'The description that is shown in the reference.' },
  default: {
    takes: ['string', 'number', 'boolean', 'null', 'array', 'object'],
    about:
      'The value if none is given, which may be an expression over earlier inputs. `null` makes the input optional.',
  },
  secret: { takes: ['boolean'], about: 'Masks the value wherever it appears.' },
  unlisted: { takes: ['boolean'], about: 'A `node`, or one of `nodes`, need not be in the inventory.' },
  enum: { takes: ['array'], about: 'The values allowed.' },
  pattern: { takes: ['string'], about: 'A regular expression that a string must match.' },
  minLength: { takes: ['number'], about: 'The minimum length of a string.' },
  maxLength: { takes: ['number'], about: 'The maximum length of a string.' },
  minimum: { takes: ['number'], about: 'The smallest allowed value.' },
  maximum: { takes: ['number'], about: 'The largest allowed value.' },
  items: { takes: ['object'], about: 'The schema of the items of an array.' },
  minItems: { takes: ['number'], about: 'The minimum number of items.' },
  maxItems: { takes: ['number'], about: 'The maximum number of items.' },
  uniqueItems: { takes: ['boolean'], about: 'Forbids duplicate items.' },
  properties: { takes: ['object'], about: 'The schemas of the properties of an object.' },
  required: { takes: ['array'], about: 'The required properties.' },
  additionalProperties: { takes: ['boolean'], about: 'Whether an object may have other properties.' },
};

export function jsonType(value: Json): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Validates a param's value. Returns an error worded to follow the param's name, or undefined if it is valid. */
export function faultOf(schema: Schema, value: Json): string | undefined {
  const { type } = schema;
  const wrong = `must be ${article(String(type))}, not ${JSON.stringify(value)}`;
  if (typeof value === 'string' && (type === 'integer' || type === 'number') && isLong(value))
    return 'is beyond 2^53, where a number loses digits; declare it with `type: string`';
  if (type === 'integer' ? !Number.isInteger(value) : type !== undefined && jsonType(value) !== type) return wrong;
  if (Array.isArray(schema.enum) && !schema.enum.some(allowed => same(allowed, value))) {
    return `must be one of ${schema.enum.map(String).join(', ')}, not ${JSON.stringify(value)}`;
  }
  if (typeof value === 'string') return faultOfText(schema, value);
  if (typeof value === 'number') return outside(value, schema.minimum, schema.maximum, '');
  if (Array.isArray(value)) return faultOfList(schema, value);
  return isRecord(value) ? faultOfObject(schema, value) : undefined;
}

const isLong = (text: string): boolean => /^[+-]?\d+$/.test(text) && !Number.isSafeInteger(Number(text));

function faultOfText(schema: Schema, value: string): string | undefined {
  if (namesNodes(schema) && value !== '' && !isNodeName(value))
    return `must be a node's name, not ${JSON.stringify(value)}`;
  if (typeof schema.pattern === 'string' && !new RegExp(schema.pattern, 'u').test(value)) {
    return `${patternFault(schema.pattern, value)}; it is ${JSON.stringify(value)}`;
  }
  return outside(value.length, schema.minLength, schema.maxLength, ' characters');
}

function faultOfList(schema: Schema, value: readonly Json[]): string | undefined {
  const { items } = schema;
  if (schema.uniqueItems === true) {
    const seen = new Set<string>();
    const twice = value.find(item => seen.size === seen.add(JSON.stringify(item)).size);
    if (twice !== undefined) return `has ${JSON.stringify(twice)} twice`;
  }
  for (const item of value) {
    const fault = isRecord(items) ? faultOf(items, item) : undefined;
    if (fault) return `has an item that ${fault}`;
  }
  return outside(value.length, schema.minItems, schema.maxItems, ' items');
}

function faultOfObject(schema: Schema, value: { readonly [key: string]: Json }): string | undefined {
  const properties = isRecord(schema.properties) ? schema.properties : {};
  const required = Array.isArray(schema.required) ? schema.required.map(String) : [];
  const missing = required.find(key => !Object.hasOwn(value, key));
  if (missing !== undefined) return `needs the property ${missing}`;
  for (const [key, inner] of Object.entries(value)) {
    const known = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (known === undefined && schema.additionalProperties === false) return `has no property ${key}`;
    const fault = isRecord(known) ? faultOf(known, inner) : undefined;
    if (fault) return `has a property ${key} that ${fault}`;
  }
  return undefined;
}

/**
 * Returns an error message if `size` is out of bounds. `unit` names the things counted, with a leading space, and is
 * empty if a number itself is checked.
 */
function outside(size: number, least: unknown, most: unknown, unit: string): string | undefined {
  const verb = unit === '' ? 'must be' : 'must have';
  if (typeof least === 'number' && size < least) return `${verb} ${least}${unit} or more, not ${size}`;
  if (typeof most === 'number' && size > most)
    return `${verb} ${most}${unit} or ${unit ? 'fewer' : 'less'}, not ${size}`;
  return undefined;
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function article(type: string): string {
  return /^[aio]/.test(type) ? `an ${type}` : `a ${type}`;
}

/**
 * Parses a command-line string by the param's type, so `-e wipe=false` gives a boolean and `-e nodes=node001,node002` a
 * list. An invalid string is returned unchanged, for `faultOf` to report.
 */
export function fromText(schema: Schema, text: string): Json {
  const word = text.trim();
  switch (schema.type) {
    case 'boolean':
      return meaningOfWord(word) ?? text;
    case 'integer':
    case 'number':
      return /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(word) && !isLong(word) ? Number(word) : text;
    case 'array': {
      if (word.startsWith('[')) return parseJson(word) ?? text;
      const items = isRecord(schema.items) ? schema.items : {};
      return word === '' ? [] : word.split(',').map(item => fromText(items, item.trim()));
    }
    case 'object':
      return parseJson(word) ?? text;
    default:
      return text;
  }
}
