import type { Span } from '../../core/source.ts';
import { ExpressionSyntaxError } from '../syntax/expressions/syntax-error.ts';
import { segmentsOfValue } from '../templates/template-text.ts';
import type { WrittenString } from './written-strings.ts';

/** Finds the strings in expressions whose backslashes mean something else in Ansible. */
export function ambiguousBackslashes(strings: readonly WrittenString[]): readonly Span[] {
  return strings.filter(({ text }) => text.includes('\\')).flatMap(string => findIn(string) ?? []);
}

function findIn({ text, node }: WrittenString): Span | undefined {
  try {
    const tokens = segmentsOfValue(text).flatMap(segment => (segment.kind === 'output' ? segment.tokens : []));
    const found = tokens.find(token => token.kind === 'string' && token.verbatim !== undefined);
    return found && node.locate(found.start, found.end);
  } catch (error) {
    // The analysis reports syntax errors.
    if (error instanceof ExpressionSyntaxError) return undefined;
    throw error;
  }
}
