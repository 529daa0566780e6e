// Records what a task's expressions read from this machine, so that a resume can tell whether that has changed.

import type { Machine } from '../../../../core/template.ts';
import type { ExecutionResult } from '../../result.ts';
import type { Execution } from '../execution.ts';
import { isCompared } from './edited-task.ts';
import { watchedEnvironment } from './environment-reads.ts';
import { LookupReads } from './lookup-reads.ts';

/** Runs an execution, and adds the digests of its reads to its result. `run` must close `lookups` before any change. */
export async function withMachineReads(
  execution: Execution,
  run: (watched: Execution, lookups?: LookupReads) => Promise<ExecutionResult>,
): Promise<ExecutionResult> {
  const { names, pass } = execution;
  const { machine } = names;
  if (!machine || !(isCompared(execution) || pass.kind.name === 'lost-values')) return await run(execution);
  const variables = new Map<string, string>();
  const lookups = new LookupReads(execution);
  const parts: Partial<Machine> = { ...lookups.watch(machine), env: watchedEnvironment(machine, variables, execution) };
  // A copy of the machine would touch all of its functions, which a dry run counts as reads.
  const watched = new Proxy(machine, {
    get: (target, key) => Reflect.get(Object.hasOwn(parts, key) ? parts : target, key),
  });
  const result = await run({ ...execution, names: names.withMachine(watched) }, lookups);
  const environmentDigests = variables.size === 0 ? undefined : Object.fromEntries(variables);
  return { ...result, environmentDigests, lookupDigests: lookups.digests };
}
