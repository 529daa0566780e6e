import { isList, isMap, mapFrom, type Value } from '../../../core/value.ts';
import { anything, booleanType, integerType, nullType, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { floatOf, integerOf } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';
import { numberText } from '../text.ts';

interface Layout {
  /** The number of spaces per indentation level. If undefined, everything is written on one line. */
  readonly indent?: number | undefined;
  readonly sorted: boolean;
  readonly ascii: boolean;
}

/**
 * Serializes JSON as Ansible does: with Python's spacing and, if `ascii` is set, `\u` escapes for non-ASCII characters.
 */
export function toJson(value: Value, layout: Layout, level = 0): string {
  if (isList(value))
    return framed(
      '[]',
      value.map(item => toJson(item, layout, level + 1)),
      layout,
      level,
    );
  if (isMap(value)) {
    const entries = Object.entries(value);
    if (layout.sorted) entries.sort(([a], [b]) => (a < b ? -1 : 1));
    const lines = entries.map(([key, v]) => `${jsonText(key, layout)}: ${toJson(v, layout, level + 1)}`);
    return framed('{}', lines, layout, level);
  }
  if (typeof value === 'string') return jsonText(value, layout);
  return typeof value === 'number' ? numberText(value) : String(value);
}

function framed(braces: string, lines: readonly string[], { indent }: Layout, level: number): string {
  if (indent === undefined || lines.length === 0) return braces[0] + lines.join(', ') + braces[1];
  const [inner, outer] = [level + 1, level].map(depth => `\n${' '.repeat(indent * depth)}`);
  return braces[0] + lines.map(line => inner + line).join(',') + outer + braces[1];
}

function layoutOf(call: Call): Layout {
  const indent = call.optionalWhole('indent');
  if (indent !== undefined && (indent < 0 || indent > 16)) throw new OperandError('`indent` is a number from 0 to 16');
  const ascii = call.flag('ensure_ascii');
  return { sorted: call.flag('sort_keys'), ascii, indent };
}

function jsonText(text: string, { ascii }: Layout): string {
  const quoted = JSON.stringify(text);
  if (!ascii) return quoted;
  return quoted.replace(/[\x7f-\uffff]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const token = /"(?:[^"\\]|\\[\s\S])*(?:"|\\?$)|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

/**
 * Rewrites each JSON string and number as a string with a type prefix, so that JSON.parse keeps all digits and the key
 * order.
 */
const marked = (json: string): string =>
  json.replace(token, one => (one.startsWith('"') ? `"t${one.slice(1)}` : `"n${one}"`));

/** The maximum nesting depth of JSON, which may come from a host. Later recursion uses stack for each level. */
export const MAX_JSON_DEPTH = 100;

/** Converts parsed JSON, whose strings and numbers carry the type prefixes added by `marked`, to a runtime value. */
function asValue(parsed: unknown, depth = 0): Value {
  if (depth > MAX_JSON_DEPTH)
    throw new OperandError(`the JSON has more than ${MAX_JSON_DEPTH} lists and maps within each other`);
  if (typeof parsed === 'string') return parsed.startsWith('t') ? parsed.slice(1) : numberOf(parsed.slice(1));
  if (typeof parsed !== 'object' || parsed === null) return parsed === null ? null : parsed === true;
  if (Array.isArray(parsed)) return parsed.map(item => asValue(item, depth + 1));
  return mapFrom(Object.entries(parsed).map(([key, inner]) => [key.slice(1), asValue(inner, depth + 1)]));
}

/** Parses a JSON number. An integer beyond 2^53, such as an etcd ID, keeps all its digits. */
function numberOf(written: string): Value {
  return /^-?\d+$/.test(written) ? integerOf(BigInt(written)) : floatOf(Number(written));
}

function fromJson(text: string): Value {
  try {
    JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Report only the position, because JSON.parse's message quotes the text, which may be secret.
    const place = /position (\d+)/.exec(error.message)?.[1];
    throw new OperandError(
      `the string is not JSON${place === undefined ? '' : ` (from character ${Number(place) + 1} on)`}`,
    );
  }
  return asValue(JSON.parse(marked(text)));
}

const layout = (indent: number | null, sorted: boolean, ascii: boolean): readonly ParameterSpec[] => [
  { name: 'indent', type: union(integerType, nullType), default: indent },
  { name: 'sort_keys', type: booleanType, default: sorted },
  { name: 'ensure_ascii', type: booleanType, default: ascii, byNameOnly: true },
];

export const jsonFilters: readonly FilterSpec[] = [
  {
    name: 'to_json',
    summary: 'The value as JSON, on one line; with `indent`, one entry per line.',
    examples: [{ expression: "{'a': [1, true, none]} | to_json", value: '{"a": [1, true, null]}' }],
    input: anything,
    parameters: layout(null, false, true),
    returns: () => stringType,
    apply: call => toJson(call.exactInput, layoutOf(call)),
  },
  {
    name: 'to_nice_json',
    summary: 'The value as JSON, with one entry per line, with its keys sorted.',
    examples: [
      { expression: "{'b': [], 'a': [1]} | to_nice_json(indent=1)", value: '{\n "a": [\n  1\n ],\n "b": []\n}' },
    ],
    input: anything,
    parameters: layout(4, true, true),
    returns: () => stringType,
    apply: call => toJson(call.exactInput, layoutOf(call)),
  },
  {
    name: 'from_json',
    summary: 'The value parsed from a JSON string. Integers of any size stay exact.',
    examples: [
      { expression: `'{"a": [1, true]}' | from_json`, value: { a: [1, true] } },
      { expression: `'{"ID": 13803658152347727308}' | from_json | to_json`, value: '{"ID": 13803658152347727308}' },
    ],
    input: stringType,
    parameters: [],
    returns: () => anything,
    apply: call => fromJson(call.text()),
  },
];
