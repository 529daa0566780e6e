/** Two kinds of member: one that votes, and one that only receives the data until it is promoted. */
export type Role = 'voter' | 'learner';

/**
 * A voter is healthy if it answers linearizable reads or, without quorum, if it answers at all. A learner is healthy if
 * it answers at all. A member that never started is not queried and is `unknown`, which counts as down.
 */
export type Health = 'healthy' | 'unhealthy' | 'unknown';

/** A member as `member list` reports it. IDs are in hex, without padding. */
export interface Member {
  readonly id: string;
  /** The name is empty until the member first starts. */
  readonly name: string;
  readonly role: Role;
  readonly peerUrls: readonly string[];
  /** The list is empty until the member first starts. */
  readonly clientUrls: readonly string[];
}

/** The status that a member reports in `endpoint status`. */
export interface MemberStatus {
  readonly memberId: string;
  readonly clusterId: string;
  /** The role that the member itself reports. */
  readonly role: Role;
  /** Absent if the member has no leader. */
  readonly leaderId?: string | undefined;
  readonly version: string;
  readonly dbSizeBytes: number;
  /** The part of the database that holds data. A defragmentation frees the rest. Absent if it is not reported. */
  readonly dbInUseBytes?: number | undefined;
  readonly revision: number;
  readonly raftTerm: number;
  /** The member's own commit index. */
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
}

export interface ObservedMember extends Member {
  readonly health: Health;
  /** Absent if the member did not answer. */
  readonly status?: MemberStatus | undefined;
  /** Set if the member's client URLs accepted no TCP connection from the host that read the cluster. */
  readonly isClosed?: true;
}

export interface Alarm {
  readonly memberId: string;
  /** `NOSPACE`, `CORRUPT`, or the numeric code of any other alarm. */
  readonly kind: string;
}

/** A cluster as it was seen at one moment. */
export interface Cluster {
  readonly id: string;
  readonly members: readonly ObservedMember[];
  /** The leader that all answering members report. Absent if there is none, or if they disagree. */
  readonly leaderId?: string;
  readonly alarms: readonly Alarm[];
  /**
   * False if no member answered a linearizable read, which means no quorum. The member list may then be out of date.
   */
  readonly linearizable: boolean;
}

export const votersOf = <M extends { readonly role: Role }>(members: readonly M[]): readonly M[] =>
  members.filter(m => m.role === 'voter');

export const learnersOf = <M extends { readonly role: Role }>(members: readonly M[]): readonly M[] =>
  members.filter(m => m.role === 'learner');

/** True if the member has ever started. It gets its name and client URLs at its first start. */
export const isStarted = (m: Member): boolean => m.name !== '';

/** Returns a member's name, or its peer URL if it has no name yet. */
export const displayName = (m: Member): string => m.name || (m.peerUrls[0] ?? m.id);

/** Compares two URLs, ignoring case and trailing slashes. */
export function sameUrl(a: string, b: string): boolean {
  return plainUrl(a) === plainUrl(b);
}

export function hasPeerUrl(m: Pick<Member, 'peerUrls'>, url: string): boolean {
  return m.peerUrls.some(u => sameUrl(u, url));
}

/** Returns the sorted `id:role` pairs as a string, which changes only when the membership does. */
export function fingerprint(members: readonly Member[]): string {
  return members
    .map(m => `${m.id}:${m.role}`)
    .sort()
    .join(' ');
}

/** Returns the leader's raft term, which rises with every election, or undefined if there is no leader. */
export const termOf = ({ members, leaderId }: Cluster): number | undefined =>
  members.find(({ id }) => id === leaderId)?.status?.raftTerm;

function plainUrl(url: string): string {
  return url
    .trim()
    .toLowerCase()
    .replace(/(?<!\/)\/+$/, '');
}

/** The hash of a voter's data. */
export interface MemberHash {
  readonly memberId: string;
  readonly hash: number;
}

/** The highest revision that a member of this cluster reports; 0 if none answers. */
export const revisionOf = ({ id, members }: Cluster): number =>
  Math.max(0, ...members.flatMap(({ status }) => (status?.clusterId === id ? status.revision : [])));

/** True if all members answer and name the same leader. They do that even if they are too slow to confirm a read. */
export function allFollowOneLeader({ members }: Cluster): boolean {
  const [leader, ...others] = new Set(members.map(({ status }) => status?.leaderId));
  return leader !== undefined && others.length === 0;
}

/**
 * True if the cluster lists the member as a voter that never started. If that member has served, the cluster was
 * restored or bootstrapped without it. Unlike a write, this evidence outlasts a compaction and a bumped revision.
 */
export function isUnstartedVoter(listed: Member | undefined): boolean {
  // A member publishes its client URLs when it has joined. A learner can receive data before that.
  return listed?.role === 'voter' && listed.clientUrls.length === 0;
}
