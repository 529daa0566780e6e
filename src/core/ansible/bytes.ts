// As in Python's `surrogateescape`, a string stores a byte that is not valid UTF-8 as a lone surrogate, starting at
// U+DC80.

import { orUndefined } from '../limits/or-undefined.ts';

const SURROGATE_BASE = 0xdc00;

/** Decodes bytes without loss, so that `bytesOfText` can restore them. */
export function textOfBytes(bytes: Buffer): string {
  const text = bytes.toString();
  if (Buffer.from(text).equals(bytes)) return text;
  return bytes
    .toString('latin1')
    .replaceAll(/[\x80-\xff]/g, byte => String.fromCharCode(SURROGATE_BASE + byte.charCodeAt(0)));
}

export function bytesOfText(text: string): Buffer {
  const parts = text.split(/([\udc80-\udcff])/u);
  return Buffer.concat(
    parts.map((part, i) => (i % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - SURROGATE_BASE))),
  );
}

/** Returns undefined if the bytes are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  return orUndefined(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes));
}
