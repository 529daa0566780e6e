import { isList, type Json, scalarsIn, type Value } from '../../../core/value.ts';
import { Base64Pieces } from './base64-pieces.ts';
import { MIN_SUBSTRING_LENGTH, SecretTexts } from './secret-texts.ts';

export const MASK = '••••••';

/** The minimum length of a masked string derived from a secret. Shorter ones reveal little and occur by chance. */
const MIN_DERIVED_LENGTH = 8;

/** Masks secrets in everything that leaves a run, in all forms in which commands print them. */
export class Mask {
  /** The complete secrets, in both their original and their trimmed form. */
  readonly #whole = new Set<string>();
  readonly #texts = new SecretTexts();
  readonly #encoded = new Base64Pieces();

  /** Masks every string and number in `secret` from now on. */
  add(secret: Json): void {
    if (Array.isArray(secret)) for (const item of secret) this.add(item);
    else if (typeof secret === 'object' && secret !== null) for (const item of Object.values(secret)) this.add(item);
    else if (typeof secret === 'string' || typeof secret === 'number') this.#addText(String(secret));
  }

  /**
   * Masks a value derived from a secret. If `from` is a secret, everything but short pieces is masked. If it only
   * contains one, a derived string is masked only if no word of the original is readable in it, as in base64. Lists are
   * compared item by item.
   */
  derive(from: Value, to: Value): void {
    if (this.#whole.size === 0) return;
    if (isList(from)) {
      if (isList(to) && to.length === from.length)
        for (const [i, item] of from.entries()) this.derive(item, to[i] ?? null);
      return;
    }
    if (typeof from !== 'string') return;
    const isSecret = this.#whole.has(from);
    if (!isSecret && this.text(from) === from) return;
    for (const text of scalarsIn(to).filter(one => typeof one === 'string')) {
      if (text.length < Math.min(from.length, MIN_DERIVED_LENGTH) || this.text(text) === MASK) continue;
      if (isSecret || !sharesWords(from, text)) this.#addText(text);
    }
  }

  /** Returns the data with all secrets masked, including those in keys. */
  apply<T>(data: T): T {
    // The shape stays the same; only a number that is a secret becomes a string.
    return this.#whole.size === 0 ? data : (this.#maskValue(data) as T);
  }

  /** True if there are no secrets. */
  get isEmpty(): boolean {
    return this.#whole.size === 0;
  }

  text(text: string): string {
    if (this.#whole.has(text)) return MASK;
    return this.#encoded.replace(this.#texts.replace(text, MASK), MASK);
  }

  #addText(secret: string): void {
    const trimmed = secret.trim();
    if (trimmed === '' || this.#whole.has(secret)) return;
    this.#whole.add(secret).add(trimmed);
    this.#encoded.add(trimmed);
    // Output often quotes a multi-line key line by line.
    const lines = trimmed.split('\n').map(line => line.trim());
    for (const text of [trimmed, ...lines.filter(line => line.length >= MIN_SUBSTRING_LENGTH)]) this.#texts.add(text);
  }

  #maskValue(value: unknown): unknown {
    if (typeof value === 'string') return this.text(value);
    if (typeof value === 'number') return this.text(String(value)) === String(value) ? value : MASK;
    if (Array.isArray(value)) return value.map(item => this.#maskValue(item));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [this.text(key), this.#maskValue(inner)]));
  }
}

/** True if the two strings have a word in common. */
function sharesWords(from: string, to: string): boolean {
  return from.split(/[^\p{L}\d]+/u).some(word => word.length >= MIN_SUBSTRING_LENGTH && to.includes(word));
}
