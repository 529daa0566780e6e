// Tracks how long the members are proven to have been stable, so that a wait need not observe that time again. The proof
// is a series of readings without a gap. Between two of them, an unchanged raft term rules out an election, and the age
// of a member's process rules out a restart.

import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { type Store, storeIn } from '../../../core/survey/cluster-cache.ts';
import { isDown } from '../../../host/down-hosts.ts';
import { type Cluster, type Member, termOf, votersOf } from '../../model/cluster.ts';
import { otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';

/** If more time lies between the ends of two readings, a member may have failed and recovered unseen. */
const MAX_GAP_MS = 3000;

/** The times since which every reading has found a member healthy: in any role, and as a voter. */
interface HealthySince {
  readonly connected: number;
  readonly voting: number | undefined;
}

interface Series {
  readonly term: number | undefined;
  readonly lastSeenMs: number;
  readonly members: ReadonlyMap<string, HealthySince>;
}

/** The readings of each cluster, keyed by cluster ID. */
const seriesOfClusters: Store<Map<string, Series>> = () => new Map();

/** Records a reading of the live cluster that has just ended. */
export function recordReading({ clock, clusterCache }: Probe, cluster: Cluster): void {
  const known = storeIn(clusterCache, seriesOfClusters);
  const before = known.get(cluster.id);
  const lastSeenMs = clock.now();
  const term = termOf(cluster);
  const isSound = cluster.linearizable && term !== undefined && cluster.alarms.length === 0;
  const isContinued = before !== undefined && before.term === term && lastSeenMs - before.lastSeenMs <= MAX_GAP_MS;
  // A single member has no elections, so the age of its process covers the time before the first reading.
  const startMs = before === undefined && cluster.members.length === 1 ? Number.NEGATIVE_INFINITY : lastSeenMs;
  const sinceOf = ({ id, role }: Member): [string, HealthySince] => {
    const earlier = isContinued ? before.members.get(id) : undefined;
    const voting = role === 'voter' ? (earlier?.voting ?? startMs) : undefined;
    return [id, { connected: earlier?.connected ?? startMs, voting }];
  };
  const healthy = isSound ? cluster.members.filter(({ health }) => health === 'healthy') : [];
  known.set(cluster.id, { term, lastSeenMs, members: new Map(healthy.map(sinceOf)) });
}

/** Records that a reading has failed, so that no time before it counts. */
export function recordFailedReading({ clusterCache }: Probe): void {
  const known = storeIn(clusterCache, seriesOfClusters);
  for (const [id, series] of known) known.set(id, { ...series, members: new Map() });
}

/**
 * Returns how long all voters of a freshly read cluster have been healthy since the run last changed one of them. With
 * `connected`, time as a learner counts too. Returns 0 without proof, such as when a member's host cannot be queried.
 */
export async function provenStableMs(probe: Probe, cluster: Cluster, as: keyof HealthySince): Promise<number> {
  const { clusterCache } = probe;
  const series = storeIn(clusterCache, seriesOfClusters).get(cluster.id);
  if (!series) return 0;
  const { lastSeenMs, members } = series;
  const voters = votersOf(cluster.members);
  const starts = voters.flatMap(voter => [
    members.get(voter.id)?.[as] ?? lastSeenMs,
    clusterCache.changedAtMs.get(nodeOf(probe, voter) ?? '') ?? Number.NEGATIVE_INFINITY,
  ]);
  const seenMs = lastSeenMs - Math.max(...starts);
  if (seenMs <= 0) return 0;
  return Math.min(seenMs, ...(await Promise.all(voters.map(voter => ageOf(probe, voter)))));
}

async function ageOf(probe: Probe, member: Member): Promise<number> {
  const node = nodeOf(probe, member);
  if (node === undefined || isDown(probe, node)) return 0;
  return (await orNothing(() => probe.platform.etcd.readAgeMs(otherHost(probe, node)))) ?? 0;
}
