// While a member is down, the next failure costs the quorum, and only that member's start brings it back. So the
// runner's own checks on the way to that start pass over another host that seems to be off. It gets its minute afterwards.
import type { Risk } from '../../core/guard.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { readCommand } from '../../host/read-command.ts';
import { beginUrgency, takePassedOverHosts } from '../../host/stalls.ts';
import { affectsCluster } from '../dry-run/planned-changes.ts';
import type { ClusterContext } from './cluster-context.ts';
import { probeForRun } from './membership.ts';

/** Returns the hosts of the members that the run has stopped. */
function stoppedHosts({ history }: ClusterContext): readonly string[] {
  const members = history.clusters.flatMap(cluster => cluster.members);
  return members.filter(({ state }) => state === 'stopped' || state === 'harmed').map(({ host }) => host);
}

/**
 * Makes a change on `host` urgent if it starts a member, or if it is harmless and may come before such a start. Returns
 * the function that ends the urgency.
 */
export function beginUrgencyOfChange(risks: readonly Risk[], host: string, safety: ClusterContext): () => void {
  const stopped = stoppedHosts(safety);
  const restartsStopped = (risk: Risk): boolean =>
    risk.kind === 'service' && risk.effect === 'restart' && risk.hosts.join() === host && stopped.includes(host);
  const isHarmless = risks.every(risk => !affectsCluster(risk) || restartsStopped(risk));
  const starts = risks.some(({ kind }) => kind === 'start');
  if (!isHarmless || (!starts && stopped.length === 0)) return () => {};
  return beginUrgency(safety.connections.clusterCache, [host]);
}

/** Makes the checks between two tasks, which are urgent as long as the run has a member stopped. */
export async function betweenTasks<T>(safety: ClusterContext, check: () => Promise<T>): Promise<T> {
  const stopped = stoppedHosts(safety);
  if (stopped.length > 0) return await check().finally(beginUrgency(safety.connections.clusterCache, stopped));
  await awaitPassedOverHosts(safety);
  return await check();
}

/** Gives their minute to the hosts that urgent checks have passed over. Returns true if there were any. */
export async function awaitPassedOverHosts(safety: ClusterContext): Promise<boolean> {
  const hosts = takePassedOverHosts(safety.connections.clusterCache);
  await Promise.all(hosts.map(host => orNothing(() => probeForRun(host, safety).read(readCommand(['true'])))));
  return hosts.length > 0;
}
