// The journal has the names of a run's variables, and digests from which a resume learns which of them have changed.
//
// A digest is slow on purpose, so thousands of variables cannot have one each. They share digests instead, like the
// items of a Bloom filter: each is part of four, and counts as changed if all four have changed. No change is ever
// missed, but after an edit of many variables, a few others may be named too.

import { digest } from '../../core/digest.ts';
import type { RecordedVariables } from '../../core/recorded-run.ts';
import { saltedDigest } from './salted-digest.ts';

/** The values of variables as text, keyed by their source, such as a file, and then by their name. */
export type Variables = ReadonlyMap<string, ReadonlyMap<string, string>>;

export interface Variable {
  readonly source: string;
  readonly name: string;
}

const DIGESTS_PER_VARIABLE = 4;
const DIGESTS_PER_ROUND = 64;
const MAX_DIGESTS = DIGESTS_PER_VARIABLE * DIGESTS_PER_ROUND;

export function recordVariables(variables: Variables, salt: string): RecordedVariables {
  const sources = [...variables].map(([source, values]) => ({ source, names: [...values.keys()] }));
  return { sources, digests: groupsOf(listed(sources)).map(group => digestOf(group, variables, salt)) };
}

/** Returns the variables that have another value now, are gone, or are new. */
export function changedVariables(
  { sources, digests }: RecordedVariables,
  now: Variables,
  salt: string,
): readonly Variable[] {
  const recorded = listed(sources);
  const unchanged = new Set<Variable>();
  for (const [at, group] of groupsOf(recorded).entries()) {
    // If nothing has changed, the first quarter of the digests shows that for all variables.
    const inDoubt = group.filter(one => !unchanged.has(one));
    if (inDoubt.length > 0 && digestOf(group, now, salt) === digests[at]) for (const one of inDoubt) unchanged.add(one);
  }
  const known = new Set(recorded.map(keyOf));
  const present = [...now].flatMap(([source, values]) => [...values.keys()].map(name => ({ source, name })));
  return [...recorded.filter(one => !unchanged.has(one)), ...present.filter(one => !known.has(keyOf(one)))];
}

const listed = (sources: RecordedVariables['sources']): readonly Variable[] =>
  sources.flatMap(({ source, names }) => names.map(name => ({ source, name })));

const keyOf = ({ source, name }: Variable): string => JSON.stringify([source, name]);

/** Returns the variables that each digest covers. */
function groupsOf(variables: readonly Variable[]): readonly (readonly Variable[])[] {
  if (variables.length <= MAX_DIGESTS) return variables.map(variable => [variable]);
  const groups = Array.from({ length: MAX_DIGESTS }, (): Variable[] => []);
  for (const variable of variables) {
    const places = digest('sha256', keyOf(variable)).subarray(0, DIGESTS_PER_VARIABLE);
    for (const [round, place] of places.entries())
      groups[round * DIGESTS_PER_ROUND + (place % DIGESTS_PER_ROUND)]?.push(variable);
  }
  return groups;
}

/** The names are part of the digest, so that it does not show which variables have the same value. */
function digestOf(group: readonly Variable[], variables: Variables, salt: string): string {
  const values = group.map(({ source, name }) => [source, name, variables.get(source)?.get(name)]);
  return saltedDigest(JSON.stringify(values), salt);
}
