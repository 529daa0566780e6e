import type { Step } from '../../../core/plan.ts';
import { type Faults, isCatchable, type TaskFault } from '../fault.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';

/**
 * Counts the hosts on which a step has failed, unless a `rescue` handles the fault. Halts the run if there are too
 * many.
 */
export function countFailures(faults: Faults, step: Step, { batch, rescued, play, pass }: StepContext): void {
  const fatal = (step.kind === 'task' ? step.anyErrorsFatal : undefined) ?? play.anyErrorsFatal ?? false;
  for (const [host, fault] of faults) {
    const hasFailed = fault.kind === 'unreachable' || (fault.kind === 'failed' && !(rescued && isCatchable(fault)));
    if (hasFailed) batch.recordFault(host, fault, fatal);
    // The innermost of the user's steps decides, because its task may override the play.
    else if (isCatchable(fault) && !pass.deps.isShipped?.(step.span.source))
      faults.set(host, { ...fault, stopsAll: fault.stopsAll ?? fatal });
  }
  const { excessFailures } = batch;
  if (excessFailures) pass.halt(excessFailures);
}

/** Returns the failure that stops all hosts on its way to a `rescue`, if there is one. */
export const fatalFaultIn = (faults: Faults): TaskFault | undefined => faults.values().find(fault => fault.stopsAll);

/** Under `any_errors_fatal`, one failure makes all of these hosts fail, so that a `rescue` runs for each of them. */
export function spreadFatalFault(faults: Faults, contexts: readonly HostContext[]): void {
  const fatal = fatalFaultIn(faults);
  if (!fatal) return;
  const shared: TaskFault = { kind: 'failed', failure: fatal.failure, stopsAll: true, isOfOtherHost: true };
  for (const { host } of contexts) faults.getOrInsert(host, shared);
}
