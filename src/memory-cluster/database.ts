// The data that a member of etcd stores. Every value is immutable, so a copy of a data directory or a snapshot is just
// another reference.
import { createHash } from 'node:crypto';

/** The error with which etcd answers a request, or ends its process. */
export class EtcdError extends Error {}

export interface Member {
  /** The member ID, in hexadecimal. */
  readonly id: string;
  /** The member's name, which is empty until it has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The write-ahead log: its owner, its last term and index, and the membership at its end. */
export interface Log {
  readonly memberId: string;
  readonly clusterId: string;
  readonly term: number;
  readonly index: number;
  readonly members: readonly Member[];
  readonly removedIds: readonly string[];
  /**
   * Distinguishes clusters that have the same IDs because they were founded with the same settings. Real etcd has no
   * such field. It is absent until the first election, because such clusters have identical entries until then.
   */
  readonly history?: number | undefined;
  /** The time in the first request of the log, which follows the first election. */
  readonly firstRequestMs?: number | undefined;
  /** True if the log continues a snapshot. */
  readonly isRestored?: true;
}

export interface KeyValue {
  readonly value: string;
  /** The revision of the last change. */
  readonly revision: number;
  readonly createRevision: number;
  readonly version: number;
  readonly lease: string | undefined;
}

/** A put that a later change has replaced, or a deletion, which has no entry. */
export interface PastChange {
  readonly key: string;
  readonly revision: number;
  readonly entry?: KeyValue;
}

export interface Database {
  readonly revision: number;
  /** The compaction revision. Earlier revisions cannot be read. */
  readonly compactedAt: number;
  /** The revision to which a restore has bumped it. etcd stores an empty change there, until the next compaction. */
  readonly bumpedTo?: number;
  readonly keys: ReadonlyMap<string, KeyValue>;
  /** Earlier changes, which are kept until the history is compacted. */
  readonly past: readonly PastChange[];
  /** The time to live of each lease in seconds, by lease ID. */
  readonly leases: ReadonlyMap<string, number>;
  readonly roles: readonly string[];
  /** The number of changes of `roles` so far. */
  readonly authRevision?: number;
  /** It is only stored: the model checks no logins. */
  readonly isAuthEnabled?: boolean;
  /** The minor version that all members have reached, such as `3.5`. */
  readonly clusterVersion?: string | undefined;
  /** The membership at the time of the last write. */
  readonly members?: readonly Member[];
  readonly removedIds?: readonly string[];
  /** A removed member that the database still lists. Only raft's configuration shows that it is gone. */
  readonly staleMember?: Member | undefined;
  /** The members that have raised the alarm NOSPACE. */
  readonly fullIds: readonly string[];
  /** The size of the old values, which take up space until the history is compacted. */
  readonly historyBytes: number;
  /** The size of the database file, which shrinks only when it is defragmented. */
  readonly fileBytes: number;
  /** Corruption that only the hash reveals. Replication does not repair it, and copies it to a new member. */
  readonly flaw?: string | undefined;
}

export interface Data {
  readonly log: Log;
  readonly database: Database;
}

const EMPTY_BYTES = 20_480;

export const EMPTY_DATABASE: Database = {
  revision: 1,
  compactedAt: 0,
  keys: new Map(),
  past: [],
  leases: new Map(),
  roles: [],
  fullIds: [],
  historyBytes: 0,
  fileBytes: EMPTY_BYTES,
};

export function bytesInUse({ keys, historyBytes }: Database): number {
  return keys.values().reduce((sum, { value }) => sum + value.length, EMPTY_BYTES + historyBytes);
}

export function withKey(database: Database, key: string, value: string, lease?: string): Database {
  const revision = database.revision + 1;
  if (lease !== undefined && !database.leases.has(lease)) throw new EtcdError('etcdserver: requested lease not found');
  const old = database.keys.get(key);
  const [createRevision, version] = [old?.createRevision ?? revision, (old?.version ?? 0) + 1];
  const entry: KeyValue = { value, revision, createRevision, version, lease };
  const historyBytes = database.historyBytes + (old?.value.length ?? 0);
  const past = old ? [...database.past, { key, revision: old.revision, entry: old }] : database.past;
  return { ...database, revision, historyBytes, past, keys: new Map(database.keys).set(key, entry) };
}

export function withoutKeys(database: Database, isDeleted: (key: string, entry: KeyValue) => boolean): Database {
  const keys = new Map(database.keys);
  const past = [...database.past];
  let { historyBytes } = database;
  for (const [key, entry] of database.keys) {
    if (!isDeleted(key, entry)) continue;
    keys.delete(key);
    past.push({ key, revision: entry.revision, entry }, { key, revision: database.revision + 1 });
    historyBytes += entry.value.length;
  }
  return keys.size === database.keys.size
    ? database
    : { ...database, keys, past, historyBytes, revision: database.revision + 1 };
}

/** Applies to `database` the changes of keys that have turned `before` into `after`. */
export function withChanges(database: Database, before: Database, after: Database): Database {
  let changed = withoutKeys(database, key => before.keys.has(key) && !after.keys.has(key));
  changed = { ...changed, leases: new Map([...changed.leases, ...after.leases]) };
  for (const [key, entry] of after.keys)
    if (before.keys.get(key) !== entry) changed = withKey(changed, key, entry.value, entry.lease);
  return changed;
}

export function withRoles(database: Database, roles: readonly string[]): Database {
  return { ...database, roles, authRevision: (database.authRevision ?? 0) + 1 };
}

export function withoutLease(database: Database, lease: string): Database {
  const leases = new Map(database.leases);
  if (!leases.delete(lease)) throw new EtcdError('etcdserver: requested lease not found');
  return { ...withoutKeys(database, (_, entry) => entry.lease === lease), leases };
}

export function compacted(database: Database, revision: number): Database {
  checkRevision(database, revision);
  if (revision === database.compactedAt) throw new EtcdError(COMPACTED);
  // A value stays if it was replaced or deleted only after that revision.
  const present = [...database.keys].map(([key, entry]) => ({ key, revision: entry.revision }));
  const changes = [...database.past, ...present].filter(change => change.revision <= revision);
  const newest = new Map(changes.sort((a, b) => a.revision - b.revision).map(change => [change.key, change]));
  const past = database.past.filter(
    change => change.revision > revision || (change.entry && newest.get(change.key) === change),
  );
  return { ...database, compactedAt: revision, historyBytes: 0, past };
}

const COMPACTED = 'etcdserver: mvcc: required revision has been compacted';

/** Throws if the revision cannot be read. */
export function checkRevision(database: Database, revision: number): void {
  if (revision < database.compactedAt) throw new EtcdError(COMPACTED);
  if (revision > database.revision) throw new EtcdError('etcdserver: mvcc: required revision is a future revision');
}

/** The members of `--initial-cluster`: peer URLs by name. */
export type InitialCluster = ReadonlyMap<string, readonly string[]>;

/** Returns the initial log of the member `name` in a new cluster. It has one entry for each member. */
export function foundingLog(name: string, initialCluster: InitialCluster, token: string): Log {
  const founders = [...initialCluster].map(([name, peerUrls]): Member => {
    return { id: memberId(peerUrls, token), name, peerUrls, clientUrls: [], isLearner: false };
  });
  const own = founders.find(member => member.name === name);
  if (!own) throw new EtcdError(`couldn't find local name "${name}" in the initial cluster configuration`);
  const members = sortedById(founders);
  const clusterId = idFrom(Buffer.from(members.map(({ id }) => id.padStart(16, '0')).join(''), 'hex'));
  return { memberId: own.id, clusterId, term: 1, index: members.length, members, removedIds: [] };
}

/**
 * Derives a member ID from its peer URLs and `salt`, which is a new cluster's token or the time in seconds at which the
 * member is added.
 */
export function memberId(peerUrls: readonly string[], salt: string): string {
  return idFrom(peerUrls.toSorted().join('') + salt);
}

export function sortedById(members: readonly Member[]): readonly Member[] {
  return members.toSorted((a, b) => (BigInt(`0x${a.id}`) < BigInt(`0x${b.id}`) ? -1 : 1));
}

function idFrom(data: string | Buffer): string {
  return createHash('sha1').update(data).digest().readBigUInt64BE(0).toString(16);
}
