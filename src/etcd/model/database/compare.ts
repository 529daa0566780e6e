// Determines from their contents alone whether one database holds everything that another does. Within one history, a
// revision always denotes the same change. So if the later database still has a change from the time of the earlier
// one, the earlier one must have it too. The write of the identity key is such a change; in a cluster without that key,
// any other key will do.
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

/** The prefix of the lock and the identity key. */
const OWN_KEYS = 'quorate/';

/** The maximum number of quorate's own writes to skip. Each run that takes the lock adds two. */
const MAX_OWN_CHANGES = 1000;

/** Finds the last client write that is wanted, skipping the changes made by quorate itself or by a restore. */
export async function lastWriteIn(
  database: Database,
  isWanted: (change: StoredChange) => boolean = () => true,
): Promise<StoredChange | undefined> {
  const isOwn = ({ key }: StoredChange): boolean => key === '' || key.startsWith(OWN_KEYS);
  let change = await database.changeUpTo(database.revision);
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
