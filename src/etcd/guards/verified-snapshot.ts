import type { GuardContext, SnapshotEvidence } from '../../core/guard.ts';

/** The maximum age of a snapshot that the guard accepts as a backup. */
const MAX_AGE_MS = 10 * 60 * 1000;

/** True if a verified snapshot was taken after the last membership change and within the last ten minutes. */
export function hasVerifiedSnapshot({ evidence, probe, nowMs }: GuardContext, membership: string): boolean {
  const isFresh = ({ takenAtMs, assumedAfter, ...e }: SnapshotEvidence): boolean => {
    if (nowMs - takenAtMs > MAX_AGE_MS) return false;
    if (assumedAfter === undefined) return e.membership === membership;
    return !probe.assumed.slice(assumedAfter).some(risk => risk.kind === 'membership');
  };
  return evidence.some(isFresh);
}
