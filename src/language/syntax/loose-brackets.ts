import type { Document } from 'yaml';
import { yamlTokens } from './locate.ts';
import { type Indent, parseIndented, type Reindented } from './loose-quotes.ts';

/** Limits under-indented flow collections, because each one restarts the lexer. */
const MAX_COLLECTIONS = 50;

/**
 * Parses a file in which lines between brackets are indented less than YAML 1.2 requires, which Ansible's parser
 * allows. Returns undefined if anything else is wrong.
 */
export function parseWithLooseBrackets(text: string, parse: (text: string) => Document): Reindented | undefined {
  const indents: Indent[] = [];
  let from = 0;
  for (let count = 0; count < MAX_COLLECTIONS; count += 1) {
    const cutShort = collectionsIn(text, from).find(({ end }) => end === undefined);
    if (!cutShort) break;
    const { start } = cutShort;
    // Restart the lexer at the bracket, because it requires no indentation at the start of its input.
    const [whole] = collectionsIn(text, start);
    if (whole?.end === undefined) return undefined;
    const blanks = start - text.lastIndexOf('\n', start);
    for (const { index } of text.slice(start, whole.end).matchAll(/\n/g))
      indents.push({ at: start + index + 1, blanks });
    from = whole.end;
  }
  return parseIndented(text, indents, parse);
}

/** Yields the outermost collections in brackets. One that the lexer cuts short has no `end`. */
function* collectionsIn(text: string, from: number): Generator<{ readonly start: number; readonly end?: number }> {
  const open: number[] = [];
  for (const { type, at: offset } of yamlTokens(text.slice(from))) {
    const at = from + offset;
    if (type === 'flow-error-end') {
      yield { start: open[0] ?? at };
      return;
    }
    if (type === 'flow-seq-start' || type === 'flow-map-start') open.push(at);
    if (type === 'flow-seq-end' || type === 'flow-map-end') {
      const start = open.pop();
      if (start !== undefined && open.length === 0) yield { start, end: at + 1 };
    }
  }
}
