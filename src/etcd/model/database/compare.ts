// Determines from their contents alone whether one database holds everything that another does. Within one history, a
// revision always denotes the same change. So if the later database still has a change from the time of the earlier
// one, the earlier one must have it too. The write of the identity key is such a change; in a cluster without that key,
// any other key will do.
import { newerAccounts } from './accounts.ts';
import type { Database, StoredChange } from './database.ts';

/** How the data in a database relate to a copy that is meant to replace them. */
export type Coverage =
  /** No client has written anything that is still stored. */
  | { readonly kind: 'empty' }
  /** The copy shares the database's history and is at least as new. */
  | { readonly kind: 'covered' }
  /** The copy has the same members and is at least as new, but no change is left by which to compare the two. */
  | { readonly kind: 'unproven' }
  /** The database is newer than the copy, or has a different history. `revision` is that of its last client write. */
  | { readonly kind: 'newer' | 'other-history'; readonly revision: number };

export interface KnownHistory {
  /** The revision at which the identity key of the cluster was written. */
  readonly identityRevision?: number | undefined;
  /** True if a recorded restore explains why the two databases have different members. */
  readonly isRestored?: boolean;
}

/**
 * Determines whether `copy` contains everything in `data`. Throws `RangeError` if a page of either database is damaged.
 */
export async function coverageOf(data: Database, copy: Database, known: KnownHistory = {}): Promise<Coverage> {
  const lastWrite = await lastWriteIn(data);
  if (!lastWrite) return { kind: 'empty' };
  const { revision } = lastWrite;
  const agreements = await compareSamples(data, copy, known.identityRevision);
  if (agreements.includes(false)) return { kind: 'other-history', revision };
  if (revision > copy.revision) return { kind: 'newer', revision };
  if (isSameChange(lastWrite, await lastWriteIn(copy))) return { kind: 'covered' };
  // A staging copy shares the original's early history, but has different members.
  const sharesMember = data.memberIds.some(id => copy.memberIds.includes(id));
  if (!sharesMember && !known.isRestored) return { kind: 'other-history', revision };
  return { kind: agreements.length > 0 ? 'covered' : 'unproven' };
}

/** The client writes in one database that another lacks. */
export type MissingWrites =
  | { readonly kind: 'none' }
  | { readonly kind: 'some'; readonly count: number; readonly isExact: boolean; readonly lastKey: string }
  | { readonly kind: 'unknown'; readonly why: string };

/** The number of last writes that are compared. Each may take a read on both hosts. */
const COMPARED_WRITES = 20;
const LONGEST_KEY = 100;

/**
 * Refines `coverageOf` for two databases that may both have been written since they parted. A common early change proves
 * nothing about later ones then, so `copy` must have the very last write of `data`. `copyRevision` is the revision that the
 * etcd of `copy` reports, if it runs.
 */
export async function findMissingWrites(data: Database, copy: Database, copyRevision = 0): Promise<MissingWrites> {
  const writes = await lastWritesIn(data);
  const missing: StoredChange[] = [];
  const shared: StoredChange[] = [];
  for (const write of writes) {
    const counterpart = await counterpartIn(copy, write);
    if (isSameChange(write, counterpart)) shared.push(write);
    else if (counterpart || write.revision > Math.max(copy.revision, copyRevision)) missing.push(write);
  }
  const [last] = missing;
  if (last) {
    const isExact = missing.length + shared.length === writes.length && missing.length < COMPARED_WRITES;
    return { kind: 'some', count: missing.length, isExact, lastKey: last.key.slice(0, LONGEST_KEY) };
  }
  const accounts = newerAccounts(await data.accounts(), await copy.accounts());
  const [account] = accounts;
  if (account) return { kind: 'some', count: accounts.length, isExact: false, lastKey: account.slice(0, LONGEST_KEY) };
  if (shared[0] === writes[0]) return { kind: 'none' };
  return { kind: 'unknown', why: 'the other side no longer has the revisions of its last writes' };
}

/** Returns the last client writes, the newest first, with one change for each transaction. */
async function lastWritesIn(database: Database): Promise<readonly StoredChange[]> {
  const writes: StoredChange[] = [];
  let write = await lastWriteIn(database);
  while (write && writes.length < COMPARED_WRITES) {
    writes.push(write);
    write = await lastWriteUpTo(database, write.revision - 1);
  }
  return writes;
}

/** Returns the change that a database has in the place of `change`, unless it is not there yet or has been compacted. */
async function counterpartIn(database: Database, change: StoredChange): Promise<StoredChange | undefined> {
  const found = await database.changeUpTo(change.revision, change.subRevision);
  const isInItsPlace = found?.revision === change.revision && found.subRevision === change.subRevision;
  return isInItsPlace && found.key !== '' ? found : undefined;
}

/** True if the later of two databases has another change in the place of the earlier one's last write. */
export async function contradictsLastWrite(a: Database, b: Database): Promise<boolean> {
  const [earlier, later] = a.revision <= b.revision ? [a, b] : [b, a];
  const write = await lastWriteIn(earlier);
  const counterpart = write && (await counterpartIn(later, write));
  return write !== undefined && counterpart !== undefined && !isSameChange(write, counterpart);
}

/** True if two databases have a change in common. The search goes back in halves, because they may have parted at any time. */
export async function shareChange(a: Database, b: Database): Promise<boolean> {
  let change = await a.changeUpTo(Math.min(a.revision, b.revision));
  while (change && change.revision > 0) {
    if (change.key !== '' && isSameChange(change, await counterpartIn(b, change))) return true;
    change = await a.changeUpTo(Math.min(change.revision - 1, Math.ceil(change.revision / 2)));
  }
  return false;
}

/** The prefix of the lock and the identity key. */
const OWN_KEYS = 'quorate/';

/** The maximum number of quorate's own writes to skip. Each run that takes the lock adds two. */
const MAX_OWN_CHANGES = 1000;

/** Finds the last client write that is wanted, skipping the changes made by quorate itself or by a restore. */
export function lastWriteIn(
  database: Database,
  isWanted?: (change: StoredChange) => boolean,
): Promise<StoredChange | undefined> {
  return lastWriteUpTo(database, database.revision, isWanted);
}

async function lastWriteUpTo(
  database: Database,
  revision: number,
  isWanted: (change: StoredChange) => boolean = () => true,
): Promise<StoredChange | undefined> {
  const isOwn = ({ key }: StoredChange): boolean => key === '' || key.startsWith(OWN_KEYS);
  let change = await database.changeUpTo(Math.max(0, revision));
  for (let skipped = 0; change && (isOwn(change) || !isWanted(change)) && skipped < MAX_OWN_CHANGES; skipped += 1)
    change = await database.changeUpTo(Math.max(0, change.revision - 1));
  return change;
}

/**
 * Samples a few changes in the later database that date from the time of the earlier one, and returns whether the
 * earlier one has each.
 */
async function compareSamples(a: Database, b: Database, identityRevision = 0): Promise<readonly boolean[]> {
  const [earlier, later] = a.revision <= b.revision ? [a, b] : [b, a];
  const end = earlier.revision;
  const agreements: boolean[] = [];
  for (const revision of new Set([end, Math.floor(end / 2), Math.min(identityRevision, end)])) {
    const sample = await later.changeUpTo(revision);
    if (sample?.key)
      agreements.push(isSameChange(sample, await earlier.changeUpTo(sample.revision, sample.subRevision)));
  }
  return agreements;
}

const isSameChange = (a: StoredChange, b: StoredChange | undefined): boolean =>
  a.revision === b?.revision && a.record.equals(b.record);
