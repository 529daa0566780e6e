import type { Diagnostic } from '../core/diagnostic.ts';
import { digest } from '../core/digest.ts';

/** Identifies a finding in reports when lines above it are added or removed: by its code, its message and its line. */
export function fingerprint({
  code,
  cause,
  message,
  span,
}: Pick<Diagnostic, 'cause' | 'message' | 'span'> & { code: string }): string {
  return hash([cause ?? code, message, lineOf(span)]);
}

/** Identifies a finding in a baseline, which outlives the wording of messages: by its code and its line. */
export function baselineFingerprint({ code, span }: Pick<Diagnostic, 'span'> & { code: string }): string {
  return hash([code, lineOf(span)]);
}

/** The text of the line, ignoring white space. */
function lineOf(span: Diagnostic['span']): string {
  const text = span?.source.text ?? '';
  const start = text.lastIndexOf('\n', (span?.start ?? 0) - 1) + 1;
  const end = text.indexOf('\n', start);
  return text
    .slice(start, end < 0 ? text.length : end)
    .trim()
    .replaceAll(/\s+/g, ' ');
}

/** A hash, because the line may contain a secret. */
function hash(parts: readonly string[]): string {
  return digest('sha256', JSON.stringify(parts)).toString('hex').slice(0, 16);
}
