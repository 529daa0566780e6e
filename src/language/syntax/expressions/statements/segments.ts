import { ExpressionSyntaxError } from '../syntax-error.ts';
import { type Token, tokenize } from '../tokens.ts';

/**
 * A segment of a template: either literal output text, or the tokens of an expression or statement, terminated by an
 * `end` token.
 */
export type Segment =
  | { readonly kind: 'text'; readonly text: string }
  | {
      readonly kind: 'output' | 'statement';
      readonly tokens: readonly Token[];
      readonly start: number;
      readonly end: number;
    };

/** How white space around statements is treated. */
export interface WhiteSpace {
  /** Removes the line break after a statement or comment. */
  readonly trimBlocks: boolean;
  /** Removes the indentation before a statement or comment that starts a line. */
  readonly lstripBlocks: boolean;
}

const opening = /\{\{|\{%|\{#/g;
const rawOpening = /\{%([-+]?)\s*raw\s*(-?)%\}/y;
const rawClosing = /\{%([-+]?)\s*endraw\s*([-+]?)%\}/g;

const UNCLOSED_COMMENT = "close it with #}; for these two characters as text write {{ '{#' }}";

/**
 * Splits a template at its expressions, statements and comments, with Jinja's whitespace rules: `-` strips, `+` keeps,
 * and `trimBlocks` and `lstripBlocks` apply otherwise. Line breaks become `\n`, and one trailing line break is dropped.
 * Throws `ExpressionSyntaxError`.
 */
export function splitTemplate(text: string, { trimBlocks, lstripBlocks }: WhiteSpace, from = 0): readonly Segment[] {
  const whole = text.replace(/\r?\n$/, '');
  const segments: Segment[] = [];
  let at = from;
  /** True if the previous segment ended with a line break, so that the current position starts a line. */
  let lineBegins = true;

  const addText = (part: string, sign: string, strips: boolean) => {
    let kept = part;
    if (sign === '-') kept = part.trimEnd();
    else if (sign !== '+' && strips && lstripBlocks) {
      const line = part.lastIndexOf('\n') + 1;
      if ((line > 0 || lineBegins) && /^\s+$/.test(part.slice(line))) kept = part.slice(0, line);
    }
    if (kept !== '') segments.push({ kind: 'text', text: kept.replace(/\r\n?/g, '\n') });
  };
  /** Advances past `end` and any whitespace that the tag's sign or `trimBlocks` removes. */
  const goOn = (end: number, sign: string, trims: boolean) => {
    let pattern: RegExp | undefined;
    if (sign === '-') pattern = /\s*/y;
    else if (sign !== '+' && trims && trimBlocks) pattern = /(?:\r?\n)?/y;
    if (pattern) pattern.lastIndex = end;
    at = end + (pattern?.exec(whole)?.[0].length ?? 0);
    lineBegins = whole[at - 1] === '\n';
  };

  for (;;) {
    opening.lastIndex = at;
    const open = opening.exec(whole);
    if (!open) break;
    const start = open.index;
    const before = whole.slice(at, start);
    const sign = /[-+]/.test(whole[start + 2] ?? '') ? (whole[start + 2] ?? '') : '';
    const inside = start + 2 + sign.length;
    if (open[0] === '{{') {
      addText(before, sign, false);
      const { tokens, end, sign: last } = tokenize(whole, inside, start);
      segments.push({ kind: 'output', tokens, start, end });
      goOn(end, last, false);
      continue;
    }
    addText(before, sign, true);
    if (open[0] === '{#') {
      const end = whole.indexOf('#}', inside);
      if (end < 0)
        throw new ExpressionSyntaxError('the comment `{#` is never closed', start, start + 2, UNCLOSED_COMMENT);
      const last = end > inside ? (whole[end - 1] ?? '') : '';
      goOn(end + 2, /[-+]/.test(last) ? last : '', true);
      continue;
    }
    rawOpening.lastIndex = start;
    const raw = rawOpening.exec(whole);
    if (raw) {
      goOn(start + raw[0].length, raw[2] ?? '', false);
      rawClosing.lastIndex = at;
      const close = rawClosing.exec(whole);
      if (!close)
        throw new ExpressionSyntaxError(
          '`raw` is never ended',
          start,
          start + raw[0].length,
          'end it with {% endraw %}',
        );
      addText(whole.slice(at, close.index), close[1] ?? '', true);
      goOn(close.index + close[0].length, close[2] ?? '', true);
      continue;
    }
    const { tokens, end, sign: last } = tokenize(whole, inside, start, '%}');
    segments.push({ kind: 'statement', tokens, start, end });
    goOn(end, last, true);
  }
  addText(whole.slice(at), '', false);
  return segments;
}
