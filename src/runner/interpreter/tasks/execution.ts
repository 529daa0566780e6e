import type { Where } from '../../../core/event.ts';
import type { Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import type { ExecutionResult } from '../result.ts';
import type { StepContext } from '../state/host-context.ts';
import type { VariableScope } from '../variables/scope.ts';

export type NotedParameters = Pick<ExecutionResult, 'digest' | 'command'>;

/** One execution of a task on one host: for one item of a loop, or for the loop as a whole. */
export interface Execution extends StepContext {
  readonly task: Task;
  readonly names: VariableScope;
  readonly where: Where;
  /** Receives what the end of the execution reports of its parameters, once they are computed. */
  readonly noteParameters?: (noted: NotedParameters) => void;
  /** For a task in the background: called when nothing holds its command back any more. */
  readonly noteSent?: () => void;
}

/** The task's own conditions and the inherited ones. */
export function conditionsOf({ task, conditions }: Execution): readonly Template[] {
  return [...conditions, ...task.when];
}

/** True if recorded results no longer apply to this execution. */
export function isLive({ pass, where, done }: Execution): boolean {
  return done?.has(where.host) !== true && pass.resume.isLive(where.host);
}
