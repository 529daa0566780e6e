import { Failure } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { lastServed } from '../../core/platform/starting.ts';
import { discardStore, type Store, storeIn } from '../../core/survey/cluster-cache.ts';
import { cachedRead, withoutReadCache } from '../../host/read-cache.ts';
import type { Cluster, ObservedMember } from '../model/cluster.ts';
import { agreedList } from '../model/member-list.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { askHost, settleWithin } from './ask-hosts.ts';
import { applyAssumedChanges } from './assumed.ts';
import { etcdctlHosts, otherHost } from './client.ts';
import { nodeOf } from './find-member.ts';
import { listMembers } from './reads.ts';
import { canReread, hasSameMembers, rereadCluster } from './reread.ts';
import { waitOutRestart } from './restart/wait-out.ts';
import { findCluster } from './survey/find-cluster.ts';
import { type ClusterView, observeCluster, withAgreedLeader } from './survey/observe.ts';
import { placeMembers } from './survey/placement.ts';
import { rememberCluster } from './survey/remember.ts';
import { recordFailedReading, recordReading } from './watch/stability.ts';
import { continueWatch, pauseWatch } from './watch/watch.ts';

export type { ClusterView };

/**
 * Reads the user's cluster as it is now; in check mode, as it would be after the changes that were assumed.
 * `findCluster` decides which cluster that is. A member that can't be reached counts as down. A host that did not
 * answer the last read is asked again, but not waited for as long. If the platform may be restarting the voters
 * because of the run, the reading waits for them.
 *
 * Throws `Unreachable` if no host can be reached, Failure `no-quorum` if no member lists the others, `wrong-cluster` if
 * the evidence does not decide between several clusters, and `task-failed` if etcdctl can't be used anywhere.
 */
export async function readCluster(caller: Probe, access: ClusterAccess): Promise<ClusterView> {
  const probe = withoutReadCache(caller);
  // Finding out that there is no quorum takes seconds, so tasks share that answer too.
  const readView = () => readNow(probe, access).catch(keepNoQuorum);
  const key = `cluster ${JSON.stringify(access)}`;
  const view = await waitOutRestart(probe, access, () => cachedRead(probe, { key, topic: 'members' }, readView));
  if (view instanceof Failure) throw view;
  return {
    client: { ...view.client, probe: otherHost(probe, view.client.probe.name) },
    cluster: applyAssumedChanges(view.cluster, probe),
    asRead: view.cluster,
  };
}

function keepNoQuorum(error: unknown): Failure {
  if (error instanceof Failure && error.code === 'no-quorum') return error;
  throw error;
}

/** The results of the last reads, which a quick read can confirm. */
const lastReadings: Store<Map<string, ClusterView>> = () => new Map();

/** Returns the last reading of a cluster, however old, unless it is known to be outdated. */
export function lastReadingOf(probe: Probe, access: ClusterAccess): ClusterView | undefined {
  return storeIn(probe.clusterCache, lastReadings).get(JSON.stringify(access));
}

/**
 * Discards the cached cluster states, to force a full read. Call this after a member stops, because a quick read would
 * wait for that member in vain.
 */
export function invalidateLastReadings({ clusterCache }: Probe): void {
  discardStore(clusterCache, lastReadings);
}

/** Reads the current cluster, and records the result for the stability of its members. */
async function readNow(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const readings = storeIn(probe.clusterCache, lastReadings);
  const key = JSON.stringify(access);
  const onOutdated = (): void => void readings.delete(key);
  const last = probe.readPolicy === 'frozen' ? undefined : readings.get(key);
  const startMs = probe.clock.now();
  pauseWatch(probe);
  try {
    const seen = (last && (await readQuickly(probe, access, last, onOutdated))) ?? (await readWhole(probe, access));
    recordReading(probe, seen.cluster);
    for (const member of seen.cluster.members.filter(({ health }) => health === 'healthy'))
      storeIn(probe.clusterCache, lastServed).set(nodeOf(probe, member) ?? '', startMs);
    if (canReread(seen.cluster) && !seesTooFew(seen.cluster)) {
      readings.set(key, seen);
      continueWatch(seen, onOutdated);
    }
    return seen;
  } catch (error) {
    recordFailedReading(probe);
    throw error;
  }
}

/** Reads the cluster with one job. Returns undefined if it has changed in a way that needs a full read. */
async function readQuickly(
  probe: Probe,
  access: ClusterAccess,
  last: ClusterView,
  onOutdated: () => void,
): Promise<ClusterView | undefined> {
  const client = { ...last.client, probe: otherHost(probe, last.client.probe.name) };
  const cluster = await rereadCluster(client, last.cluster, onOutdated);
  // Drop the entry even if the full read fails, or every later quick read would wait for members that are gone.
  onOutdated();
  if (!cluster) return undefined;
  if (!hasSameMembers(cluster, last.cluster)) await recordMembers(probe, access, { client, cluster });
  return { client, cluster };
}

/**
 * Reads the cluster in full, whatever its state. A linearizable read proves a quorum. If the host that made it still
 * sees too few voters, it is cut off or wrong, so every host is queried.
 */
async function readWhole(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const found = await findCluster(probe, access);
  const view = seesTooFew(found.cluster) ? await readByMajority(probe, access, found) : found;
  await recordMembers(probe, access, view);
  return view;
}

/** Finds the hosts of the members, and remembers them for later reads and commands. */
async function recordMembers(probe: Probe, access: ClusterAccess, { client, cluster }: ClusterView): Promise<void> {
  if (access.endpoints === undefined) await placeMembers(client.probe, access, cluster.members);
  await rememberCluster(probe, access, cluster);
  if (cluster.linearizable) probe.clusterCache.lastClient.set(JSON.stringify(access), client.probe.name);
}

/** True if the cluster has a quorum, yet too few voters appear healthy to form one. */
export const seesTooFew = ({ linearizable, members }: Cluster): boolean =>
  linearizable && quorumStatusOf(members).spareVoters < 0;

/**
 * Reads the cluster using the member list that most hosts report. A voter counts as healthy if it answers on its own
 * host.
 */
async function readByMajority(probe: Probe, access: ClusterAccess, first: ClusterView): Promise<ClusterView> {
  const hosts = etcdctlHosts(probe, access);
  const attempts = new Map(hosts.map(host => [host, askHost(probe, host, access)]));
  const results = await settleWithin(LIMITS.examination.ms, attempts, hosts, probe);
  const answering = results.filter(a => a.kind === 'answers').filter(a => a.status.clusterId === first.cluster.id);
  const lists = await Promise.all(answering.map(({ client }) => listMembers(client)));
  const reports = answering.flatMap((answer, i) => {
    const list = lists[i];
    return list && 'value' in list ? [{ answer, by: answer.status.memberId, ...list.value }] : [];
  });
  const majority = agreedList(reports);
  if (!majority) return first;
  const { client, status } = majority.answer;
  const seen = await observeCluster(client, status);
  const members = seen.cluster.members.map((member): ObservedMember => {
    const selfReport = reports.find(({ by, clusterId }) => by === member.id && clusterId === seen.cluster.id);
    return selfReport && member.health !== 'healthy'
      ? { ...member, health: 'healthy', status: selfReport.answer.status }
      : member;
  });
  return { client, cluster: withAgreedLeader({ ...seen.cluster, members }) };
}
