import type { Step } from '../../../core/plan.ts';
import { type Faults, isCatchable } from '../fault.ts';
import type { StepContext } from '../state/host-context.ts';

/**
 * Counts the hosts on which a step has failed, unless a `rescue` handles the fault. Halts the run if there are too
 * many.
 */
export function countFailures(faults: Faults, step: Step, { batch, rescued, play, pass }: StepContext): void {
  const fatal = (step.kind === 'task' ? step.anyErrorsFatal : undefined) ?? play.anyErrorsFatal ?? false;
  for (const [host, fault] of faults) {
    const hasFailed = fault.kind === 'unreachable' || (fault.kind === 'failed' && !(rescued && isCatchable(fault)));
    if (hasFailed) batch.recordFault(host, fault, fatal);
  }
  const { excessFailures } = batch;
  if (excessFailures) pass.halt(excessFailures);
}
