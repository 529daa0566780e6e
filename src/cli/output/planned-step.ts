import type { ErrorReport, Status, Where } from '../../core/event.ts';
import type { Verdict } from '../../core/guard.ts';
import type { ManualStep } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';

/** One task on one host, in the order of the run. */
export interface PlannedStep {
  readonly where: Where;
  /**
   * The predicted status. `changed` means that the task would make changes. `unknown` means that its result can't be
   * fully predicted, but it would make any changes that are listed.
   */
  readonly status: Status;
  readonly changes: readonly Change[];
  /** The time it took to read the current state. */
  readonly durationMs: number;
  /** The answer, if the task is a check. */
  readonly answer?: 'yes' | 'no' | undefined;
  readonly text?: string | undefined;
  readonly error?: ErrorReport | undefined;
  /** The guard's verdicts, each with the quorum status before and after the change. */
  readonly verdicts: readonly PlannedVerdict[];
  readonly byHand: readonly ManualStep[];
}

export const hasChanges = ({ status, changes }: PlannedStep): boolean => status === 'changed' || changes.length > 0;

/** A verdict with the consequences of the change. */
export interface PlannedVerdict extends Verdict {
  /** Why the change can't be undone. */
  readonly noReturn?: string | undefined;
  /** How long writes are expected to stop. */
  readonly interruption?: string | undefined;
}
