// Decides which hosts may hold writes that exist nowhere else. `status` and the playbooks both ask this.
import type { KnownCluster } from '../../../core/survey/cluster-memory.ts';
import { type Cluster, isUnstartedVoter, type ObservedMember, votersOf } from '../cluster.ts';
import { clusterIdOf } from '../initial-ids.ts';

export interface DataHost {
  readonly name: string;
  /** False if its data directory could not be read, which is what happens if the host is off. */
  readonly answers: boolean;
  /** True if the platform runs etcd there. It is undefined if that is unknown. */
  readonly hasRole: boolean | undefined;
}

export interface LocatedCluster extends Pick<Cluster, 'id' | 'linearizable'> {
  readonly members: readonly (ObservedMember & { readonly node?: string | undefined })[];
}

export interface UnsavedEvidence {
  readonly record: KnownCluster;
  /** It is undefined if the members are unknown, or may be those of a history that is not kept. */
  readonly cluster?: LocatedCluster | undefined;
  /** True if a restore has created the data of the cluster. */
  readonly isRestored?: boolean;
  /** True if a restore is about to leave the host out, which no quorum has decided. */
  readonly isRestoring?: boolean;
  /** The hosts with the data of another cluster or history, which are about to lose their role. */
  readonly losingHosts?: readonly string[];
}

/**
 * True if the host's data may have writes that the cluster lacks, and were neither saved nor given up. The data of a host
 * that answers are compared with the cluster's, so only a silent host is judged by circumstances.
 */
export function mayHoldUnsavedData({ name, answers, hasRole }: DataHost, evidence: UnsavedEvidence): boolean {
  const { record, cluster, isRestored = false, isRestoring = false, losingHosts = [] } = evidence;
  const member = cluster?.members.find(({ node }) => node === name);
  if (servesOn(name, cluster)) return false;
  if (record.unsavedHosts?.includes(name)) return true;
  if (answers) return hasRole === true && losingHosts.includes(name);
  const isLearner = member ? member.role === 'learner' : record.learnerHosts?.includes(name);
  if (isLearner) return false;
  const wasMember = record.hosts.some(host => host.name === name);
  if (isRestoring && hasRole) return true;
  // Without a quorum, nothing shows that the others have all of its writes.
  if (isRestoring || !cluster?.linearizable) return hasRole === false && (member !== undefined || wasMember);
  if (record.survivorHosts?.includes(name) && hasReplacedSurvivors(cluster, record)) return true;
  // A restore with the old settings lists the old members, although it has none of their data.
  if (member && !isUnstartedVoter(member)) return false;
  if (wasMember && hasLostQuorumOf(record, cluster)) return true;
  return hasRole === true && looksRecovered(cluster, isRestored);
}

export const servesOn = (host: string, cluster: LocatedCluster | undefined): boolean =>
  cluster?.linearizable === true && cluster.members.some(({ node, health }) => node === host && health === 'healthy');

/** True if a quorum of the recorded members is not among the present ones, so that it may never have removed them. */
export function hasLostQuorumOf({ memberIds }: KnownCluster, cluster: LocatedCluster | undefined): boolean {
  const remaining = memberIds.filter(id => cluster?.members.some(member => member.id === id));
  return remaining.length * 2 <= memberIds.length;
}

/** True if the members that a recovery has left out are back with a quorum of their own. */
function hasReplacedSurvivors({ members }: LocatedCluster, { survivorHosts = [] }: KnownCluster): boolean {
  return !members.some(({ node = '', health }) => health === 'healthy' && survivorHosts.includes(node));
}

/** `--force-new-cluster` leaves one voter, and a restore only the members that it has named. */
function looksRecovered({ id, members }: LocatedCluster, isRestored: boolean): boolean {
  const hasOnlyFounders = clusterIdOf(members.map(member => member.id)) === id;
  return votersOf(members).length === 1 || (isRestored && hasOnlyFounders);
}

/** Returns the hosts that serve without the `unsavedHosts`. If those return, these may have writes of their own. */
export function survivorsBeside(unsavedHosts: readonly string[], { record, cluster }: UnsavedEvidence) {
  if (unsavedHosts.length === 0) return undefined;
  if (!cluster?.linearizable) return record.survivorHosts;
  const { survivorHosts = [] } = record;
  return votersOf(cluster.members).flatMap(({ node, health }) =>
    node && (health === 'healthy' || survivorHosts.includes(node)) ? [node] : [],
  );
}

/** Returns the members' hosts for the record. If the host of a member was not found, it may be any of the recorded ones. */
export function hostsToRecord({ members }: LocatedCluster, found: KnownCluster['hosts'], record: KnownCluster) {
  const isComplete = members.every(({ id, node }) => node !== undefined || !record.memberIds.includes(id));
  const others = record.hosts.filter(({ name }) => !found.some(host => host.name === name));
  return isComplete ? found : [...found, ...others];
}

/** Returns the hosts whose last known member was a learner. */
export function learnerHostsAfter({ members }: LocatedCluster, { learnerHosts = [] }: KnownCluster) {
  const former = learnerHosts.filter(name => !members.some(({ node }) => node === name));
  const present = members.flatMap(({ node, role }) => (node && role === 'learner' ? [node] : []));
  const hosts = [...former, ...present].toSorted();
  return hosts.length > 0 ? hosts : undefined;
}

/** Returns the fields of the record after the data of these hosts were saved, given up or lost. */
export function withoutUnsavedData(record: KnownCluster, hosts: readonly string[]) {
  const isOther = (name: string): boolean => !hosts.includes(name);
  return {
    unsavedHosts: record.unsavedHosts?.filter(isOther),
    survivorHosts: record.survivorHosts?.filter(isOther),
    splitHosts: record.splitHosts?.filter(isOther),
    // Otherwise they would count as former members again, until `status` has recorded a sound cluster.
    hosts: record.hosts.filter(({ name }) => isOther(name)),
  };
}
