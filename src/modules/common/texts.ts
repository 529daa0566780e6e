import type { Change } from '../../core/module.ts';

/** Files up to this number of bytes are compared and shown as text. */
export const MAX_TEXT_BYTES = 2 ** 20;

/** Adds the texts before and after to a change, unless one of them is too large or binary. */
export function withTexts(change: Change, before: Uint8Array | undefined, after: Uint8Array): Change {
  const texts = [before ?? new Uint8Array(), after];
  if (texts.some(bytes => bytes.length > MAX_TEXT_BYTES || bytes.includes(0))) return change;
  const [was = '', is = ''] = texts.map(bytes => new TextDecoder().decode(bytes));
  return { ...change, texts: { before: was, after: is } };
}
