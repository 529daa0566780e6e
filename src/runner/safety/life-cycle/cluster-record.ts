// A run's record of one cluster, and the queries that the proof and the final comparison make on it.
import type { ClusterAccess, Guard, KnownMembership, MembershipRisk, MembershipView } from '../../../core/guard.ts';
import { awaitsProof, type ListedMember, type MemberRow } from './member.ts';

/** Each view here is undefined if the cluster was unreadable. */
export interface ClusterRecord {
  readonly access: ClusterAccess;
  /** The keys of all access settings that have led to this cluster. */
  readonly routes: readonly string[];
  /** The view that the run's checks are based on. */
  readonly first: MembershipView | undefined;
  readonly latest: MembershipView | undefined;
  /** The last view that the run can explain. */
  readonly expected: MembershipView | undefined;
  /** The last view whose member list the run can explain, ignoring health, and the run's membership changes since. */
  readonly baseline: MembershipView | undefined;
  readonly memberChanges: readonly MembershipRisk[];
  /** True from the beginning of a restore until the new cluster is seen. */
  readonly isRestoring: boolean;
  /** The access settings with which the run measures the cluster. Undefined before its first change there. */
  readonly examinedThrough: ClusterAccess | undefined;
  /** The keys of the passed checks that concern no member, such as those of alarms. */
  readonly passed: readonly string[];
  readonly members: readonly MemberRow[];
}

/** Provides the information about the site that is not in the events. */
export interface Site extends Pick<Guard, 'drift'> {
  /** The inventory host on which a member runs, or else its name. */
  hostOf(member: ListedMember): string;
  /** The hosts that the inventory has for a cluster. */
  hostsOf(access: ClusterAccess): readonly string[];
}

export const hasQuorum = (view: MembershipView | undefined): boolean =>
  view !== undefined && view.quorumStatus.spareVoters >= 0;

export const votersOf = ({ members }: MembershipView): readonly ListedMember[] =>
  members.filter(({ role }) => role === 'voter');

export const isHealthy = ({ health }: ListedMember): boolean => health === 'healthy';

/** The membership that a guard expects. Undefined during a restore, which replaces the cluster. */
export function knownMembership({ baseline, memberChanges, isRestoring }: ClusterRecord): KnownMembership | undefined {
  return baseline && !isRestoring ? { view: baseline, since: memberChanges } : undefined;
}

/** The keys of all checks that the cluster must pass again after a change. */
export function passedChecks(cluster: ClusterRecord | undefined): ReadonlySet<string> {
  return new Set(cluster && [...cluster.members.flatMap(({ passed }) => passed), ...cluster.passed]);
}

/** Returns the hosts whose members await their proof, each with the task that has touched it. */
export function touchedHosts(cluster: ClusterRecord | undefined): ReadonlyMap<string, string> {
  return new Map(cluster?.members.filter(awaitsProof).map(({ host, touchedBy = '' }) => [host, touchedBy]));
}

/** Returns the voters that should serve now, including those that the run has just started. */
export function expectedVoters({ members }: ClusterRecord): readonly MemberRow[] {
  return members.filter(row => row.state !== 'removed' && row.role === 'voter' && (row.mustServe || row.isStarting));
}

/** True if these voters are enough for a quorum among the last known members. */
export function areQuorum(voters: readonly MemberRow[], { baseline }: ClusterRecord): boolean {
  return baseline !== undefined && voters.length >= baseline.quorumStatus.quorum;
}
