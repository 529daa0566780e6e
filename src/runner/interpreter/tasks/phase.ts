import type { InPhase } from '../../../core/event.ts';
import type { Step } from '../../../core/plan.ts';
import type { StepContext } from '../state/host-context.ts';

/**
 * Returns the phase of a step in a shipped procedure, which is the name of its outermost named block, or else its own
 * name. User-written steps have no phase, even if a procedure includes them.
 */
export function phaseOf({ span }: Step, name: string, { pass, phase = name }: StepContext): InPhase {
  return pass.deps.isShipped?.(span.source) ? { phase } : {};
}
