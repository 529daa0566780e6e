import type { Document } from 'yaml';
import { yamlTokens } from './locate.ts';

/** A document parsed from a copy of the file with extra indentation. */
export interface Reindented {
  readonly document: Document;
  /** Maps offsets in the reindented text back to the file. */
  readonly original: (offset: number) => number;
}

/** The spaces to insert at the start of a line. */
export interface Indent {
  readonly at: number;
  readonly blanks: number;
}

/** A multi-line quoted string, and the number of brackets that are open around it. */
interface Quoted {
  readonly start: number;
  readonly text: string;
  readonly brackets: number;
}

/**
 * Generous limits on added spaces, and on under-indented strings in brackets, each of which copies the rest of the
 * file.
 */
const MAX_BLANKS = 1_000_000;
const MAX_IN_BRACKETS = 50;

const QUOTED = /"(?:[^"\\]|\\[\s\S])*"|'(?:[^']|'')*'/y;

/**
 * Parses a file in which the lines of a quoted string are indented less than YAML 1.2 requires, which Ansible's parser
 * allows. Returns undefined if anything else is wrong.
 */
export function parseWithLooseQuotes(text: string, parse: (text: string) => Document): Reindented | undefined {
  return parseIndented(text, indentsOf(text), parse);
}

/** Parses the text with extra indentation inserted. Returns undefined if it still has errors. */
export function parseIndented(
  text: string,
  indents: readonly Indent[],
  parse: (text: string) => Document,
): Reindented | undefined {
  if (indents.length === 0 || indents.reduce((sum, { blanks }) => sum + blanks, 0) > MAX_BLANKS) return undefined;
  const { written, original } = withBlanks(text, indents);
  const document = parse(written);
  return document.errors.length === 0 ? { document, original } : undefined;
}

/**
 * Finds the lines to indent in one pass. A truncated string confuses the lexer, so it is restarted after the closing
 * quote.
 */
function indentsOf(text: string): readonly Indent[] {
  const indents: Indent[] = [];
  let inBrackets = 0;
  let quoted = nextQuoted(text, 0, 0);
  while (quoted && inBrackets < MAX_IN_BRACKETS) {
    const { start, brackets } = quoted;
    // Indenting to the column of the opening quote is enough for any enclosing collection.
    const blanks = start - text.lastIndexOf('\n', start);
    for (const { index } of quoted.text.matchAll(/\n/g)) indents.push({ at: start + index + 1, blanks });
    if (brackets > 0) inBrackets += 1;
    quoted = nextQuoted(text, start + quoted.text.length, brackets);
  }
  return indents;
}

/**
 * Finds the next quoted string that the lexer truncates. Inside brackets, where a restarted lexer has lost the
 * indentation, any multi-line string counts.
 */
function nextQuoted(text: string, from: number, open: number): Quoted | undefined {
  let brackets = 0;
  for (const { type, text: token, at: offset } of yamlTokens('['.repeat(open) + text.slice(from))) {
    const at = from - open + offset;
    if (type === 'flow-seq-start' || type === 'flow-map-start') brackets += 1;
    if (type === 'flow-seq-end' || type === 'flow-map-end') brackets = Math.max(0, brackets - 1);
    if (type === 'single-quoted-scalar' || type === 'double-quoted-scalar') {
      QUOTED.lastIndex = at;
      const [whole] = QUOTED.exec(text) ?? [];
      if (whole === undefined) return undefined;
      if (whole !== token || (open > 0 && brackets > 0 && whole.includes('\n')))
        return { start: at, text: whole, brackets };
    }
  }
  return undefined;
}

function withBlanks(text: string, indents: readonly Indent[]) {
  /** The offsets in the new text at which spaces were inserted. */
  const starts: number[] = [];
  let [written, from] = ['', 0];
  for (const { at, blanks } of indents) {
    starts.push(written.length + at - from);
    written += text.slice(from, at) + ' '.repeat(blanks);
    from = at;
  }
  const original = (offset: number): number => {
    const last = countBelow(starts, offset) - 1;
    const { at = 0, blanks = 0 } = indents[last] ?? {};
    return at + Math.max(0, offset - (starts[last] ?? 0) - blanks);
  };
  return { written: written + text.slice(from), original };
}

function countBelow(sorted: readonly number[], limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? limit) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
