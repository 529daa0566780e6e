/** A word of a line, without its quotes, and its offsets in the original line. */
export interface Word {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/**
 * Splits a line of an INI inventory, or a list of options, into words. An unquoted `#` begins a comment. Returns
 * undefined if the line is incomplete.
 */
export function shellWords(line: string): readonly Word[] | undefined {
  const split = splitLine(line, { hasComments: true });
  return 'words' in split ? split.words : undefined;
}

/**
 * Splits a line as Ansible does: POSIX shell quoting without expansion. '…' is literal. A backslash escapes " and
 * itself in "…", and any character outside of quotes.
 */
export function splitLine(
  line: string,
  { hasComments }: { readonly hasComments: boolean },
): { readonly words: readonly Word[] } | { readonly problem: string } {
  const words: Word[] = [];
  for (let at = 0; at < line.length && !(hasComments && line[at] === '#');) {
    const piece = pieceAt(line, at);
    if ('problem' in piece) return piece;
    const partialWord = words.at(-1)?.end === at && piece.text !== undefined ? words.pop() : undefined;
    if (piece.text !== undefined)
      words.push({ text: (partialWord?.text ?? '') + piece.text, start: partialWord?.start ?? at, end: piece.end });
    at = piece.end;
  }
  return { words };
}

/** Reads one character or one quoted string. For white space, the result has no `text`. */
function pieceAt(
  line: string,
  at: number,
): { readonly text?: string; readonly end: number } | { readonly problem: string } {
  const character = line.charAt(at);
  if (/\s/.test(character)) return { end: at + 1 };
  if (character === '\\')
    return at + 1 < line.length ? { text: line.charAt(at + 1), end: at + 2 } : { problem: 'it ends in a backslash' };
  if (character !== "'" && character !== '"') return { text: character, end: at + 1 };
  const closing = closingQuote(line, at);
  if (closing < 0) return { problem: `the quote ${character} at column ${at + 1} is not closed` };
  const inside = line.slice(at + 1, closing);
  return { text: character === '"' ? inside.replace(/\\(["\\])/g, '$1') : inside, end: closing + 1 };
}

function closingQuote(line: string, open: number): number {
  const quote = line[open];
  for (let at = open + 1; at < line.length; at += 1) {
    if (line[at] === '\\' && quote === '"') at += 1;
    else if (line[at] === quote) return at;
  }
  return -1;
}
