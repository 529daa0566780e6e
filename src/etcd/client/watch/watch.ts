// Keeps a run's view of the members continuous. Whenever its tasks leave the cluster unread for a second, the watch
// makes a quick reading over the connection that they used. Each reading is an ordinary short job, so nothing stays
// behind on a host, however the run ends.
import type { Probe } from '../../../core/host.ts';
import { type Store, storeIn } from '../../../core/survey/cluster-cache.ts';
import { NOT_NEEDED } from '../../../core/timer.ts';
import type { Cluster } from '../../model/cluster.ts';
import { otherHost } from '../client.ts';
import { rereadHealthyMembers } from '../reread.ts';
import type { ClusterView } from '../survey/observe.ts';
import { recordFailedReading, recordReading } from './stability.ts';

const EVERY_MS = 1000;

/** The watch pauses if no task has read the cluster for this long, as at a prompt that nobody answers. */
const UNATTENDED_MS = 300_000;

interface Watch {
  /** Absent if the run does not watch its members. */
  probe?: Probe;
  /** Ends the readings that follow a task's last one. */
  polling?: AbortController;
}

const watchOfRun: Store<Watch> = () => ({});

/** Watches whichever cluster the run reads from now on, until the probe's signal fires. */
export function watchMembers(probe: Probe): void {
  storeIn(probe.clusterCache, watchOfRun).probe = probe;
}

/** Call this before a task reads the cluster, because the watch would only ask the same. */
export function pauseWatch({ clusterCache }: Probe): void {
  storeIn(clusterCache, watchOfRun).polling?.abort(NOT_NEEDED);
}

/**
 * Continues the watch from a task's reading. It stops at the first reading that fails or finds a member down, and calls
 * `onOutdated`, so that it never adds to the load of a cluster in trouble.
 */
export function continueWatch(view: ClusterView, onOutdated: () => void): void {
  const watch = storeIn(view.client.probe.clusterCache, watchOfRun);
  if (!watch.probe) return;
  pauseWatch(watch.probe);
  watch.polling = new AbortController();
  // The rejection is that of the sleep, which the next task or the end of the run cuts short.
  keepReading(watch.probe, view, watch.polling.signal, onOutdated).catch(() => undefined);
}

async function keepReading(
  probe: Probe,
  view: ClusterView,
  paused: AbortSignal,
  onOutdated: () => void,
): Promise<void> {
  const { clock } = probe;
  const client = { ...view.client, probe: otherHost(probe, view.client.probe.name) };
  const untilMs = clock.now() + UNATTENDED_MS;
  let last = view.cluster;
  while (clock.now() < untilMs) {
    await clock.sleep(EVERY_MS, AbortSignal.any([probe.signal, paused]));
    const cluster = await rereadHealthyMembers(client, last);
    const isWorse = cluster === undefined || hasLostMember(last, cluster);
    // A task's reading is the newer one, but must not hide a failure.
    if (!cluster) recordFailedReading(probe);
    else if (isWorse || !paused.aborted) recordReading(probe, cluster);
    if (isWorse) return onOutdated();
    last = cluster;
  }
}

function hasLostMember(last: Cluster, now: Cluster): boolean {
  const healthyIds = ({ members }: Cluster) => members.filter(({ health }) => health === 'healthy').map(({ id }) => id);
  return healthyIds(last).some(id => !healthyIds(now).includes(id));
}
