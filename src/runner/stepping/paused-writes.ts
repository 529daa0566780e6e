import { hostsOfStoppedApiServers } from '../../core/survey/half-done.ts';
import { areQuorum, type ClusterRecord, expectedVoters, hasQuorum } from '../safety/life-cycle/cluster-record.ts';
import { clusterAt, probeForRun, readAndRecordMembership } from '../safety/membership.ts';
import type { GuardedAttempt, SafetyState } from '../safety/safety-state.ts';

/** True if nobody can write because of the run, which has taken away the quorum or stopped all API servers. */
export async function hasPausedWrites({ safety, where }: GuardedAttempt): Promise<boolean> {
  const { history, deps } = safety;
  for (const cluster of history.clusters.filter(one => hasTakenQuorum(one, safety))) {
    // A reading without a quorum takes seconds, so it is made only once the run has started enough voters again.
    if (!areQuorum(expectedVoters(cluster), cluster)) return true;
    if (!hasQuorum(await readAndRecordMembership(safety, clusterAt(cluster.access, safety)))) return true;
  }
  const stopped = hostsOfStoppedApiServers(history.changes);
  if (stopped.length === 0 || !history.clusters.some(({ latest }) => hasQuorum(latest))) return false;
  const hosts = (await deps.guard.apiServers?.findHosts(probeForRun(where.on, safety))) ?? [];
  return hosts.every(host => stopped.includes(host));
}

/** A stop that is planned to last does not count, because it ends no sooner if the run hurries. */
function hasTakenQuorum(cluster: ClusterRecord, { history }: SafetyState): boolean {
  const left = cluster.members.filter(
    ({ host, mustServe, state }) => (mustServe && state !== 'harmed') || history.plannedStops.includes(host),
  );
  return hasQuorum(cluster.first) && !areQuorum(left, cluster);
}
