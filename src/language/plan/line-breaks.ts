import type { Span } from '../../core/source.ts';
import type { WrittenString } from './written-strings.ts';

/** Matches the filters, lookups and results whose text usually ends with a line break, and such an escape. */
const ENDS_WITH_BREAK = /\b(?:to_yaml|to_nice_yaml|b64decode|template|content|public_key)\b|\\n|\n['"]/;
const GIVES_NUMBER = /(?:\|\s*(?:count|float|int|length|round|sum)|[-+*/%] ?\d+|\.index\([^()]*\))\s*$/;
const TRIMMED = /(?:\|\s*trim|\.r?strip\(\))\s*$/;

/** Finds the values that can end with another number of line breaks in Ansible. */
export function ambiguousLineBreaks(strings: readonly WrittenString[]): readonly Span[] {
  const keysWithBreak = new Set(strings.flatMap(({ text, key }) => (mayEndWithBreak(text) ? key : [])));
  return strings.flatMap(({ text, node, key }) => {
    const body = text.trimEnd();
    const start = body.lastIndexOf('{{');
    if (start >= 0 && text.includes('\r') && !text.includes('{%')) return [node.span];
    // A value with statements has Ansible's line breaks in any case.
    if (!text.endsWith('\n') || start < 0 || !body.endsWith('}}') || text.includes('{%')) return [];
    const expression = body.slice(start + 2, -2);
    const usesKey = expression.match(/\w+/g)?.some(word => word !== key && keysWithBreak.has(word));
    const isDoubled = (usesKey || ENDS_WITH_BREAK.test(expression)) && !TRIMMED.test(expression);
    // Ansible keeps the line break after `-}}`, and after a number that is the whole value.
    const isDropped = expression.endsWith('-') || (start === 0 && GIVES_NUMBER.test(expression));
    return isDoubled || isDropped ? [node.locate(start, body.length)] : [];
  });
}

const mayEndWithBreak = (text: string): boolean =>
  text.endsWith('\n') || (text.endsWith('}}') && ENDS_WITH_BREAK.test(text.slice(text.lastIndexOf('{{'))));
