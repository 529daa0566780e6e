// A resume runs no command to compute a task's values again. Where those need one, it compares the environment variables
// that the task has read instead.

import type { RecordedResult } from '../../../../core/recorded-run.ts';
import { saltedDigest } from '../../../journal/salted-digest.ts';
import type { ExecutionResult } from '../../result.ts';
import type { Execution } from '../execution.ts';

const digestOf = (name: string, { pass: { deps } }: Execution): string =>
  saltedDigest(JSON.stringify([name, deps.machine?.env(name)]), deps.run);

/** Runs an execution, and adds to its result a digest of each environment variable that its expressions have read. */
export async function withEnvironmentDigests(
  execution: Execution,
  run: (watched: Execution) => Promise<ExecutionResult>,
): Promise<ExecutionResult> {
  const { machine } = execution.names;
  if (!machine) return await run(execution);
  const digests = new Map<string, string>();
  const env = (name: string, isFromData = false): string | undefined => {
    if (!isFromData || machine.env(name) !== undefined) digests.set(name, digestOf(name, execution));
    return machine.env(name);
  };
  // A copy of the machine would touch all of its functions, which a dry run counts as reads.
  const watched = new Proxy(machine, { get: (target, key) => (key === 'env' ? env : Reflect.get(target, key)) });
  const result = await run({ ...execution, names: execution.names.withMachine(watched) });
  return digests.size === 0 ? result : { ...result, environmentDigests: Object.fromEntries(digests) };
}

/** Returns the variables that a completed task has read and that have changed since, with their present digests. */
export function changedEnvironment(
  execution: Execution,
  { environmentDigests = {} }: RecordedResult,
): ReadonlyMap<string, string> {
  const present = Object.keys(environmentDigests).map(name => [name, digestOf(name, execution)] as const);
  return new Map(present.filter(([name, digest]) => environmentDigests[name] !== digest));
}
