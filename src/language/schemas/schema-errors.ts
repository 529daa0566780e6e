import type { Fix, Hint } from '../../core/diagnostic.ts';
import { patternFault, strayCharacter } from '../../core/parameters/pattern-fault.ts';
import { type Span, sourceText } from '../../core/source.ts';
import type { SchemaError } from '../../core/validate.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { quotingFix, spellingFix } from '../hints/fixes.ts';
import { describe, entry, type Node } from '../syntax/document.ts';
import { fromSchema } from '../types/schema-types.ts';
import { describe as describeType, union } from '../types/types.ts';
import { alternativesOf, at, keysOf, type Schema } from './schema-walk.ts';

/** A schema violation, worded for the file's author. */
export interface SchemaViolation {
  readonly kind: 'unknown' | 'missing' | 'invalid';
  readonly span: Span;
  readonly message: string;
  readonly hint?: Hint | undefined;
  readonly fix?: Fix | undefined;
  /** The key that is unknown, or whose value is invalid. */
  readonly key?: string | undefined;
  /** For an invalid value, the keyword of the schema that it violates. */
  readonly keyword?: string;
  readonly variant?: 'parameter' | 'unknown-state' | undefined;
  /** Set if a string is wanted, and the value only has a line break, or is a list or a map. */
  readonly flaw?: 'line-break' | 'collection' | undefined;
}

/**
 * The nouns used in error messages. `what` names the validated object, such as "etcdctl_member", and `part` names its
 * keys, such as "parameter".
 */
export interface Wording {
  readonly what: string;
  readonly part: string;
  /** The location at which to report a missing top-level key. */
  readonly root: Span;
}

/**
 * Reduces a validator's redundant errors to one per location. Errors at or below `holes` are dropped, because those
 * values are not known yet.
 */
export function explain(
  node: Node,
  schema: unknown,
  errors: readonly SchemaError[],
  holes: readonly (readonly string[])[],
  wording: Wording,
): readonly SchemaViolation[] {
  const known = errors.filter(e => !holes.some(hole => startsWith(e.path, hole)));
  const inner = known.filter(e => {
    const choice = known.find(o => isChoice(o) && samePath(o, e));
    if (!choice) return true;
    if (holes.some(hole => startsWith(hole, e.path))) return false;
    // If only one alternative has the value's type, prefer its error. Errors in nested values are also more helpful.
    const meant = at(schema, e.path)
      .flatMap(alternativesOf)
      .filter(s => hasType(nodeAt(node, e.path), s.type));
    if (meant.length === 1 && known.some(o => samePath(o, e) && !isChoice(o) && o.keyword !== 'type')) {
      return !isChoice(e) && e.keyword !== 'type';
    }
    return e === choice && !known.some(o => deeper(o, e.path));
  });
  const places = Map.groupBy(inner, e =>
    JSON.stringify([e.path, e.params.missingProperty ?? e.params.additionalProperty ?? null]),
  );
  return [...places.values()].map(group => finding(node, schema, group, wording));
}

const isChoice = (e: SchemaError) => e.keyword === 'anyOf' || e.keyword === 'oneOf';
const startsWith = (path: readonly string[], start: readonly string[]) => start.every((key, i) => path[i] === key);
const samePath = (a: SchemaError, b: SchemaError) => a.path.length === b.path.length && startsWith(a.path, b.path);
const deeper = (e: SchemaError, path: readonly string[]) => e.path.length > path.length && startsWith(e.path, path);

function finding(root: Node, schema: unknown, group: readonly SchemaError[], wording: Wording): SchemaViolation {
  const e = group.find(isChoice) ?? group[0];
  if (!e) return { kind: 'invalid', span: root.span, message: `${wording.what} is not as it must be` };
  const node = nodeAt(root, e.path);
  const where = e.path.length === 0 ? wording.what : `\`${e.path.join('.')}\` of ${wording.what}`;
  const schemas = at(schema, e.path);
  if (e.keyword === 'required') {
    const span = e.path.length === 0 ? wording.root : node.span;
    const missing = String(e.params.missingProperty);
    return {
      kind: 'missing',
      span,
      message: `${where} needs the ${wording.part} \`${missing}\``,
      hint: about(schemas, missing),
    };
  }
  if (e.keyword === 'additionalProperties' || e.keyword === 'unevaluatedProperties') {
    const key = String(e.params.additionalProperty ?? e.params.unevaluatedProperty);
    const span = node.kind === 'map' ? (entry(node, key)?.keySpan ?? node.span) : node.span;
    const keys = keysOf(schemas);
    const hint = nearMiss(key, keys) ?? (keys.length > 0 ? `it has ${keys.join(', ')}` : undefined);
    return {
      kind: 'unknown',
      span,
      message: `${where} has no ${wording.part} \`${key}\``,
      hint,
      key,
      fix: spellingFix(span, key, keys),
    };
  }
  return {
    kind: 'invalid',
    span: node.span,
    key: e.path.at(-1),
    keyword: e.keyword,
    variant: variantOf(e),
    ...invalid(e, node, where, schemas),
  };
}

