import type { GuardContext, SnapshotEvidence } from '../../core/guard.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { ageOfSnapshot } from '../../core/survey/evidence.ts';

/** True if a verified snapshot was taken after the last membership change and was completed recently. */
export function hasVerifiedSnapshot({ evidence, probe, nowMs }: GuardContext, membership: string): boolean {
  const isFresh = (snapshot: SnapshotEvidence): boolean => {
    const { assumedAfter } = snapshot;
    if (ageOfSnapshot(snapshot, nowMs) > LIMITS.snapshotAge.ms) return false;
    if (assumedAfter === undefined) return snapshot.membership === membership;
    return !probe.assumed.slice(assumedAfter).some(risk => risk.kind === 'membership');
  };
  return evidence.some(isFresh);
}
