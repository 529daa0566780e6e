// A start or a stop can take effect long after its task has ended, above all under BCM. The plan assumes that it has,
// so the run waits for it before the next change is judged.

import type { ClusterHosts } from '../../../core/cluster.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { AGAIN, poll } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { areQuorum, type ClusterRecord, expectedVoters, hasQuorum } from '../life-cycle/cluster-record.ts';
import type { MemberRow } from '../life-cycle/member.ts';
import { watchMembership, watchStarts } from '../membership.ts';

const POLL_MS = 1_000;

/**
 * Reads the members again if the run may have started one, and waits for those that it has stopped and started again.
 * `nextHosts` are about to be changed, which may be what their members need in order to start.
 */
export async function awaitStarts(
  cluster: ClusterHosts,
  nextHosts: readonly string[],
  safety: ClusterContext,
): Promise<void> {
  const record = safety.history.at(cluster.access);
  const isNext = ({ host }: MemberRow): boolean => nextHosts.includes(host);
  const mayHaveStarted = (row: MemberRow): boolean => {
    if (row.state !== 'stopped') return row.isStarting && row.role === 'voter';
    // A reading without a quorum takes seconds, so it needs a reason.
    return !isNext(row) && (row.mayStart || hasQuorum(record?.latest));
  };
  if (!record?.members.some(mayHaveStarted)) return;
  const isAwaited = (row: MemberRow): boolean =>
    row.state === 'touched' && row.isStarting && row.passed.length > 0 && !isNext(row);
  await readWhile(now => now.members.some(isAwaited) && areQuorum(expectedVoters(now), now), cluster, safety);
}

/** Waits until a member that the run has stopped no longer serves. */
export async function awaitStop(id: string, cluster: ClusterHosts, safety: ClusterContext): Promise<void> {
  const isStopping = ({ members }: ClusterRecord): boolean =>
    members.some(row => row.id === id && row.state === 'stopped' && row.serves && row.mayStop);
  const record = safety.history.at(cluster.access);
  if (record && isStopping(record)) await readWhile(isStopping, cluster, safety);
}

async function readWhile(
  isPending: (record: ClusterRecord) => boolean,
  cluster: ClusterHosts,
  safety: ClusterContext,
): Promise<void> {
  const starts = watchStarts(cluster, safety);
  await poll(waiterOf(safety), POLL_MS, async () => {
    await watchMembership(safety, cluster);
    const record = safety.history.at(cluster.access);
    return record && isPending(record) && !(await starts.hasPassed(LIMITS.effect.ms)) ? AGAIN : undefined;
  });
}
