// Determines from their contents whether one database has the writes of another. Within one history, a revision always
// denotes the same change.
import { votersOf } from '../cluster.ts';
import { REVISION_BUMP } from '../copies/relation.ts';
import { differingAccounts } from './accounts.ts';
import type { Database, StoredChange } from './database.ts';

/** The client writes in one database that another lacks. */
export type MissingWrites = (
  | { readonly kind: 'none' }
  | SomeWrites
  | { readonly kind: 'unknown'; readonly why: string }
) & {
  /** True if the copy is neither an earlier nor a later state of the same cluster. It may still have all the writes. */
  readonly isOtherHistory?: boolean;
};

export interface SomeWrites {
  readonly kind: 'some';
  readonly count: number;
  readonly isExact: boolean;
  /** The key of the last write. With `areAccounts`, it lists the users and roles instead. */
  readonly lastKey: string;
  readonly areAccounts?: true;
}

export interface Circumstances {
  /** The revision that the etcd of the data reports, if it runs. It stores its latest writes with a short delay. */
  readonly dataRevision?: number | undefined;
  readonly copyRevision?: number | undefined;
  /** Whether one database continues the other, if the record or the log of a restore shows that better than their members. */
  readonly isSameCluster?: boolean | undefined;
}

/** The number of last writes that are compared. Each may take a read on both hosts. */
const COMPARED_WRITES = 20;
const LONGEST_KEY = 100;

/** Finds the writes in `data` that `copy` lacks. Throws `RangeError` if a page of either database is damaged. */
export async function findMissingWrites(
  data: Database,
  copy: Database,
  { dataRevision = 0, copyRevision = 0, isSameCluster = keepsQuorumOf(data, copy) }: Circumstances = {},
): Promise<MissingWrites> {
  const writes = await lastWritesIn(data);
  const [lastWrite] = writes;
  const lastRevision = lastWrite?.revision ?? 1;
  const { missing, shared } = await lookUp(writes, copy, copyRevision);
  const hasLastWrite = shared[0] === lastWrite;
  const hasDiverged = !hasLastWrite && (await haveDiverged(data, copy, lastRevision));
  // A copy for staging, or a cluster that was recovered by hand, has the writes of the original and goes on without it.
  const isBranch = !isSameCluster && lastWrite && ((await lastWriteIn(copy))?.revision ?? 0) > lastRevision;
  const isOtherHistory = hasDiverged || isBranch === true;

  const lastMissing = missing[0] ?? (hasDiverged ? lastWrite : undefined);
  if (lastMissing) {
    const isExact = missing.length + shared.length === writes.length && missing.length < COMPARED_WRITES;
    const lastKey = lastMissing.key.slice(0, LONGEST_KEY);
    return { kind: 'some', count: Math.max(1, missing.length), isExact, lastKey, isOtherHistory };
  }

  const isSameLog = isSameCluster && (hasLastWrite || (await shareChange(data, copy)));
  const accounts = differingAccounts(await data.accounts(), await copy.accounts(), isSameLog);
  if (accounts.own.length > 0) {
    const lastKey = accounts.own.join(', ').slice(0, LONGEST_KEY);
    return { kind: 'some', count: accounts.own.length, isExact: false, lastKey, areAccounts: true, isOtherHistory };
  }

  const unknown = (why: string): MissingWrites => ({ kind: 'unknown', why, isOtherHistory });
  if (accounts.unexplained.length > 0) return unknown('the users or roles differ');
  if (!isSameLog && !hasLastWrite) return unknown('the other side no longer has the revisions of its last writes');
  const commonRevision = isSameLog ? Math.max(endOf(copy), copyRevision, lastRevision) : lastRevision;
  if ((await compactedBeforeBump(data)) > commonRevision)
    return unknown('it was compacted after the last common change, which hides deletions');
  if (dataRevision > Math.max(endOf(data), commonRevision)) return unknown('its latest writes are not stored yet');
  return { kind: 'none', isOtherHistory };
}

/** True if the data need not be kept beside the copy. */
export const isCovered = ({ kind, isOtherHistory }: MissingWrites): boolean => kind === 'none' && !isOtherHistory;

/** A compaction can remove the last change, if that is a deletion. */
const endOf = ({ revision, compactedRevision }: Database): number => Math.max(revision, compactedRevision);

