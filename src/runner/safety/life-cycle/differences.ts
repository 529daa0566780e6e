// Distinguishes the changes that others have made to a cluster from the run's own.
import type { MembershipView } from '../../../core/guard.ts';
import { type ClusterRecord, isHealthy, type Site, votersOf } from './cluster-record.ts';
import type { ListedMember } from './member.ts';

type Effect = 'mayStop' | 'mayStart';

/** Lists the changes in the latest view that the run cannot have caused, one clause each. */
export function differencesIn(cluster: ClusterRecord, site: Site): readonly string[] {
  return [...memberDifferencesIn(cluster, site), ...healthDifferencesIn(cluster)];
}

/** Like `differencesIn`, but only for the cluster's identity and member list. */
export function memberDifferencesIn(cluster: ClusterRecord, site: Site): readonly string[] {
  const { baseline, latest, memberChanges } = cluster;
  if (!baseline || !latest || showsRestoredCluster(cluster)) return [];
  return site.drift({ view: baseline, since: memberChanges }, latest);
}

/** True if the latest view is of the new cluster that the run's restore has made. */
export function showsRestoredCluster({ isRestoring, latest, expected, members }: ClusterRecord): boolean {
  const isNew = latest !== undefined && latest.clusterId !== expected?.clusterId;
  return isRestoring && isNew && members.some(({ mayStart }) => mayStart);
}

/** True if a change of the run may have had this effect on the member. */
export const explains = ({ members }: ClusterRecord, effect: Effect, { id }: ListedMember): boolean =>
  members.some(row => row.id === id && row[effect]);

function healthDifferencesIn(cluster: ClusterRecord): readonly string[] {
  const { expected, latest } = cluster;
  /** True if the healthy voters are a quorum even without those on which the run may have had the effect `except`. */
  const isQuorum = (view: MembershipView, except?: Effect): boolean => {
    const counted = votersOf(view).filter(voter => isHealthy(voter) && !(except && explains(cluster, except, voter)));
    return counted.length >= view.quorumStatus.quorum;
  };
  if (!latest) return expected && isQuorum(expected, 'mayStop') ? ['the cluster has no quorum, or cannot be read'] : [];
  if (!expected) return isQuorum(latest, 'mayStart') ? [describeQuorum(latest)] : [];
  const clauses = votersOf(latest).flatMap(voter => {
    const before = votersOf(expected).find(({ id }) => id === voter.id);
    if (!before || isHealthy(before) === isHealthy(voter)) return [];
    if (explains(cluster, isHealthy(voter) ? 'mayStart' : 'mayStop', voter)) return [];
    return [`${voter.name || voter.peerUrl} ${isHealthy(voter) ? 'is healthy again' : 'no longer answers'}`];
  });
  const regainsQuorum = clauses.length > 0 && !isQuorum(expected) && isQuorum(latest);
  return regainsQuorum ? [...clauses, describeQuorum(latest)] : clauses;
}

function describeQuorum({ quorumStatus: { healthy, voters } }: MembershipView): string {
  return `the cluster has a quorum again (${healthy} of ${voters} voters are healthy)`;
}
