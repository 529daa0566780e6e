import type { Where } from '../../../core/event.ts';
import type { Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import type { StepContext } from '../state/host-context.ts';
import type { VariableScope } from '../variables/scope.ts';

/** One execution of a task on one host: for one item of a loop, or for the loop as a whole. */
export interface Execution extends StepContext {
  readonly task: Task;
  readonly names: VariableScope;
  readonly where: Where;
  /** Receives the hash of the parameters once they are computed. */
  readonly noteDigest?: (digest: string | undefined) => void;
}

/** The task's own conditions and the inherited ones. */
export function conditionsOf({ task, conditions }: Execution): readonly Template[] {
  return [...conditions, ...task.when];
}

/** True if recorded results no longer apply to this execution. */
export function isLive({ pass, where, done }: Execution): boolean {
  return done?.has(where.host) !== true && pass.resume.isLive(where.host);
}
