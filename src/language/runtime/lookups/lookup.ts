import type { Value, ValueMap } from '../../../core/value.ts';
import type { Call } from '../call.ts';
import type { Slot } from '../missing.ts';
import type { ParameterSpec } from '../signature.ts';
import { pythonText } from '../text.ts';

/** The definition of an Ansible-compatible lookup. */
export interface LookupSpec {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** A one-sentence description. */
  readonly summary: string;
  readonly example: string;
  /** The lookup's named options, besides `default`, `errors` and `wantlist`, which every lookup has. */
  readonly options?: readonly ParameterSpec[];
  /** True if the lookup also accepts options that are not listed. */
  readonly takesAnyOption?: true;
  /** True if the lookup reads from the local machine. Without access to it, the result is unknown. */
  readonly usesMachine?: boolean;
  /** True if the values are the lines of a text, so that `lookup` returns an empty string if there are none. */
  readonly returnsLines?: true;
  /**
   * Runs the lookup and returns the values, with `Missing` for any that is not found. Some plugins return a map
   * instead. Throws `Fault` or `Failure`.
   */
  find(call: Call): readonly Slot[] | ValueMap;
}

/** Returns the terms, flattened one level. */
export const flatTerms = (call: Call): readonly Value[] =>
  call.rest().flatMap(term => (Array.isArray(term) ? term : [term]));

export const textTerms = (call: Call): readonly string[] => flatTerms(call).map(pythonText);
