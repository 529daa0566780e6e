/** The minimum length of a masked base64 piece. Shorter ones reveal little and occur by chance. */
const MIN_PIECE_LENGTH = 8;
const RUNS = new RegExp(`[A-Za-z0-9+/_-]{${MIN_PIECE_LENGTH},}`, 'g');

/**
 * Finds pieces of base64-encoded secrets, at any offset and across line breaks. A string's encoding depends on its
 * offset modulo 3, so each secret has three encodings.
 */
export class Base64Pieces {
  readonly #pieces = new Set<string>();

  add(text: string): void {
    for (const before of [0, 1, 2]) {
      const encoded = Buffer.from('\0'.repeat(before) + text).toString('base64');
      // The first and last characters also encode bits of the neighbouring text.
      const ownCharacters = encoded.slice(
        before === 0 ? 0 : before + 1,
        Math.floor(((before + Buffer.byteLength(text)) * 8) / 6),
      );
      for (let at = 0; at + MIN_PIECE_LENGTH <= ownCharacters.length; at += 1)
        this.#pieces.add(ownCharacters.slice(at, at + MIN_PIECE_LENGTH));
    }
  }

  replace(text: string, mask: string): string {
    if (this.#pieces.size === 0) return text;
    return text.replace(RUNS, run => {
      const parts: string[] = [];
      let shownTo = 0;
      for (const { from, to } of this.#findRanges(run.replaceAll('-', '+').replaceAll('_', '/'))) {
        parts.push(run.slice(shownTo, from), mask);
        shownTo = to;
      }
      return parts.join('') + run.slice(shownTo);
    });
  }

  #findRanges(run: string): readonly { readonly from: number; readonly to: number }[] {
    const ranges: { from: number; to: number }[] = [];
    for (let from = 0; from + MIN_PIECE_LENGTH <= run.length; from += 1) {
      if (!this.#pieces.has(run.slice(from, from + MIN_PIECE_LENGTH))) continue;
      const last = ranges.at(-1);
      if (last && from <= last.to) last.to = from + MIN_PIECE_LENGTH;
      else ranges.push({ from, to: from + MIN_PIECE_LENGTH });
    }
    return ranges;
  }
}
