/** The shortest secret that is masked within words: the password "no" must not mask a part of every "node001". */
export const MIN_SUBSTRING_LENGTH = 4;

/** Secrets that begin alike. */
interface Candidates {
  readonly texts: Set<string>;
  /** Their different lengths, with the longest first. */
  readonly lengths: number[];
}

/**
 * Finds secrets in the forms in which commands and formats write them: with other quotes, escapes, white space or
 * capitals, URL-encoded, or in hexadecimal. The time depends on the length of the text, not on the number of secrets.
 */
export class SecretTexts {
  /** The normalized secrets, grouped by their first characters. */
  readonly #normalized = new Map<string, Candidates>();
  /** A quick prefilter on the first two characters of each secret, which rules out most positions. */
  readonly #pairs = new Uint8Array(2 ** 16);
  /** Secrets of two or three characters, matched as whole words. */
  readonly #words = new Set<string>();
  /** Secrets that consist mainly of quotes, matched literally. */
  readonly #quotes = new Set<string>();

  add(text: string): void {
    const normalized = normalize(text, true).text.trim();
    if (normalized.length >= MIN_SUBSTRING_LENGTH) for (const form of new Set(formsOf(text))) this.#addForm(form);
    else if (text.length >= MIN_SUBSTRING_LENGTH) this.#quotes.add(text).add(JSON.stringify(text).slice(1, -1));
    else if (/^\w{2,}$/.test(text)) this.#words.add(text.toLowerCase());
  }

  replace(text: string, mask: string): string {
    let masked = this.#normalized.size === 0 ? text : this.#replaceNormalized(text, mask, true);
    // `\\n` can be a line break or the start of a name, as in `CORP\\nina`.
    if (this.#normalized.size > 0 && masked.includes('\\')) masked = this.#replaceNormalized(masked, mask, false);
    for (const quotes of this.#quotes) masked = masked.replaceAll(quotes, mask);
    if (this.#words.size === 0) return masked;
    return masked.replace(/\b\w{2,3}\b/g, word => (this.#words.has(word.toLowerCase()) ? mask : word));
  }

  #addForm(form: string): void {
    for (const withEscapes of form.includes('\\') ? [true, false] : [true]) {
      const normalized = normalize(form, withEscapes).text.trim();
      if (normalized.length < MIN_SUBSTRING_LENGTH) continue;
      const first = normalized.slice(0, MIN_SUBSTRING_LENGTH);
      const { texts, lengths } = this.#normalized.getOrInsertComputed(first, () => ({ texts: new Set(), lengths: [] }));
      texts.add(normalized);
      if (!lengths.includes(normalized.length)) {
        lengths.push(normalized.length);
        lengths.sort((a, b) => b - a);
      }
      this.#pairs[pairAt(normalized, 0)] = 1;
    }
  }

  #replaceNormalized(text: string, mask: string, withEscapes: boolean): string {
    const normalized = normalize(text, withEscapes);
    const parts: string[] = [];
    let shownTo = 0;
    let cut = normalized.text.indexOf('…');
    for (let at = 0; at + MIN_SUBSTRING_LENGTH <= normalized.text.length; at += 1) {
      if (cut >= 0 && cut < at) cut = normalized.text.indexOf('…', at);
      if (this.#pairs[pairAt(normalized.text, at)] === 0) continue;
      const candidates = this.#normalized.get(normalized.text.slice(at, at + MIN_SUBSTRING_LENGTH));
      const length = candidates ? lengthAt(normalized.text, at, candidates, cut) : 0;
      if (length === 0) continue;
      parts.push(text.slice(shownTo, normalized.from[at]), mask);
      at += length - 1;
      shownTo = (normalized.from[at] ?? text.length) + 1;
    }
    return parts.length === 0 ? text : parts.join('') + text.slice(shownTo);
  }
}

/** A hash of the two characters at this position; different pairs can have the same one. */
const pairAt = (text: string, at: number): number =>
  ((text.charCodeAt(at) & 0xff) << 8) | (text.charCodeAt(at + 1) & 0xff);

/**
 * The length of the secret that starts here, or of its beginning if the text was truncated with an ellipsis at `cut`.
 */
function lengthAt(text: string, at: number, { texts, lengths }: Candidates, cut: number): number {
  const whole = lengths.find(length => at + length <= text.length && texts.has(text.slice(at, at + length)));
  if (whole !== undefined) return whole;
  const left = cut - at;
  const isCut =
    left >= MIN_SUBSTRING_LENGTH &&
    texts.values().some(one => left < one.length && text.startsWith(one.slice(0, left), at));
  return isCut ? left : 0;
}

/** Returns the encodings in which a secret may appear, apart from differences in quotes, escapes and white space. */
function formsOf(text: string): readonly string[] {
  // A lone surrogate cannot be URL-encoded.
  const inUrl = encodeURIComponent(text.toWellFormed());
  const withSlashes = inUrl.replaceAll('%2F', '/');
  return [
    text,
    // Control characters have other escapes in JSON.
    JSON.stringify(text),
    inUrl,
    withSlashes,
    withSlashes.replaceAll("'", '%27'),
    inUrl.replaceAll('%20', '+'),
    Buffer.from(text).toString('hex'),
    Buffer.from(text)
      .toString('base64')
      .replace(/(?<!=)=+$/, ''),
  ];
}

const [TAB, RETURN, SPACE, BACKSLASH] = [9, 13, 32, 92];
const isBlank = (code: number) => code === SPACE || (code >= TAB && code <= RETURN) || code === 0xa0;
const isQuote = (code: number) => code === 34 || code === 39;

/**
 * Normalizes a string by removing quotes and backslashes, converting to lower case, and collapsing white space. With
 * `withEscapes`, escaped line breaks and tabs count as white space. `from` holds the original position of each
 * character.
 */
function normalize(text: string, withEscapes: boolean): { readonly text: string; readonly from: Uint32Array } {
  const codes = new Uint16Array(text.length);
  const from = new Uint32Array(text.length);
  let length = 0;
  for (let at = 0; at < text.length; at += 1) {
    let code = text.charCodeAt(at);
    if (code === BACKSLASH) {
      while (text.charCodeAt(at + 1) === BACKSLASH) at += 1;
      if (!withEscapes || !'nrt'.includes(text[at + 1] ?? ' ')) continue;
      at += 1;
      code = SPACE;
    }
    if (isQuote(code)) continue;
    if (isBlank(code)) {
      if (codes[length - 1] === SPACE) continue;
      code = SPACE;
    } else if (code >= 65 && code <= 90) code += 32;
    codes[length] = code;
    from[length] = at;
    length += 1;
  }
  return { text: Buffer.from(codes.buffer, 0, 2 * length).toString('utf16le'), from };
}
