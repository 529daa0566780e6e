import { CST, Lexer } from 'yaml';
import type { Locate, Source } from '../../core/source.ts';

export type ScalarStyle = 'plain' | 'single' | 'double' | 'literal' | 'folded';

/**
 * Lazily maps a scalar's decoded text to source positions, accounting for quotes, escapes, folding and indentation.
 * `start` and `end` enclose the scalar as written, including any `|` or `>`.
 */
export function locator(source: Source, start: number, end: number, text: string, style: ScalarStyle): Locate {
  let offsets: readonly number[] | undefined;
  return (from, to) => {
    offsets ??= align(source.text, start, end, text, style);
    const first = offsets[Math.min(Math.max(from, 0), text.length)] ?? start;
    const last = to > from ? (offsets[Math.min(to, text.length) - 1] ?? end - 1) + 1 : first;
    return { source, start: first, end: Math.max(first, last) };
  };
}

/** The source offset of each code unit of the text, and one more for its end. */
function align(file: string, start: number, end: number, text: string, style: ScalarStyle): number[] {
  switch (style) {
    case 'literal':
    case 'folded':
      return alignBlock(file, start, end, text);
    case 'plain':
      return alignFlow(file, start, end, text, '');
    case 'single':
      return alignFlow(file, start + 1, end - 1, text, "'");
    case 'double':
      return alignFlow(file, start + 1, end - 1, text, '"');
  }
}

function alignBlock(file: string, start: number, end: number, text: string): number[] {
  const offsets: number[] = [];
  const header = file.indexOf('\n', start);
  let at = header < 0 ? end : header + 1;
  // An indicator such as `|2` is relative to the parent's indentation, which is unknown here, so use the least indented
  // line.
  const indent = shallowest(file.slice(at, end));
  let lineStart = true;
  for (let i = 0; i < text.length; i += 1) {
    const wanted = text[i];
    for (; at < end; at += 1) {
      if (lineStart) {
        for (let n = 0; n < indent && file[at] === ' '; n += 1) at += 1;
        lineStart = false;
      }
      const found = file[at];
      if (found === wanted || (found === '\n' && wanted === ' ')) break;
      if (found === '\n') lineStart = true;
    }
    offsets.push(Math.min(at, end));
    if (file[at] === '\n') lineStart = true;
    at += 1;
  }
  offsets.push(Math.min(at, end));
  return offsets;
}

function shallowest(lines: string): number {
  return lines
    .split('\n')
    .reduce(
      (least, line) => (line.trim() === '' ? least : Math.min(least, line.length - line.trimStart().length)),
      1000,
    );
}

const escapeLengths: Readonly<Record<string, number>> = { x: 4, u: 6, U: 10 };

function alignFlow(file: string, start: number, end: number, text: string, quote: '' | "'" | '"'): number[] {
  const offsets: number[] = [];
  let at = start;
  for (let i = 0; i < text.length; i += 1) {
    const found = file[at];
    if (quote === '"' && found === '\\') {
      // An escaped line break produces no character, and the string continues after the next line's indentation.
      const broken = /^\\\r?\n[ \t]*/.exec(file.slice(at, end));
      if (broken) {
        at += broken[0].length;
        i -= 1;
        continue;
      }
      offsets.push(at);
      at += escapeLengths[file[at + 1] ?? ''] ?? 2;
      if (isHighSurrogate(text, i)) {
        offsets.push(offsets.at(-1) ?? at);
        i += 1;
      }
      continue;
    }
    const fold = /^[ \t]*\r?\n\s*/.exec(file.slice(at, end));
    if (fold && (text[i] === ' ' || text[i] === '\n')) {
      // A single line break folds to a space, and each further one becomes a newline.
      offsets.push(at);
      while (text[i] === '\n' && text[i + 1] === '\n') {
        offsets.push(at);
        i += 1;
      }
      at += fold[0].length;
      continue;
    }
    offsets.push(at);
    at += quote === "'" && found === "'" ? 2 : 1;
  }
  offsets.push(Math.min(at, end));
  return offsets;
}

function isHighSurrogate(text: string, at: number): boolean {
  const unit = text.charCodeAt(at);
  return unit >= 0xd800 && unit < 0xdc00;
}

interface YamlToken {
  /** The type is `scalar` for the text of a plain or a block scalar. */
  readonly type: CST.TokenType | null;
  readonly text: string;
  readonly at: number;
}

/** Yields the tokens of the YAML lexer with their offsets. `flow-error-end` has no text in the file. */
export function* yamlTokens(yaml: string): Generator<YamlToken> {
  let at = 0;
  let isScalar = false;
  for (const token of new Lexer().lex(yaml)) {
    // The token after a scalar marker is the scalar's text, whatever it starts with.
    const type: CST.TokenType | null = isScalar ? 'scalar' : CST.tokenType(token);
    isScalar = !isScalar && type === 'scalar';
    if (isScalar || type === 'doc-mode') continue;
    const text = type === 'flow-error-end' ? '' : token;
    yield { type, text, at };
    at += text.length;
  }
}