/** A restore marks the revisions that it skips as compacted, although nothing was written in them. */
async function compactedBeforeBump(database: Database): Promise<number> {
  const { compactedRevision } = database;
  const isBump = compactedRevision >= REVISION_BUMP && (await database.changeUpTo(compactedRevision))?.key === '';
  return isBump ? compactedRevision - REVISION_BUMP : compactedRevision;
}

/**
 * True if the members of `later` follow from those of `earlier` by changes that had a quorum. `--force-new-cluster` keeps
 * only one voter, which loses nothing if there were only two. A restore gives all members new IDs.
 */
export function keepsQuorumOf(earlier: Database, later: Pick<Database, 'members'>): boolean {
  const voters = votersOf(earlier.members);
  const isListed = (memberId: string): boolean => later.members.some(({ id }) => id === memberId);
  const stayed = voters.filter(({ id }) => isListed(id));
  return stayed.length >= (voters.length > 2 ? 2 : 1) && !earlier.removedIds.some(isListed);
}

/** Sorts writes by whether the copy has them. Those that it has compacted, or not yet stored, are in neither list. */
async function lookUp(writes: readonly StoredChange[], copy: Database, reportedRevision: number) {
  const missing: StoredChange[] = [];
  const shared: StoredChange[] = [];
  for (const write of writes) {
    const counterpart = await counterpartIn(copy, write);
    const isCompacted = write.revision <= copy.compactedRevision;
    const isPending = write.revision > copy.revision && write.revision <= reportedRevision;
    if (counterpart?.record.equals(write.record)) shared.push(write);
    else if (counterpart || !(isCompacted || isPending)) missing.push(write);
  }
  return { missing, shared };
}

async function counterpartIn(database: Database, change: StoredChange): Promise<StoredChange | undefined> {
  const found = await database.changeUpTo(change.revision, change.subRevision);
  const isInItsPlace = found?.revision === change.revision && found.subRevision === change.subRevision;
  return isInItsPlace && found.key !== '' ? found : undefined;
}

/** True if two databases disagree about the last change up to `revision` that both should still have. */
export async function haveDiverged(a: Database, b: Database, revision = a.revision): Promise<boolean> {
  for await (const agrees of compareSamples(a, b, revision)) return !agrees;
  return false;
}

/** True if two databases have a change in common. */
export async function shareChange(a: Database, b: Database): Promise<boolean> {
  for await (const agrees of compareSamples(a, b, a.revision)) if (agrees) return true;
  return false;
}

/**
 * Yields whether two databases agree about a change, going back in halves. The samples come from the one that was compacted
 * further, because within one history the other then has them too.
 */
async function* compareSamples(a: Database, b: Database, revision: number): AsyncGenerator<boolean> {
  const [sampled, other] = a.compactedRevision >= b.compactedRevision ? [a, b] : [b, a];
  let change = await sampled.changeUpTo(Math.min(revision, endOf(a), endOf(b)));
  while (change && change.revision > 0) {
    if (change.key !== '') yield (await counterpartIn(other, change))?.record.equals(change.record) === true;
    change = await sampled.changeUpTo(Math.min(change.revision - 1, Math.ceil(change.revision / 2)));
  }
}

/** Returns the last client writes, the newest first, with one change for each transaction. */
async function lastWritesIn(database: Database): Promise<readonly StoredChange[]> {
  const writes: StoredChange[] = [];
  let write = await lastWriteIn(database);
  while (write && writes.length < COMPARED_WRITES) {
    writes.push(write);
    write = await lastWriteIn(database, write.revision - 1);
  }
  return writes;
}

/** The prefix of the lock and the identity key. */
const OWN_KEYS = 'quorate/';

/** The maximum number of quorate's own writes to skip. Each run that takes the lock adds two. */
const MAX_OWN_CHANGES = 1000;

/** Finds the last client write up to a revision, skipping the changes made by quorate itself or by a restore. */
export async function lastWriteIn(database: Database, revision = database.revision): Promise<StoredChange | undefined> {
  const isOwn = ({ key }: StoredChange): boolean => key === '' || key.startsWith(OWN_KEYS);
  let change = await database.changeUpTo(Math.max(0, revision));
  for (let skipped = 0; change && isOwn(change) && skipped < MAX_OWN_CHANGES; skipped += 1)
    change = await database.changeUpTo(Math.max(0, change.revision - 1));
  return change;
}
