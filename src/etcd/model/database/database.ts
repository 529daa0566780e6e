// Reads the revision, members and changes from an etcd database, which may be a snapshot or a member's file. This does
// not need etcdutl.
import type { Member } from '../cluster.ts';
import { type Accounts, readAccounts } from './accounts.ts';
import { type Entry, openBolt, type ReadAt } from './bolt.ts';
import { droppedIds, withPromotions } from './raft-configuration.ts';

export interface DatabaseSummary {
  /** The revision of the database's last change, as `etcdutl snapshot status` reports it. */
  readonly revision: number;
  /** The member IDs in hex. A database does not store the ID of its cluster. */
  readonly memberIds: readonly string[];
}

/** A put or a deletion that no compaction has removed yet. */
export interface StoredChange {
  readonly revision: number;
  /** The position of the change within its transaction. */
  readonly subRevision: number;
  /** The key that was changed. It is empty for the entry with which a restore bumps the revision. */
  readonly key: string;
  /** The key, the value and their versions. These bytes are the same on every member. */
  readonly record: Buffer;
}

export interface Database extends DatabaseSummary {
  /** The members when the database was last written, without any whose record is damaged. */
  readonly members: readonly Member[];
  readonly removedIds: readonly string[];
  /** The revision of the last compaction, or 0. Up to it, deletions and replaced values are no longer stored. */
  readonly compactedRevision: number;
  /** Returns the last change at or before the given revision. This reads more pages from the file. */
  changeUpTo(revision: number, subRevision?: number): Promise<StoredChange | undefined>;
  /** Reads the users and roles. This reads more pages from the file. */
  accounts(): Promise<Accounts>;
}

/** Opens an etcd database for reading. Throws `RangeError` if the file is not a database or is truncated. */
export async function readDatabase(readAt: ReadAt): Promise<Database> {
  const openBucket = await openBolt(readAt);
  const changes = await openBucket('key');
  const stored = await (await openBucket('members')).entries();
  const meta = await (await openBucket('meta')).entries();
  const compaction = meta.find(({ key }) => key.toString() === 'scheduledCompactRev');
  const removedIds = idsOf(await (await openBucket('members_removed')).entries());
  // A restore clears the removals, and leaves raft's configuration as it was in the snapshot.
  const staleIds = removedIds.length > 0 ? droppedIds(idsOf(stored), meta) : [];
  const members = stored.filter(({ key }) => !staleIds.includes(key.toString()));
  const changeUpTo: Database['changeUpTo'] = async (revision, subRevision = Number.MAX_SAFE_INTEGER) => {
    const entry = await changes.lastUpTo(greatestKeyOf(revision, subRevision));
    return entry && storedChange(entry);
  };
  return {
    revision: (await changeUpTo(Number.MAX_SAFE_INTEGER))?.revision ?? 0,
    memberIds: idsOf(members),
    members: withPromotions(members.flatMap(storedMember), meta),
    removedIds: [...removedIds, ...staleIds],
    compactedRevision: Number(compaction?.value.readBigUInt64BE(0) ?? 0),
    changeUpTo,
    accounts: () => readAccounts(openBucket),
  };
}

const idsOf = (entries: readonly Entry[]): readonly string[] => entries.map(({ key }) => key.toString());

/** etcd stores a change under `REVISION_SUBREVISION`, and appends `t` for a deletion. */
function greatestKeyOf(revision: number, subRevision: number): Buffer {
  const key = Buffer.from(`${'_'.repeat(17)}t`);
  key.writeBigUInt64BE(BigInt(revision), 0);
  key.writeBigUInt64BE(BigInt(subRevision), 9);
  return key;
}

function storedChange({ key, value }: Entry): StoredChange {
  // The key is the first field of the record. Its length is a varint, which takes two bytes for 128 and above.
  const [, low = 0, high = 0] = value;
  const [start, length] = low < 0x80 ? [2, low] : [3, (low & 0x7f) + high * 0x80];
  return {
    revision: Number(key.readBigUInt64BE(0)),
    subRevision: Number(key.readBigUInt64BE(9)),
    key: value.subarray(start, start + length).toString(),
    record: value,
  };
}

/** etcd stores each member as JSON, under its ID in hex. */
function storedMember({ key, value }: Entry): readonly Member[] {
  const strings = (list: unknown): readonly string[] => (Array.isArray(list) ? list.map(String) : []);
  try {
    const { name = '', isLearner, peerURLs, clientURLs } = JSON.parse(value.toString());
    const role = isLearner === true ? 'learner' : 'voter';
    return [
      { id: key.toString(), name: String(name), role, peerUrls: strings(peerURLs), clientUrls: strings(clientURLs) },
    ];
  } catch {
    return [];
  }
}
