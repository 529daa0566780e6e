// Encodes a database as a bbolt file (format 2) with etcd's buckets for keys, members and roles, so that quorate can parse the
// snapshots itself.
import { headerChecksum } from '../../etcd/model/database/bolt.ts';
import type { Database } from '../database.ts';
import { bytesField, numberField } from './protobuf.ts';

export const PAGE_BYTES = 4096;
const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const FLAGS = { leaf: 2, meta: 4, freelist: 16 };
const ROOT_PAGE = 3;

type Entry = readonly [key: Buffer, value: Buffer];

/** Encodes the used pages of a database. Each bucket is a single leaf, whatever its size. */
export function pagesOf(database: Database): Buffer {
  // The model's other fields, so that databases have equal bytes only if they are equal.
  const rest: Entry = [Buffer.from('model'), Buffer.from(JSON.stringify({ ...database, past: undefined }))];
  const authRoles = database.roles.toSorted().map((role): Entry => [Buffer.from(role), Buffer.from(role)]);
  const authRevision = Buffer.alloc(8);
  authRevision.writeBigUInt64BE(BigInt(database.authRevision ?? 0));
  const auth: Entry[] = [
    [Buffer.from('authEnabled'), Buffer.from([database.isAuthEnabled ? 1 : 0])],
    [Buffer.from('authRevision'), authRevision],
  ];
  const cluster: Entry[] = [[Buffer.from('clusterVersion'), Buffer.from(`${database.clusterVersion ?? '3.0'}.0`)]];
  const buckets = {
    auth,
    authRoles,
    authUsers: [],
    cluster,
    key: revisionsOf(database),
    members: membersOf(database),
    members_removed: removedMembersOf(database),
    meta: [...raftConfigurationOf(database), rest, ...compactionOf(database)],
  };
  const leaves: Buffer[] = [];
  const roots: Entry[] = [];
  let next = ROOT_PAGE + 1;
  for (const [name, entries] of Object.entries(buckets)) {
    const leaf = leafPage(next, entries, 0);
    const header = Buffer.alloc(16);
    header.writeBigUInt64LE(BigInt(next));
    roots.push([Buffer.from(name), header]);
    leaves.push(leaf);
    next += leaf.length / PAGE_BYTES;
  }
  const start = [metaPage(0, next), metaPage(1, next), emptyPage(2, FLAGS.freelist, PAGE_BYTES)];
  return Buffer.concat([...start, leafPage(ROOT_PAGE, roots, 1), ...leaves]);
}

function membersOf({ members = [], staleMember }: Database): readonly Entry[] {
  const listed = staleMember ? [...members, staleMember] : members;
  return listed.map(({ id, name, peerUrls, clientUrls, isLearner }) => {
    const stored = { peerURLs: peerUrls, isLearner, name, clientURLs: clientUrls };
    return [Buffer.from(id), Buffer.from(JSON.stringify(stored))];
  });
}

function removedMembersOf({ removedIds = [], staleMember }: Database): readonly Entry[] {
  return removedIds.filter(id => id !== staleMember?.id).map(id => [Buffer.from(id), Buffer.from('removed')]);
}

/** etcd 3.5 always stores raft's configuration. The model does so only where it differs from the stored members. */
function raftConfigurationOf({ members = [], staleMember }: Database): readonly Entry[] {
  if (!staleMember) return [];
  const ids = (isLearner: boolean): string =>
    members.flatMap(member => (member.isLearner === isLearner ? [BigInt(`0x${member.id}`)] : [])).join(',');
  return [[Buffer.from('confState'), Buffer.from(`{"voters":[${ids(false)}],"learners":[${ids(true)}]}`)]];
}

function compactionOf({ compactedAt }: Database): readonly Entry[] {
  return compactedAt > 0 ? [[Buffer.from('scheduledCompactRev'), revisionKey(compactedAt, 0)]] : [];
}

/** Values are truncated to this length, so that even a full database encodes to a small file. */
const LONGEST_VALUE = 200;

/**
 * Encodes the key history as etcd's `mvccpb.KeyValue` entries, keyed by revision. If no stored change has the latest
 * revision, an empty entry is added for it, as after a revision bump.
 */
function revisionsOf({ keys, past, revision: last, bumpedTo, compactedAt }: Database): readonly Entry[] {
  const live = [...keys].map(([key, entry]) => ({ key, revision: entry.revision, entry }));
  const byRevision = Map.groupBy([...past, ...live], ({ revision }) => revision);
  const entries = [...byRevision].flatMap(([revision, changes]) =>
    changes
      .toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
      .map(({ key, entry }, sub): Entry => {
        const name = bytesField(1, Buffer.from(key));
        if (!entry) return [Buffer.concat([revisionKey(revision, sub), Buffer.from('t')]), name];
        const numbers = [numberField(2, entry.createRevision), numberField(3, revision), numberField(4, entry.version)];
        const value = bytesField(5, Buffer.from(entry.value.slice(0, LONGEST_VALUE)));
        return [revisionKey(revision, sub), Buffer.concat([name, ...numbers, value])];
      }),
  );
  for (const revision of new Set([last, bumpedTo === compactedAt ? compactedAt : 0]))
    if (revision > 1 && !byRevision.has(revision)) entries.push([revisionKey(revision, 0), Buffer.alloc(0)]);
  return entries.sort(([a], [b]) => a.compare(b));
}

function revisionKey(main: number, sub: number): Buffer {
  const key = Buffer.alloc(17, '_');
  key.writeBigUInt64BE(BigInt(main), 0);
  key.writeBigUInt64BE(BigInt(sub), 9);
  return key;
}

function emptyPage(id: number, flags: number, leastBytes: number): Buffer {
  const pages = Math.ceil(leastBytes / PAGE_BYTES);
  const page = Buffer.alloc(pages * PAGE_BYTES);
  page.writeBigUInt64LE(BigInt(id), 0);
  page.writeUInt16LE(flags, 8);
  page.writeUInt32LE(pages - 1, 12);
  return page;
}

function metaPage(id: number, pageCount: number): Buffer {
  const page = emptyPage(id, FLAGS.meta, PAGE_BYTES);
  const meta = page.subarray(HEADER_BYTES);
  for (const [i, value] of [0xed0cdaed, 2, PAGE_BYTES].entries()) meta.writeUInt32LE(value, 4 * i);
  for (const [i, value] of [ROOT_PAGE, 0, 2, pageCount, id].entries()) meta.writeBigUInt64LE(BigInt(value), 16 + 8 * i);
  meta.writeBigUInt64LE(headerChecksum(meta), 56);
  return page;
}

/** Encodes a bbolt leaf page. `elementFlags` is 1 if the values are buckets. */
function leafPage(id: number, entries: readonly Entry[], elementFlags: number): Buffer {
  let end = HEADER_BYTES + entries.length * ELEMENT_BYTES;
  const page = emptyPage(
    id,
    FLAGS.leaf,
    entries.reduce((sum, [key, value]) => sum + key.length + value.length, end),
  );
  page.writeUInt16LE(entries.length, 10);
  for (const [i, [key, value]] of entries.entries()) {
    const at = HEADER_BYTES + i * ELEMENT_BYTES;
    for (const [j, field] of [elementFlags, end - at, key.length, value.length].entries())
      page.writeUInt32LE(field, at + 4 * j);
    end += key.copy(page, end);
    end += value.copy(page, end);
  }
  return page;
}
