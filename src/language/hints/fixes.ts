import type { Fix } from '../../core/diagnostic.ts';
import { type Span, sourceText } from '../../core/source.ts';
import { certainCorrection } from './did-you-mean.ts';

/**
 * Offers a spelling fix if the intended word is certain and the typo appears literally in the source, plain or quoted.
 */
export function spellingFix(span: Span, word: string, known: Iterable<string>): Fix | undefined {
  const meant = certainCorrection(word, known);
  if (meant === undefined || !/^[A-Za-z][\w.-]*$/.test(meant)) return undefined;
  const written = sourceText(span);
  const quote = written === `'${word}'` || written === `"${word}"` ? written.charAt(0) : '';
  return quote !== '' || written === word ? { span, replacement: `${quote}${meant}${quote}` } : undefined;
}

/** Offers a fix that quotes the text. Returns undefined if it would need escaping. */
export function quotingFix(span: Span): Fix | undefined {
  const written = sourceText(span);
  const quote = written.includes('"') ? "'" : '"';
  if (written.includes('\n') || written.includes(quote) || (quote === '"' && written.includes('\\'))) return undefined;
  return { span, replacement: `${quote}${written}${quote}` };
}
