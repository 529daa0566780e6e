// A resume runs no command to compute a completed task's values again. Where those need one, it compares the environment variables
// that the task has read instead.

import type { RecordedResult } from '../../../../core/recorded-run.ts';
import type { Machine } from '../../../../core/template.ts';
import { saltedDigest } from '../../../journal/salted-digest.ts';
import type { Execution } from '../execution.ts';

const digestOf = (name: string, { pass: { deps } }: Execution): string =>
  saltedDigest(JSON.stringify([name, deps.machine?.env(name)]), deps.run);

/** Returns the machine's `env`, which now adds a digest of each variable that it reads to `digests`. */
export function watchedEnvironment(
  machine: Machine,
  digests: Map<string, string>,
  execution: Execution,
): Machine['env'] {
  return (name, isFromData = false) => {
    if (!isFromData || machine.env(name) !== undefined) digests.set(name, digestOf(name, execution));
    return machine.env(name);
  };
}

/** Returns the variables that a completed task has read and that have changed since, with their present digests. */
export function changedEnvironment(
  execution: Execution,
  { environmentDigests = {} }: RecordedResult,
): ReadonlyMap<string, string> {
  const present = Object.keys(environmentDigests).map(name => [name, digestOf(name, execution)] as const);
  return new Map(present.filter(([name, digest]) => environmentDigests[name] !== digest));
}
