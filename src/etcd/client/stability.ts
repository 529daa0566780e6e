// Tracks how long a cluster is proven to have been stable, so that a wait need not observe that time again. Between two
// reads that found a member healthy, an unchanged raft term rules out an election, and the age of its process rules out
// a restart.

import type { ClusterCache, Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { type Cluster, type Member, termOf, votersOf } from '../model/cluster.ts';
import { loginTo } from './ask-hosts.ts';
import { otherHost } from './client.ts';
import { nodeOf } from './find-member.ts';

/** The times since which every read has found a member healthy: in any role, and as a voter. */
interface Since {
  readonly connected: number;
  readonly voting: number | undefined;
}

interface Watch {
  readonly term: number | undefined;
  readonly members: ReadonlyMap<string, Since>;
}

/** The observations of each cluster, keyed by cluster ID. */
const watches = new WeakMap<ClusterCache, Map<string, Watch>>();

/** Records an observation of the live cluster. */
export function noteLook({ clock, clusterCache }: Probe, cluster: Cluster): void {
  const known = watches.get(clusterCache) ?? new Map<string, Watch>();
  watches.set(clusterCache, known);
  const before = known.get(cluster.id);
  const term = termOf(cluster);
  const isSound = cluster.linearizable && term !== undefined && cluster.alarms.length === 0;
  // A single member has no elections, so the age of its process covers the time before the first read.
  const nowMs = before === undefined && cluster.members.length === 1 ? Number.NEGATIVE_INFINITY : clock.now();
  const sinceOf = ({ id, role }: Member): [string, Since] => {
    const earlier = before?.term === term ? before?.members.get(id) : undefined;
    const voting = role === 'voter' ? (earlier?.voting ?? nowMs) : undefined;
    return [id, { connected: earlier?.connected ?? nowMs, voting }];
  };
  const healthy = isSound ? cluster.members.filter(({ health }) => health === 'healthy') : [];
  known.set(cluster.id, { term, members: new Map(healthy.map(sinceOf)) });
}

/**
 * Returns how long all voters of a freshly read cluster have been healthy. With `connected`, time as a learner counts
 * too. Returns 0 without proof, such as when a member's host cannot be queried.
 */
export async function provenStableMs(probe: Probe, cluster: Cluster, as: keyof Since): Promise<number> {
  const nowMs = probe.clock.now();
  const seen = watches.get(probe.clusterCache)?.get(cluster.id)?.members;
  const voters = votersOf(cluster.members);
  const seenMs = Math.min(...voters.map(({ id }) => nowMs - (seen?.get(id)?.[as] ?? nowMs)));
  if (seenMs <= 0) return 0;
  return Math.min(seenMs, ...(await Promise.all(voters.map(voter => ageOf(probe, voter)))));
}

async function ageOf(probe: Probe, member: Member): Promise<number> {
  const node = nodeOf(probe, member);
  if (node === undefined || probe.clusterCache.unresponsive.has(loginTo(node))) return 0;
  try {
    return await probe.platform.etcd.readAgeMs(otherHost(probe, node));
  } catch (error) {
    rethrowUnlessFailure(error);
    return 0;
  }
}
