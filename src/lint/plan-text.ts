import { sourceText } from '../core/source.ts';
import { literalValue, type Template } from '../core/template.ts';
import { isList, isMap, Unknown, type Value } from '../core/value.ts';
import type { CheckedPlay } from '../language/analysis/checked-play.ts';

/**
 * Serializes everything that determines the behavior of the plays. Playbooks with equal results behave the same,
 * however they are formatted. Source positions are omitted, and expressions are compared by their text.
 */
export function planText(plays: readonly CheckedPlay[]): string {
  return JSON.stringify(plays, (key, value: unknown) => (POSITION_KEYS.has(key) ? undefined : plain(value)));
}

const POSITION_KEYS: ReadonlySet<string> = new Set(['span', 'keySpan', 'source']);

function plain(value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value !== 'object' || value === null) return value;
  if (isTemplate(value)) return { template: templateText(value) };
  // A module is serialized as just its name, which identifies it.
  return 'kind' in value && 'returns' in value && 'name' in value ? { module: value.name } : value;
}

const isTemplate = (value: object): value is Template =>
  'render' in value && typeof value.render === 'function' && 'literal' in value;

function templateText(template: Template): unknown {
  const literal = literalValue(template);
  if (literal !== undefined) return valueText(literal);
  const { outline, span } = template;
  if (outline) return valueText(outline.call(template, part => `{{ ${sourceText(part.span)} }}`));
  return sourceText(span);
}

/**
 * Serializes a literal value. Maps become lists of pairs, so that playbook data cannot be mistaken for a template or a
 * source position.
 */
function valueText(value: Value): string {
  return JSON.stringify(value, (_key, inner: Value) => {
    if (inner instanceof Unknown) return 'unknown';
    return isMap(inner) && !isList(inner) ? Object.entries(inner) : inner;
  });
}
