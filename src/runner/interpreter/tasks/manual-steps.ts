// Check mode: hands the commands with which a person could do a task to the dry run.

import { type ManualStep, shellCommand } from '../../../core/manual-steps.ts';
import type { ConnectionOptions } from '../hosts/host.ts';
import type { ByHand } from '../parts.ts';
import { withoutValues } from './as-written.ts';
import type { Execution } from './execution.ts';

/** Notes the commands for a task, unless it has `no_log`. They have values only on request, and never for a journal. */
export function noteManualSteps(execution: Execution, byHand: ByHand): void {
  const { task, where, pass } = execution;
  const { check, verbose } = pass.deps.options;
  if (!task.noLog) pass.dryRun.noteManualSteps(where, check && verbose ? byHand : withoutValues(byHand, execution));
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
