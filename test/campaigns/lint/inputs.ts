import * as fc from 'fast-check';
import type { Input } from './input.ts';
import { made } from './made.ts';
import { mutated } from './mutations.ts';

/** The inputs of a campaign, most of which are damaged copies from the corpus. */
export function inputsOf(corpus: readonly Input[]): fc.Arbitrary<Input> {
  return fc.oneof({ weight: 4, arbitrary: mutated(corpus) }, { weight: 1, arbitrary: made });
}
