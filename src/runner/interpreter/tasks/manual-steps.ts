// Check mode: hands the commands with which a person could do a task to the dry run.

import { Failure } from '../../../core/failure.ts';
import { type ManualStep, shellCommand } from '../../../core/manual-steps.ts';
import { isMap, unknownIn, type Value } from '../../../core/value.ts';
import type { ConnectionOptions } from '../hosts/host.ts';
import type { ByHand } from '../parts.ts';
import { jsonOf } from '../variables/values.ts';
import type { Execution } from './execution.ts';

/** Notes the commands for a task, unless it has `no_log`. */
export function noteManualSteps({ task, where, pass }: Execution, byHand: ByHand): void {
  if (!task.noLog) pass.dryRun.noteManualSteps(where, byHand);
}

/** Notes the commands for a check with unknown parameters, as far as the known ones allow. */
export function noteManualCheck(execution: Execution, args: Value): void {
  const { module } = execution.task;
  if (module.kind !== 'observe' || !module.byHand || !isMap(args)) return;
  const known = Object.entries(args).filter(([, value]) => !unknownIn(value));
  const unknown = Object.keys(args).filter(name => unknownIn(args[name] ?? null));
  try {
    const params = execution.pass.deps.validate(module, jsonOf(Object.fromEntries(known)));
    noteManualSteps(execution, context => module.byHand?.(params, { ...context, unknown }));
  } catch (error) {
    // A required parameter is unknown.
    if (!(error instanceof Failure)) throw error;
  }
}

/**
 * Wraps the commands in a shell with the task's environment and user, so that the user's own shell keeps its settings.
 */
export function withTaskUser(
  steps: readonly ManualStep[],
  { environment = {}, login }: ConnectionOptions,
): readonly ManualStep[] {
  const assignments = Object.entries(environment).map(([name, value]) => `${name}=${shellCommand([value])}`);
  const user = login?.become?.user ?? 'root';
  return steps.map(step => {
    const command = assignments.length === 0 ? step.command : `(export ${assignments.join(' ')}; ${step.command})`;
    return {
      ...step,
      command: user === 'root' ? command : shellCommand(['sudo', '-H', '-u', user, 'sh', '-c', command]),
    };
  });
}
