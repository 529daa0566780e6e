import type { Where } from '../../core/event.ts';
import type { Risk, SnapshotEvidence } from '../../core/guard.ts';
import type { SkippedChange } from '../interpreter/parts.ts';

/** Receives the assumptions of a pass, which its events lack. The simulation uses them to construct journals. */
export interface DryRunRecorder {
  changeSkipped(change: SkippedChange): void;
  /** From now on, added members count as started. */
  membersStarted(): void;
  evidenceAssumed(where: Where, evidence: SnapshotEvidence): void;
}

/** Returns the risks with every learner that the simulation added marked as started. */
export function withStartedLearners(risks: readonly Risk[]): readonly Risk[] {
  return risks.map(risk => {
    if (risk.kind !== 'membership' || risk.started !== false) return risk;
    const { started: _started, ...later } = risk;
    return later;
  });
}

/** Returns the risks with every added learner marked as not yet started. */
export function withUnstartedLearners(risks: readonly Risk[]): readonly Risk[] {
  return risks.map(risk =>
    risk.kind === 'membership' && risk.change === 'add-learner' ? { ...risk, started: false } : risk,
  );
}
