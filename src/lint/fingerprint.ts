import type { Diagnostic } from '../core/diagnostic.ts';
import { digest } from '../core/digest.ts';

/**
 * Hashes a finding's code, its message and the text of its line, so that reports can identify it even if lines above it
 * are added or removed.
 */
export function fingerprint({
  code,
  cause,
  message,
  span,
}: Pick<Diagnostic, 'cause' | 'message' | 'span'> & { code: string }): string {
  return hash([cause ?? code, message, lineOf(span)]);
}

/**
 * Hashes a finding's code and the text of its line for a baseline. The message is left out, because its wording may
 * change.
 */
export function baselineFingerprint({ code, span }: Pick<Diagnostic, 'span'> & { code: string }): string {
  return hash([code, lineOf(span)]);
}

/** Returns a fingerprint that includes the file's path, so that identical findings in other files do not affect it. */
export function fingerprintAt(path: string, finding: Diagnostic): string {
  return hash([path, fingerprint(finding)]);
}

/** Returns the text of the line on which a span starts, with its whitespace normalized. */
function lineOf(span: Diagnostic['span']): string {
  const text = span?.source.text ?? '';
  const start = text.lastIndexOf('\n', (span?.start ?? 0) - 1) + 1;
  const end = text.indexOf('\n', start);
  return text
    .slice(start, end < 0 ? text.length : end)
    .trim()
    .replaceAll(/\s+/g, ' ');
}

/** Hashes the parts of a fingerprint, because the source line may contain a secret. */
function hash(parts: readonly string[]): string {
  return digest('sha256', JSON.stringify(parts)).toString('hex').slice(0, 16);
}
