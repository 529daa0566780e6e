// Decides whether the checks of the real run may rely on what its dry run has just read. Guards, changes and readings of
// the members never do.
import { isDeepStrictEqual } from 'node:util';
import type { MembershipView } from '../../core/guard.ts';
import { invalidateReads } from '../../host/read-cache.ts';
import { readMembership } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/**
 * Call this before the dry run, with the members at that time. Returns the function to call once the changes are
 * confirmed and the lock is taken. It keeps the cached results only if the run has shown no prompt, is not a resume,
 * and finds no sign that another run or a person has changed the cluster meanwhile.
 */
export function prepareCacheHandOver(safety: SafetyState, before: MembershipView | undefined): () => Promise<void> {
  const { options, recordedRun } = safety.deps;
  const { clusterCache } = safety.connections;
  if (!options.yes || recordedRun) return async () => invalidateReads(clusterCache);
  // Another run may end during the dry run, and leave the same members with other settings.
  const wasLocked = before !== undefined && before.quorumStatus.spareVoters >= 0 && safety.locks.mayBeHeld();
  return async () => {
    const isUnchanged = !(await wasLocked) && isSameCluster(before, await readMembership(safety));
    if (!isUnchanged) invalidateReads(clusterCache);
  };
}

/** Compares the identity, the members with their health, the leader and the versions. Writes do not count. */
function isSameCluster(a: MembershipView | undefined, b: MembershipView | undefined): boolean {
  return isDeepStrictEqual(a && { ...a, revision: 0 }, b && { ...b, revision: 0 });
}
