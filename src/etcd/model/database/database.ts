// What etcd's database says about itself, be it a snapshot or the file of a member. This needs no etcdutl.
import type { Member } from '../cluster.ts';
import { type Entry, openBolt, type ReadAt } from './bolt.ts';
import { withPromotions } from './promotions.ts';

export interface DatabaseSummary {
  /** Of its last change, as `etcdutl snapshot status` gives it. */
  readonly revision: number;
  /** In hex. A database does not hold the ID of its cluster. */
  readonly memberIds: readonly string[];
}

/** A put or a deletion that no compaction has removed yet. */
export interface StoredChange {
  readonly revision: number;
  /** Its place among the changes of one transaction. */
  readonly subRevision: number;
  /** Empty for the entry with which a restore raises the revision. */
  readonly key: string;
  /** The key, the value and their versions. These bytes are the same on every member. */
  readonly record: Buffer;
}

export interface Database extends DatabaseSummary {
  /** The members when the database was last written, without any whose record is damaged. */
  readonly members: readonly Member[];
  /** The last change that is not later than the given one. Reads further pages. */
  changeUpTo(revision: number, subRevision?: number): Promise<StoredChange | undefined>;
}

/** Throws `RangeError` if the file is no database, or is cut off. */
export async function readDatabase(readAt: ReadAt): Promise<Database> {
  const openBucket = await openBolt(readAt);
  const changes = await openBucket('key');
  const members = await (await openBucket('members')).entries();
  const changeUpTo: Database['changeUpTo'] = async (revision, subRevision = Number.MAX_SAFE_INTEGER) => {
    const entry = await changes.lastUpTo(greatestKeyOf(revision, subRevision));
    return entry && storedChange(entry);
  };
  return {
    revision: (await changeUpTo(Number.MAX_SAFE_INTEGER))?.revision ?? 0,
    memberIds: members.map(({ key }) => key.toString()),
    members: withPromotions(members.flatMap(storedMember), await (await openBucket('meta')).entries()),
    changeUpTo,
  };
}

/** etcd stores a change under `REVISION_SUBREVISION`, and appends `t` for a deletion. */
function greatestKeyOf(revision: number, subRevision: number): Buffer {
  const key = Buffer.from(`${'_'.repeat(17)}t`);
  key.writeBigUInt64BE(BigInt(revision), 0);
  key.writeBigUInt64BE(BigInt(subRevision), 9);
  return key;
}

function storedChange({ key, value }: Entry): StoredChange {
  // The key is the first field of the record. Its length has a second byte from 128 on.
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
