// Finds out whether the permission for a change is still valid after a pause. It writes nothing to the journal, because
// that write could cause another pause, and a recorded reading would end the announcement of the change.
import type { ClusterHosts } from '../../../core/cluster.ts';
import { type MembershipView, type Risk, refusalsOf, type Verdict } from '../../../core/guard.ts';
import { isSameSituation } from '../../dry-run/confirm.ts';
import { clusterAt, memberOn, readMembership } from '../membership.ts';
import { healthyVoters } from '../proof/command-watch.ts';
import type { GuardedAttempt } from '../safety-state.ts';
import { affectedClusters, assessRisks, holdLocks } from './check-guards.ts';
import { touchesIn } from './unknown-effects.ts';

/** Call this when a change has been permitted with these verdicts. Returns `GuardedChange.isStillPermitted`. */
export function prepareRecheck(
  risks: readonly Risk[],
  verdicts: readonly Verdict[],
  attempt: GuardedAttempt,
): (hasBegun: boolean) => Promise<boolean> {
  const { safety, where } = attempt;
  const touches = touchesIn(risks, attempt);
  const clusters = [
    ...affectedClusters(risks).map(access => clusterAt(access, safety)),
    ...touches.filter(({ by }) => by === 'command').map(({ cluster }) => cluster),
  ];
  const viewsBefore = new Map(clusters.map(cluster => [cluster, safety.history.at(cluster.access)?.latest]));
  const touchedIn = (view: MembershipView | undefined): ReadonlySet<string> =>
    new Set(touches.flatMap(({ hosts }) => hosts).flatMap(host => (view && memberOn(host, view, safety)?.id) ?? []));

  async function keepsOtherVoters(cluster: ClusterHosts, hasBegun: boolean): Promise<boolean> {
    const touched = touchedIn(viewsBefore.get(cluster));
    const others = healthyVoters(viewsBefore.get(cluster)).difference(touched);
    if (others.size === 0) return true;
    const now = await readMembership(safety, undefined, cluster);
    // Once the touched members are down, the rest of the change can only bring them back.
    if (hasBegun && now && touched.size > 0 && touched.isDisjointFrom(healthyVoters(now))) return true;
    return others.isSubsetOf(healthyVoters(now));
  }

  return async hasBegun => {
    const givesUpQuorum = verdicts.some(({ after }) => after !== undefined && after.spareVoters < 0);
    if (hasBegun && givesUpQuorum) return true;
    await holdLocks({ host: where.on, login: where.as }, risks, safety);
    // A change that has begun is not judged again, because its own first half could make the guard refuse the rest.
    if (!hasBegun && !areSame(verdicts, await assessRisks(risks, attempt, { isRecorded: false }))) return false;
    // The members are read last, because the guard's other reads may have stalled too.
    for (const cluster of clusters) if (!(await keepsOtherVoters(cluster, hasBegun))) return false;
    return true;
  };
}

function areSame(earlier: readonly Verdict[], later: readonly Verdict[]): boolean {
  const refusedFor = (verdict: Verdict): string => String(refusalsOf(verdict).map(({ name }) => name));
  const isSame = (one: Verdict, other: Verdict | undefined): boolean =>
    other !== undefined && isSameSituation(one, other) && refusedFor(one) === refusedFor(other);
  return earlier.length === later.length && earlier.every((verdict, index) => isSame(verdict, later[index]));
}
