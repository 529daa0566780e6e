import { orUndefined } from '../../core/limits/or-undefined.ts';
import { OutOfTime, withinTime } from '../../core/limits/time-limit.ts';
import type { Span } from '../../core/source.ts';
import type { Json } from '../../core/value.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { backtrackingRisk } from '../runtime/pattern.ts';
import { faultOf, jsonType, nodeTypes, paramKeywords, paramTypes } from '../schemas/param-schema.ts';
import type { Schema } from '../schemas/schema-walk.ts';
import { describe, entry, type MapNode, type Node } from '../syntax/document.ts';
import { checkIdentifier } from '../syntax/identifiers.ts';
import { parseBooleanWord, parseMap, parseTemplate } from '../syntax/parse-values.ts';
import { toJson } from '../syntax/to-json.ts';
import { literalTemplate } from '../templates/template.ts';
import { fromSchema } from '../types/schema-types.ts';
import { anything, describe as describeType, fits, nullType, union } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import type { Param } from './checked-play.ts';
import { Names } from './names/names.ts';

/** The time limit for matching a pattern, far more than any non-pathological pattern needs. */
const PATTERN_MS = 1000;

export function analyzeParams(analysis: Analysis, node: Node, used: Set<string>): readonly Param[] {
  const params: Param[] = [];
  const map = parseMap(analysis, node, '`params`', 'a map from names to schemas');
  for (const { key, keySpan, value } of map?.entries ?? []) {
    if (!checkIdentifier(analysis, key, keySpan)) continue;
    if (value.kind !== 'map') {
      analysis.invalid(value, `the input \`${key}\``, 'a schema', `write \`${key}: {type: string}\``);
      params.push({ name: key, span: keySpan, schema: {}, type: anything, secret: false });
    } else params.push(readParam(analysis, key, keySpan, value, params, used));
  }
  return params;
}

/** The declarations whose defaults have been validated. Many playbooks share those of the common params. */
const validDefaults = new WeakSet<MapNode>();

function readParam(
  analysis: Analysis,
  name: string,
  span: Span,
  map: MapNode,
  earlier: readonly Param[],
  used: Set<string>,
): Param {
  const given = entry(map, 'default')?.value;
  const schema = readSchema(analysis, map, `the input \`${name}\``, ['default']);
  const secret = schema.secret === true;
  const type = fromSchema(schema);
  const about = {
    name,
    span,
    schema,
    secret,
    description: typeof schema.description === 'string' ? schema.description : undefined,
  };
  if (!given) return { ...about, type };
  const word = schema.type === 'boolean' ? parseBooleanWord(analysis, given) : undefined;
  if (word !== undefined) return { ...about, type, default: literalTemplate(word, given.span) };
  const template = parseTemplate(analysis, given);
  // A default that is a single expression reveals only the secret's source, so it need not be hidden.
  if (secret && (template.literal || template.outline)) analysis.hide(given.span);
  const optional = template.literal && given.kind === 'scalar' && given.value === null;
  if (template.literal) {
    const fault = optional || validDefaults.has(map) ? undefined : faultInTime(schema, toJson(given));
    if (!fault) validDefaults.add(map);
    if (fault)
      analysis.error(
        'invalid-value',
        given.span,
        `the default of \`${name}\` ${secret ? 'does not match its schema' : fault}`,
      );
  } else {
    const outer = [{ level: 'params' as const, names: new Map(earlier.map(p => [p.name, p.type])) }];
    const names = new Names(analysis, { outer, used });
    analysis.isInShownDefault = !secret;
    const found = names.check(template);
    analysis.isInShownDefault = false;
    if (!fits(found, type)) {
      const message = `the default of \`${name}\` must be ${describeType(type)}${secret ? '' : `; this is ${describeType(found)}`}`;
      analysis.error('type-mismatch', given.span, message);
    }
  }
  return { ...about, type: optional ? union(type, nullType) : type, default: template };
}

/**
 * Validates a value against a schema under a time limit, because a pattern from a playbook may take exponential time.
 */
function faultInTime(schema: Schema, value: Json): string | undefined {
  if (!JSON.stringify(schema).includes('"pattern"')) return faultOf(schema, value);
  try {
    return withinTime(PATTERN_MS, () => faultOf(schema, value));
  } catch (error) {
    if (error instanceof OutOfTime)
      return `takes too long to be matched, more than ${PATTERN_MS / 1000} s: write a simpler pattern`;
    throw error;
  }
}

function readSchema(analysis: Analysis, map: MapNode, what: string, apart: readonly string[]): Schema {
  const schema: Record<string, unknown> = {};
  for (const { key, keySpan, value } of map.entries) {
    const keyword = Object.hasOwn(paramKeywords, key) ? paramKeywords[key] : undefined;
    if (!keyword) {
      analysis.error('unknown-keyword', keySpan, `\`${key}\` is not a keyword of an input`, {
        hint: nearMiss(key, Object.keys(paramKeywords)),
      });
      continue;
    }
    if (apart.includes(key)) continue;
    const json = keyword.takes.includes('boolean')
      ? (parseBooleanWord(analysis, value) ?? toJson(value))
      : toJson(value);
    const explosive = key === 'pattern' ? backtrackingRisk(String(json)) : undefined;
    if (!keyword.takes.includes(jsonType(json))) {
      analysis.invalid(
        value,
        `\`${key}\` of ${what}`,
        keyword.takes.map(t => (t === 'object' ? 'a map' : `a ${t}`)).join(' or '),
      );
    } else if (key === 'items' && value.kind === 'map')
      schema[key] = readSchema(analysis, value, `the items of ${what}`, []);
    else if (key === 'properties' && value.kind === 'map') {
      const read = value.entries.map(e => [
        e.key,
        e.value.kind === 'map' ? readSchema(analysis, e.value, `${e.key} of ${what}`, []) : {},
      ]);
      schema[key] = Object.fromEntries(read);
    } else if (key === 'pattern' && !isPattern(String(json))) {
      analysis.error('invalid-value', value.span, `${describe(value)} is not a regular expression`);
    } else if (explosive) {
      analysis.error('invalid-value', value.span, explosive.message, { hint: explosive.hint });
    } else if (key === 'type' && !paramTypes.some(t => t === json)) {
      const hint = nearMiss(String(json), paramTypes) ?? likelyTypes.get(String(json));
      analysis.error('invalid-value', value.span, `an input's type must be one of ${paramTypes.join(', ')}`, { hint });
    } else schema[key] = json;
  }
  const typed = entry(map, 'type') ?? entry(map, 'enum');
  if (!typed)
    analysis.error('missing-parameter', map.span, `${what} needs a \`type\``, {
      hint: `one of ${paramTypes.join(', ')}`,
    });
  const ofNodes = nodeTypes[String(schema.type)];
  return ofNodes ? { ...schema, ...ofNodes } : schema;
}

const likelyTypes: ReadonlyMap<string, string> = new Map(
  Object.entries({
    str: 'write `string`',
    text: 'write `string`',
    int: 'write `integer`',
    float: 'write `number`',
    bool: 'write `boolean`',
    list: 'write `array`',
    dict: 'write `object`',
    map: 'write `object`',
    host: 'write `node`',
    hosts: 'write `nodes`',
  }),
);

function isPattern(text: string): boolean {
  return orUndefined(() => new RegExp(text, 'u')) !== undefined;
}
