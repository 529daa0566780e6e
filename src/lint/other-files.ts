import type { Diagnostic } from '../core/diagnostic.ts';
import { shellCommand } from '../core/manual-steps.ts';
import { positionOf, type Span } from '../core/source.ts';
import { hidesNames } from '../language/syntax/vault.ts';

/** Matches the usual paths of playbooks, inventories and the files that they include. */
const EXPECTED_NAMES =
  /\.(?:ya?ml|ini|j2)$|(?:^|\/)(?:group_vars|host_vars|templates|inventory|inventories)\/|(?:^|\/)(?:hosts|inventory)$/;

/** True if findings may quote the lines of a file that the command line does not name. */
export const isQuotable = (file: string): boolean => EXPECTED_NAMES.test(file);

/**
 * Keeps findings from showing lines of unrelated files: a playbook under lint can include any file of the repository,
 * even one with the credentials of the build. Such a finding keeps its severity, and moves to the line that names the
 * file.
 */
export function withoutForeignLines(
  findings: readonly Diagnostic[],
  mayQuote: (file: string) => boolean,
): readonly Diagnostic[] {
  return findings.map(finding => {
    const { span } = finding;
    if (!span || mayQuote(span.source.name)) return finding;
    // That a file is encrypted says nothing of its content, so only its line is left out.
    if (hidesNames(finding))
      return { ...finding, span: { source: { name: span.source.name, text: '' }, start: 0, end: 0 } };
    return withoutLine(finding, span, mayQuote);
  });
}

function withoutLine(
  { code, severity, message, doubt, isMinor, absent }: Diagnostic,
  span: Span,
  mayQuote: (file: string) => boolean,
): Diagnostic {
  const { name, namedAt } = span.source;
  const hint = `to see the line, add ${shellCommand([name])} to the paths of this command`;
  if (!namedAt || !mayQuote(namedAt.source.name)) {
    const hidden = `${name} is not a file of a playbook, so its lines are not shown`;
    return { code: 'unreadable-file', severity, doubt, isMinor, message: hidden, hint };
  }
  const what = isInBraces(span) ? message : 'the text of this finding could show the content of the file';
  const { line } = positionOf(span.source, span.start);
  const quotable = isInBraces(span) ? absent : undefined;
  return {
    code,
    severity,
    doubt,
    isMinor,
    absent: quotable,
    message: `${name}, line ${line}: ${what}`,
    span: namedAt,
    hint,
  };
}

/**
 * True if the span is inside Jinja's standard delimiters, so a message may quote it. Custom delimiters do not count,
 * since a task can declare any text to be one.
 */
function isInBraces({ source, start }: Span): boolean {
  const opened = Math.max(source.text.lastIndexOf('{{', start), source.text.lastIndexOf('{%', start));
  return opened >= 0 && !/[}%]\}|\n/.test(source.text.slice(opened, start));
}
