import { clusterKey } from '../../../core/cluster.ts';
import { Failure } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { possibleRestarts } from '../../../core/survey/possible-restart.ts';
import { wait } from '../../../host/wait.ts';
import type { ClusterView } from '../survey/observe.ts';

const POLL_MS = 1_000;

/** The members, or the failure `no-quorum`. */
type Reading = ClusterView | Failure;

/** Repeats a reading of the members while it lacks voters that their platform may be restarting. */
export async function waitOutRestart(
  probe: Probe,
  access: ClusterAccess,
  read: () => Promise<Reading>,
): Promise<Reading> {
  const restarts = storeIn(probe.clusterCache, possibleRestarts);
  const restart = restarts.get(clusterKey(access));
  if (!restart) return await read();
  let askedMs = 0;
  // A dry run waits too, because it must not plan with these voters down.
  const waiter = { ...probe, leavesWaitsToRun: false };
  const { reading } = await wait(waiter, {
    everyMs: POLL_MS,
    limit: { ms: LIMITS.effect.ms, sinceMs: restart.dueByMs },
    read() {
      askedMs = probe.clock.now();
      return read();
    },
    whyWait(now) {
      const hosts = restart.voters().flatMap(({ id, host }) => (isDown(id, now) ? [host] : []));
      const text = `waiting for etcd on ${hosts.toSorted().join(', ')}, which ${restart.by} may be restarting`;
      return hosts.length > 0 ? { progress: { text } } : undefined;
    },
  });
  if (askedMs >= restart.dueByMs && restarts.get(clusterKey(access)) === restart) restarts.delete(clusterKey(access));
  return reading;
}

function isDown(id: string | undefined, reading: Reading): boolean {
  if (reading instanceof Failure || !reading.cluster.linearizable) return true;
  return reading.cluster.members.some(member => member.id === id && member.health !== 'healthy');
}
