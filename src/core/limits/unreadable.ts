import type { Diagnostic } from '../diagnostic.ts';
import type { Source } from '../source.ts';

/**
 * The size limit for a file, in characters. Hand-written files, and inventories of thousands of hosts, are far below
 * it.
 */
const MAX_CHARACTERS = 2 * 2 ** 20;

/** Characters that YAML forbids. */
export const INVALID_IN_YAML = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff]/;

/** The same, plus U+FFFD, which replaces invalid UTF-8. */
const FORBIDDEN_CHARACTER = new RegExp(`${INVALID_IN_YAML.source}|\ufffd`);

/** The limit on nested brackets. Without it, the parser would take seconds to reach its own limit. */
const MAX_BRACKETS = 10_000;

/**
 * The limit on lines, commas and YAML indicators. No hand-written file has this many, and parsing them would take
 * seconds.
 */
const MAX_INDICATORS = 100_000;

/** Returns an error if a file is too large or is not UTF-8 text, and undefined if it can be read. */
export function whyUnreadable(source: Source): Diagnostic | undefined {
  const { text } = source;
  const fault = (at: number, message: string, hint: string): Diagnostic => {
    const span = { source, start: at, end: Math.min(at + 1, text.length) };
    return { code: 'unreadable-file', severity: 'error', message, span, hint };
  };
  if (text.length > MAX_CHARACTERS) return fault(0, `the file has more than ${MAX_CHARACTERS} characters`, 'split it');
  const bracket = findExcessBracket(text);
  if (bracket !== undefined) return fault(bracket, `more than ${MAX_BRACKETS} brackets are open`, 'close them');
  const mark = findExcessIndicator(text);
  if (mark !== undefined)
    return fault(mark, `the file has more than ${MAX_INDICATORS} lines, items and keys`, 'split it');
  const at = text.search(FORBIDDEN_CHARACTER);
  if (at < 0) return undefined;
  if (text.startsWith('\ufffd\ufffd') && text.includes('\0'))
    return fault(at, 'the file is in UTF-16', 'make it UTF-8: iconv -f UTF-16 -t UTF-8');
  if (text[at] === '\ufffd')
    return fault(at, 'the file is not in UTF-8: these bytes are no character', 'save it as UTF-8');
  const code = text.charCodeAt(at).toString(16).toUpperCase().padStart(4, '0');
  return fault(at, `the character U+${code} is not allowed in a string`, 'remove it; in double quotes YAML has \\x1b');
}

/** Returns the offset of the first bracket that is nested too deeply. For speed, brackets inside strings count too. */
function findExcessBracket(text: string): number | undefined {
  let open = 0;
  for (const { 0: bracket, index } of text.matchAll(/[[\]{}]/g)) {
    open = bracket === '[' || bracket === '{' ? open + 1 : Math.max(0, open - 1);
    if (open > MAX_BRACKETS) return index;
  }
  return undefined;
}

/**
 * Returns the offset at which the count of newlines, commas and YAML indicators exceeds the limit. For speed, those
 * inside strings count too.
 */
function findExcessIndicator(text: string): number | undefined {
  if (text.length <= MAX_INDICATORS) return undefined;
  let marks = 0;
  for (const { index } of text.matchAll(/[\n,[{]|[-:?](?=\s)|["'](?=:)/g)) {
    marks += 1;
    if (marks > MAX_INDICATORS) return index;
  }
  return undefined;
}
