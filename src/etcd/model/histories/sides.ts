// Sorts the hosts that have data into sides, and recognizes two sides as histories of the same data: one was forced out of
// the other, or restored from its snapshot.
import { type Member, votersOf } from '../cluster.ts';
import { haveDiverged } from '../database/compare.ts';
import type { Database } from '../database/database.ts';
import { clusterIdOf } from '../initial-ids.ts';
import { quorumOf } from '../quorum-status.ts';
import type { MemberData } from '../survey/host.ts';
import type { DataOwner } from '../wal.ts';

/** A host with the data of a member. */
export interface DataHolder extends DataOwner, Partial<Pick<MemberData, 'historyMs' | 'isRestored' | 'createdMs'>> {
  readonly name: string;
  readonly isServing: boolean;
  /** The members of its cluster, as its etcd lists them or else as its database has them. It is empty if neither was read. */
  readonly members: readonly Member[];
  readonly database: Database | undefined;
}

/** Hosts that belong to one cluster. The first has its newest data, and speaks for the others. */
export type Side<Holder extends DataHolder = DataHolder> = readonly [Holder, ...Holder[]];

export const lists = ({ members }: DataHolder, other: DataOwner): boolean =>
  members.some(({ id }) => id === other.memberId);

const revisionOf = ({ database }: DataHolder): number => database?.revision ?? 0;

/** Groups the hosts whose members list each other and whose data agree. Throws `RangeError` if a database is damaged. */
export async function groupSides<Holder extends DataHolder>(holders: readonly Holder[]): Promise<Side<Holder>[]> {
  const ordered = holders.toSorted(
    (a, b) =>
      Number(knowsItsPeers(b)) - Number(knowsItsPeers(a)) ||
      Number(b.isServing) - Number(a.isServing) ||
      revisionOf(b) - revisionOf(a),
  );
  const sides: [Holder, ...Holder[]][] = [];
  for (const holder of ordered) {
    const fits = await Promise.all(sides.map(([first]) => belongsWith(holder, first)));
    const side = sides[fits.indexOf(true)];
    if (side) side.push(holder);
    else sides.push([holder]);
  }
  return sides;
}

/** A database does not list its own member after that member's removal, or before its first start after a restore. */
const knowsItsPeers = (holder: DataHolder): boolean => lists(holder, holder);

async function belongsWith(holder: DataHolder, first: DataHolder): Promise<boolean> {
  if (holder.clusterId !== first.clusterId || wereRestoredApart(holder, first)) return false;
  if (!holder.isServing && (wasRestoredWithout(first, holder) || wasRestoredWithout(holder, first))) return false;
  if (!knowsItsPeers(holder)) return lists(first, holder) || !knowsItsPeers(first);
  if (!lists(first, holder) || !lists(holder, first)) return false;
  // Within one log, a member with other contents is corrupt. The hashes show that, as they do among members that serve.
  const sharesLog = holder.historyMs !== undefined && holder.historyMs === first.historyMs;
  if (sharesLog || holder.isServing || !holder.database || !first.database) return true;
  return !(await haveDiverged(holder.database, first.database));
}

/** The ID that etcd derives from its default name, peer URL and token. */
const DEFAULT_MEMBER_ID = '8e9e05c52164694d';

/** A restore with `--data-dir` alone makes a cluster of one, which has the same IDs on every host. */
export const wereRestoredApart = (...holders: readonly DataHolder[]): boolean =>
  holders.every(({ memberId, isRestored }) => isRestored && memberId === DEFAULT_MEMBER_ID);

/** The members of one restore get their data within this time of each other. */
const RESTORE_MS = 60 * 60_000;

/** A restore with the old settings gives the old IDs. It then lists `other` as a founder, although that has older data. */
export function wasRestoredWithout(restored: DataHolder, other: DataHolder): boolean {
  if (!restored.isRestored || other.isRestored || !lists(restored, other)) return false;
  const hasOnlyFounders = clusterIdOf(restored.members.map(({ id }) => id)) === restored.clusterId;
  const isOlder = other.createdMs !== undefined && other.createdMs < (restored.createdMs ?? 0) - RESTORE_MS;
  return hasOnlyFounders && (other.historyMs !== undefined || isOlder);
}

/** True if `side` has dropped the members of `other`. A member that is merely behind lacks only those that were added since. */
export function hasDropped([first]: Side, other: Side): boolean {
  const missing = other.filter(holder => !lists(first, holder));
  if (!knowsItsPeers(first) || missing.length === 0) return false;
  if (first.isServing || votersOf(first.members).length === 1) return true;
  return missing.some(({ memberId }) => first.database?.removedIds.includes(memberId));
}

/**
 * True if `side` cannot have dropped `dropped` with a quorum, and so has used `--force-new-cluster`. One of a majority
 * would have recorded a regular removal. If the majority is not there to be read, what is left shows it: less than a quorum of
 * three or more voters, and no other voter. Learners do not count, because older releases of etcd keep them.
 */
export function lackedQuorum([first]: Side, dropped: Side): boolean {
  const remaining = votersOf(first.members).map(({ id }) => id);
  const voterIds = votersOf(dropped[0].members).map(({ id }) => id);
  if (voterIds.length === 0) return dropped.length > remaining.length;
  const stayed = remaining.filter(id => voterIds.includes(id));
  // `--force-new-cluster` keeps only one voter, and the others never learn of their removal.
  if (stayed.length > 1 || dropped.some(hasRecordedRemoval)) return false;
  const quorum = quorumOf(voterIds.length);
  if (dropped.filter(({ memberId }) => voterIds.includes(memberId)).length >= quorum) return true;
  return stayed.length === remaining.length && voterIds.length >= 3 && remaining.length < quorum;
}

const hasRecordedRemoval = ({ database, memberId }: DataHolder): boolean =>
  database?.removedIds.includes(memberId) === true;
