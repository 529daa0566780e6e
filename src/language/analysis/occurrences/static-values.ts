import { memoizeByObject } from '../../../core/cache/memoize.ts';
import { sourceText } from '../../../core/source.ts';
import type { Template } from '../../../core/template.ts';
import { ExactNumber, isList, isMap, type Json, mapIn, Unknown, type Value } from '../../../core/value.ts';
import { replaceExpressions } from '../../templates/template.ts';

/** Looks up the value of a variable in the playbook's text; undefined if it is known only in a run. */
export type StaticNames = (name: string) => Json | undefined;

export const noStaticNames: StaticNames = () => undefined;

// In static values, a part that is known only in a run is a hole: the text of its expression between two private-use
// characters. That preserves word boundaries, and equal expressions compare equal.
const HOLE = /\u{E000}([^\u{E001}]*)\u{E001}/gu;

/** Replaces `|` inside the placeholder for an unknown expression, so that it is not mistaken for a shell pipe. */
export const FILTER_MARK = '\u{E002}';

export function hasHole(text: string): boolean {
  return text.includes('\u{E000}');
}

/**
 * Returns a placeholder for the loop variable if the loop's list is unknown. The placeholder differs between
 * iterations.
 */
export function unknownItem(variable: string, iteration: number): string {
  return `\u{E000}${variable}#${iteration}\u{E001}`;
}

/** Returns the value if it is a string that is fully known before the run. */
export function textIfKnown(value: Json | undefined): string | undefined {
  return typeof value === 'string' && !hasHole(value) ? value : undefined;
}

/** True if the whole word is one expression, which could expand to several words or none. */
export function isHole(word: string): boolean {
  return /^\u{E000}[^\u{E001}]*\u{E001}$/u.test(word);
}

/**
 * Returns the expressions of all holes (parts known only at run time), without whitespace and quotes. Each `@` in them
 * is followed by a variable with its known value.
 */
export function expressionsIn(text: string): readonly string[] {
  return [...text.matchAll(HOLE)].map(([, expression = '']) => expression);
}

/** Replaces each hole (a part known only at run time) with the result of `replacement`. */
export function fillHoles(text: string, replacement: (expression: string) => string): string {
  return text.replace(HOLE, (_, expression: string) => replacement(expression));
}

/**
 * Approximates a template's value without evaluating it. Known variables are inserted, and every other expression
 * becomes a placeholder.
 */
export function staticValue(template: Template, names: StaticNames): Json {
  return asJson(replaceExpressions(template, expression => knownExpression(expression, names)));
}

/**
 * Returns the source text of an expression. `path` is empty unless the expression is just a name with attributes, such
 * as `a.b`.
 */
const writtenAs = memoizeByObject(({ span }: Template) => {
  const text = sourceText(span)
    // The header of a block scalar.
    .replace(/^[|>][-+\d]*\s+/, '')
    .trim()
    .replace(/^["']?\{\{-?|-?\}\}["']?$/g, '')
    .trim();
  const path = /^[A-Za-z_]\w*(\.[A-Za-z_]\w*)*$/.test(text) ? text.split('.') : [];
  return { path, words: text.match(/[A-Za-z_]\w*/g) ?? [], inHole: forHole(text) };
});

const forHole = (text: string): string =>
  text.replaceAll('|', FILTER_MARK).replace(/[\s"'`;&|\\\u{E000}\u{E001}]+/gu, '');

function knownExpression(expression: Template, names: StaticNames): Json {
  const { path, words, inHole } = writtenAs(expression);
  const [first] = path;
  const value = first === undefined ? undefined : names(first);
  const found = value === undefined ? undefined : path.slice(1).reduce(itemOf, value);
  if (found !== undefined) return found;
  const mayBeKnown = words.some(word => names(word) !== undefined);
  const used = mayBeKnown ? new Set(expression.uses().map(use => use.name)) : [];
  const of = [...used].flatMap(name => {
    const known = names(name);
    return known === undefined ? [] : [forHole(`@${name}=${JSON.stringify(known)}`)];
  });
  return `\u{E000}${inHole}${of.join('')}\u{E001}`;
}

function itemOf(value: Json | undefined, key: string): Json | undefined {
  const map = mapIn(value);
  return Object.hasOwn(map, key) ? map[key] : undefined;
}

function asJson(value: Value): Json {
  if (value instanceof Unknown) return '\u{E000}\u{E001}';
  if (value instanceof ExactNumber) return String(value);
  if (isList(value)) return value.map(asJson);
  return isMap(value) ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, asJson(item)])) : value;
}
