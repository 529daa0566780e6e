import { styleText } from 'node:util';
import type { Diagnostic } from '../core/diagnostic.ts';
import { positionOf, type Span } from '../core/source.ts';
import { visibleLine, withMarks } from '../core/visible.ts';

/** Maximum length of a code frame; of a longer one, only the first two lines and the last are shown. */
const LONGEST_FRAME = 4;

/** Maximum length of a line in characters; of a longer one, only the part around the finding is shown. */
const LONGEST_LINE = 400;

type Colour = 'red' | 'yellow' | 'cyan';
type Paint = (style: Colour | 'bold' | 'dim', text: string) => string;

/**
 * Renders findings for people: severity, message, code, `file:line:column`, the source lines with the finding
 * underlined, the hint and related places, and a line with totals. Files appear in the order of their first finding,
 * and findings in source order. Returns an empty string if there are none.
 */
export function renderDiagnostics(
  diagnostics: readonly Diagnostic[],
  { colour }: { readonly colour: boolean },
): string {
  if (diagnostics.length === 0) return '';
  const paint: Paint = (style, text) => (colour ? styleText(style, text, { validateStream: false }) : text);
  const all = inOrder(diagnostics).map(d => one(d, paint));
  return `${all.join('\n')}\n${counted(diagnostics)}\n`;
}

function inOrder(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const files = [...new Set(diagnostics.map(d => d.span?.source.name))];
  const file = (d: Diagnostic): number => files.indexOf(d.span?.source.name);
  return diagnostics.toSorted((a, b) => file(a) - file(b) || (a.span?.start ?? 0) - (b.span?.start ?? 0));
}

function one(d: Diagnostic, paint: Paint): string {
  const colour = d.severity === 'error' ? 'red' : 'yellow';
  const lines = [`${paint(colour, d.severity)}: ${visibleLine(d.message)} ${paint('dim', `[${d.code}]`)}`];
  if (d.span) lines.push(...place(d.span, paint, colour));
  if (d.hint !== undefined) lines.push(`  ${paint('cyan', 'hint:')} ${visibleLine(d.hint)}`);
  for (const { span, message } of d.related ?? [])
    lines.push(`  ${visibleLine(message)}:`, ...place(span, paint, 'cyan'));
  return `${lines.join('\n')}\n`;
}

function place(span: Span, paint: Paint, colour: Colour): string[] {
  const { line, column } = positionOf(span.source, span.start);
  const at = `  ${paint('bold', `${visibleLine(span.source.name)}:${line}:${column}`)}`;
  return span.source.text === '' ? [at] : [at, ...frame(span, paint, colour)];
}

/** Renders the lines of a span with numbers, and a squiggle below each; the middle of a long span is left out. */
function frame(span: Span, paint: Paint, colour: Colour): string[] {
  const { source } = span;
  const first = positionOf(source, span.start).line;
  const last = positionOf(source, Math.max(span.start, span.end - 1)).line;
  const width = String(last).length;
  const lines: string[] = [];
  let lineStart = source.text.lastIndexOf('\n', span.start - 1) + 1;
  for (let number = first; number <= last; number += 1) {
    const newline = source.text.indexOf('\n', lineStart);
    const lineEnd = newline < 0 ? source.text.length : newline;
    if (last - first < LONGEST_FRAME || number < first + 2 || number === last) {
      const { code, start, cut } = shownOf(source.text, lineStart, lineEnd, span);
      lines.push(`${paint('dim', `  ${String(number).padStart(width)} │`)} ${cut}${code}`.trimEnd());
      const below = `${cut && ' '}${squiggle(code, span, start, paint, colour)}`;
      lines.push(`${paint('dim', `  ${' '.repeat(width)} │`)} ${below}`);
    } else if (number === first + 2) lines.push(paint('dim', `  ${' '.repeat(width)} ┊`));
    lineStart = lineEnd + 1;
  }
  return lines;
}

/** Returns the visible part of a line, where it starts, and a mark if the start of the line is cut off. */
function shownOf(text: string, lineStart: number, lineEnd: number, span: Span) {
  const isLong = lineEnd - lineStart > LONGEST_LINE;
  const start = isLong
    ? Math.max(lineStart, Math.min(span.start - LONGEST_LINE / 4, lineEnd - LONGEST_LINE))
    : lineStart;
  const end = Math.min(lineEnd, start + LONGEST_LINE);
  const code = visible(text.slice(start, isLong ? end : lineEnd).replace(/\r$/, ''));
  return { code: end < lineEnd && isLong ? `${code}…` : code, start, cut: start > lineStart ? '…' : '' };
}

/** Replaces control characters by visible ones of the same width: ␛ for an escape. */
function visible(text: string): string {
  return withMarks(text, unit => {
    const code = unit.charCodeAt(0);
    if (code < 0x20) return String.fromCharCode(0x2400 + code);
    return code === 0x7f ? '␡' : '\ufffd';
  });
}

/**
 * Underlines a span in a source line. Tabs are kept, so that the underline is aligned in any terminal. An empty span
 * gets one mark.
 */
function squiggle(code: string, span: Span, lineStart: number, paint: Paint, colour: Colour): string {
  const indent = code.length - code.trimStart().length;
  const from = Math.min(span.start > lineStart ? span.start - lineStart : indent, code.length);
  const to = Math.max(from + 1, Math.min(span.end - lineStart, code.length));
  return code.slice(0, from).replace(/[^\t]/g, ' ') + paint(colour, '~'.repeat(to - from));
}

function counted(diagnostics: readonly Diagnostic[]): string {
  const counts = (['error', 'warning'] as const).map(severity => {
    const n = diagnostics.filter(d => d.severity === severity).length;
    return n === 0 ? '' : `${n} ${severity}${n === 1 ? '' : 's'}`;
  });
  return counts.filter(Boolean).join(', ');
}
