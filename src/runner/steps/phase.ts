import type { InPhase } from '../../core/event.ts';
import type { Step } from '../../core/plan.ts';
import type { StepContext } from './host-context.ts';

/**
 * The phase of a step of a shipped procedure: that of the outermost named block around it, or else its own name. The
 * steps that users write have none, even if a procedure includes them.
 */
export function phaseOf({ span }: Step, name: string, { runState, phase = name }: StepContext): InPhase {
  return runState.deps.isShipped?.(span.source) ? { phase } : {};
}
