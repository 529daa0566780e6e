import { diffArrays } from 'diff';
import type { Change } from '../../core/module.ts';

interface Comparison {
  /** The current content of the file on the host. */
  readonly present: string | undefined;
  /** The file on another member from which the new file is derived. */
  readonly from: { readonly host: string; readonly text: string } | undefined;
  readonly withTexts: boolean;
}

/**
 * Describes a file to be written by the lines in which it differs from the file it derives from, or else from the
 * existing file.
 */
export function describeFile(
  { path, text }: { readonly path: string; readonly text: string },
  { present, from, withTexts }: Comparison,
): readonly Change[] {
  const parts = diffArrays(linesOf(from?.text ?? present ?? ''), linesOf(text));
  const lines = parts.flatMap(({ added, removed, value }) =>
    added || removed ? value.map(line => ({ what: `${added ? '+' : '-'} ${line}` })) : [],
  );
  const like = lines.length > 0 ? `as on ${from?.host}, except` : `as on ${from?.host}`;
  const texts = { before: linesOf(present ?? '').join('\n'), after: linesOf(text).join('\n') };
  return [{ what: path, after: from ? like : 'edited', ...(withTexts && { texts }) }, ...lines];
}

/**
 * Splits a file into lines and hides secrets, because changes are journalled and an environment file may hold etcdctl's
 * password.
 */
const linesOf = (text: string): string[] =>
  text.split('\n').map(line => (/password|secret|ETCDCTL_USER/i.test(line) ? '(a line with a secret)' : line.trim()));