function variantOf({ path, keyword }: SchemaError): SchemaViolation['variant'] {
  if (path.length === 0) return undefined;
  return keyword === 'enum' && path.join('.') === 'state' ? 'unknown-state' : 'parameter';
}

function about(schemas: readonly Schema[], key: string): string | undefined {
  const description = schemas.flatMap(s => at(s, [key])).find(s => typeof s.description === 'string')?.description;
  return typeof description === 'string' ? `${key}: ${description}` : undefined;
}

function invalid(
  e: SchemaError,
  node: Node,
  where: string,
  schemas: readonly Schema[],
): Pick<SchemaViolation, 'message' | 'hint' | 'fix' | 'flaw'> {
  const written = sourceText(node.span);
  const { limit, allowedValues, pattern } = e.params;
  switch (e.keyword) {
    case 'enum': {
      const allowed = Array.isArray(allowedValues) ? allowedValues.map(String) : [];
      const hint = node.kind === 'scalar' ? nearMiss(String(node.value), allowed) : undefined;
      const fix = node.kind === 'scalar' ? spellingFix(node.span, String(node.value), allowed) : undefined;
      return { message: `${where} must be one of ${allowed.join(', ')}, not ${describe(node)}`, hint, fix };
    }
    case 'type':
    case 'anyOf':
    case 'oneOf':
    case 'const': {
      const type = union(...schemas.map(fromSchema));
      const wanted = describeType(type);
      const number = node.kind === 'scalar' && typeof node.value === 'number' && /string/.test(wanted);
      const text = node.kind === 'scalar' && typeof node.value === 'string' && /integer|number/.test(wanted);
      const digits = text && /^["']-?\d+(\.\d+)?["']$/.test(written);
      let hint: string | undefined;
      if (number) hint = `quote it: "${written}"`;
      else if (digits) hint = 'write it without quotes';
      const unquotingFix = digits ? { span: node.span, replacement: written.slice(1, -1) } : undefined;
      const fix = number ? quotingFix(node.span) : unquotingFix;
      const flaw = type.kind === 'string' && !type.values && node.kind !== 'scalar' ? 'collection' : undefined;
      return { message: `${where} must be ${wanted}, not ${describe(node)}`, hint, fix, flaw };
    }
    case 'minimum':
      return { message: `${where} must be ${limit} or more, not ${written}` };
    case 'maximum':
      return { message: `${where} must be ${limit} or less, not ${written}` };
    case 'minItems':
      return { message: `${where} must have ${limit} or more items` };
    case 'maxItems':
      return { message: `${where} must have ${limit} or fewer items` };
    case 'minLength':
      return { message: limit === 1 ? `${where} must not be empty` : `${where} must have ${limit} or more characters` };
    case 'minProperties':
      return { message: `${where} must have at least ${limit === 1 ? 'one entry' : `${limit} entries`}` };
    case 'pattern': {
      const names = node.kind === 'scalar' ? String(node.value).split(/[\s,]+/) : [];
      const isItem = /^\d+$/.test(e.path.at(-1) ?? '');
      if (isItem && names.length > 1 && names.every(name => /^[\w.:-]+$/.test(name)))
        return {
          message: `${where} must be one name, not ${written}`,
          hint: `write one name per item: [${names.join(', ')}]`,
        };
      const value = node.kind === 'scalar' ? String(node.value) : written;
      const fault = patternFault(String(pattern), value);
      const flaw = /^[\r\n]$/.test(strayCharacter(String(pattern), value) ?? '') ? 'line-break' : undefined;
      const hint = schemas.map(({ description }) => description).find(text => typeof text === 'string');
      return { message: `${where} ${fault}; it is ${written}`, hint, flaw };
    }
    default:
      return { message: `${where} ${e.message}` };
  }
}

function hasType(node: Node, type: unknown): boolean {
  return type === 'integer' ? node.kind === 'scalar' && Number.isInteger(node.value) : type === jsonKind(node);
}

function jsonKind(node: Node): string {
  if (node.kind !== 'scalar') return node.kind === 'map' ? 'object' : 'array';
  return node.value === null ? 'null' : typeof node.value;
}

/** Returns the node at a path, or its nearest existing ancestor. */
export function nodeAt(root: Node, path: readonly (string | number)[]): Node {
  let node = root;
  for (const key of path) {
    const item = node.kind === 'list' ? node.items[Number(key)] : undefined;
    const next = node.kind === 'map' ? entry(node, String(key))?.value : item;
    if (!next) return node;
    node = next;
  }
  return node;
}
