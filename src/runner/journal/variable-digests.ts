// The journal lacks the values of a run's variables, and has digests from which a resume learns where they have changed.
// A digest is slow on purpose, so all variables of a file share one.

import type { RecordedVariables, VariableDigest } from '../../core/recorded-run.ts';
import { saltedDigest } from './salted-digest.ts';

/** The two sources of variables that are not files. */
export const INVENTORY = 'inventory';
export const INPUTS = 'inputs';

/** The names are part of the digest, so that it does not show which inputs have the same value. */
export function digestOfInputs(texts: readonly (readonly [name: string, text: string | undefined])[], salt: string) {
  return saltedDigest(JSON.stringify(texts.map(([name, text]) => [INPUTS, name, JSON.stringify(text)])), salt);
}

/** Format 14 had a digest for each variable, in the order of their names, unless there were more than this. */
const MAX_SINGLE_DIGESTS = 256;

/** Returns the digests of a run's variables. Of those in format 14, only the digests of inputs can still be compared. */
export function digestsIn({ sources, digests }: RecordedVariables = { sources: [] }): readonly VariableDigest[] {
  if (!digests) return sources;
  const all = sources.flatMap(({ source, names = [] }) => names.map(name => ({ source, names: [name] })));
  const inputs = all.flatMap((one, at): readonly VariableDigest[] => {
    const digest = all.length <= MAX_SINGLE_DIGESTS ? digests[at] : undefined;
    return one.source === INPUTS ? [{ ...one, ...(digest && { digest }) }] : [];
  });
  return [...sources.filter(({ source }) => source !== INPUTS), ...inputs];
}
