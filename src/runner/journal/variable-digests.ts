// The journal lacks the values of a run's variables, and has digests from which a resume learns where they have changed.
// A digest is slow on purpose, so all variables of a file share one.

import { saltedDigest } from './salted-digest.ts';

/** The two sources of variables that are not files. */
export const INVENTORY = 'inventory';
export const INPUTS = 'inputs';

/** The names are part of the digest, so that it does not show which inputs have the same value. */
export function digestOfInputs(texts: readonly (readonly [name: string, text: string | undefined])[], salt: string) {
  return saltedDigest(JSON.stringify(texts.map(([name, text]) => [INPUTS, name, JSON.stringify(text)])), salt);
}
