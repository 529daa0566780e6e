// Makes text from elsewhere (hosts, etcd members and clients, repositories under lint) safe to show to people.

const CONTROL = String.raw`[\0-\x08\x0b-\x1f\x7f-\x9f]`;

/**
 * Invisible characters, and those that change the direction of text: bidi controls, zero-width and other ignorable
 * characters, line and paragraph separators, lone surrogates. Those that belong to emoji are excluded.
 */
const INVISIBLE = [
  String.raw`(?<!\p{Extended_Pictographic})\ufe0f(?!\u20e3)`,
  String.raw`(?<![\p{Extended_Pictographic}\p{Emoji_Modifier}\ufe0f])\u200d`,
  String.raw`\u200d(?!\p{Extended_Pictographic})`,
  String.raw`(?![\ufe0f\u200d])[\p{Default_Ignorable_Code_Point}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]`,
].join('|');

/**
 * Complete terminal escape sequences (ECMA-48): cursor movement, colours, titles, clipboard access. None extends past
 * the next control character, so that matching takes linear time for any text.
 */
const SEQUENCE = [
  String.raw`(?:\x1b\[|\x9b)[0-?]*[ -\/]*[@-~]`,
  String.raw`(?:\x1b[PX\]\^_]|[\x90\x98\x9d-\x9f])[^\0-\x1f\x7f-\x9f]*(?:\x07|\x1b\\|\x9c)`,
  String.raw`\x1b[ -\/]*[0-~]`,
].join('|');

/** Matches every character that must be escaped. CRLF is allowed, because a file from Windows is not an attack. */
const UNSAFE = new RegExp(`(?!\\r\\n)${CONTROL}|${INVISIBLE}`, 'gu');
const SEQUENCES = new RegExp(`${SEQUENCE}|${CONTROL}`, 'gu');
const IGNORABLE = new RegExp(INVISIBLE, 'gu');

/** Matches printable ASCII with tabs and newlines. This is the common case, and it needs no escaping. */
const PLAIN = /^[\t\n\x20-\x7e]*$/;
const NOT_PLAIN_LINE = /[^\x20-\x7e]|^ | $| {2}/;

/**
 * Removes everything that could control a terminal or deceive a reader. Escape sequences and control characters are
 * deleted; invisible characters are shown as `\u202e`, because names that differ only by them must not look the same.
 * Tabs and newlines stay.
 */
export function visibleText(text: string): string {
  return PLAIN.test(text) ? text : text.replaceAll(SEQUENCES, '').replaceAll(IGNORABLE, escapeUnits);
}

/** Like `visibleText`, but joins the text into one line, so that it cannot be mistaken for quorate's own output. */
export function visibleLine(text: string): string {
  if (!NOT_PLAIN_LINE.test(text)) return text;
  return visibleText(text.replaceAll(/[\u0085\u2028\u2029]/g, '\n'))
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/**
 * Escapes everything that `visibleText` would change, one escape for each UTF-16 code unit, so that JSON remains the
 * same JSON. Matches of `keep`, which are known to be quorate's own output, stay as they are.
 */
export function withEscapes(text: string, keep?: RegExp): string {
  if (PLAIN.test(text)) return text;
  if (!keep) return text.replaceAll(UNSAFE, escapeUnits);
  let shown = '';
  let from = 0;
  for (const { 0: kept, index } of text.matchAll(keep)) {
    shown += text.slice(from, index).replaceAll(UNSAFE, escapeUnits) + kept;
    from = index + kept.length;
  }
  return shown + text.slice(from).replaceAll(UNSAFE, escapeUnits);
}

/** Replaces each code unit that cannot be shown by `mark`, so that columns stay the same. */
export function withMarks(text: string, mark: (unit: string) => string): string {
  return PLAIN.test(text) ? text : text.replaceAll(UNSAFE, match => match.replaceAll(/[\s\S]/g, mark));
}

/** Writes each UTF-16 code unit as an escape, such as `\u202e`. */
export const escapeUnits = (text: string): string =>
  text.replaceAll(/[\s\S]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
