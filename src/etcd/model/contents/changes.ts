// Decodes the puts and deletions that an etcd database stores.

import { KubernetesPrefixes } from './kubernetes-prefixes.ts';
import { type DatabaseFile, type Space, scanBucket } from './scan.ts';
import type { StoredPair } from './stored-pair.ts';

/** One stored version of a key. */
export interface KeyChange extends StoredPair {
  readonly revision: number;
  /** The position of the change within its transaction. */
  readonly subRevision: number;
  /** The number of puts since the key was created. */
  readonly version: number;
  readonly isDeletion: boolean;
  readonly hasLease: boolean;
}

export interface Scan extends Space {
  /** The revision of the last change. */
  readonly revision: number;
  /** The prefixes below which Kubernetes keeps its objects. */
  readonly kubernetesPrefixes: readonly string[];
}

/** Visits every stored change, in no particular order. Throws `RangeError` if the file is damaged or truncated. */
export async function scanChanges(file: DatabaseFile, visit: (change: KeyChange) => void): Promise<Scan> {
  let revision = 0;
  const prefixes = new KubernetesPrefixes();
  const space = await scanBucket(file, 'key', (page, positionAt, recordAt, end) => {
    const change = decode(page, positionAt, recordAt, end);
    revision = Math.max(revision, change.revision);
    // A restore bumps the revision with an entry that has no key.
    if (change.keyBytes === 0) return;
    prefixes.notice(change);
    visit(change);
  });
  return { revision, ...space, kubernetesPrefixes: prefixes.list() };
}

export type Position = Pick<KeyChange, 'revision' | 'subRevision'>;

export const isLater = (a: Position, b: Position): boolean =>
  a.revision === b.revision ? a.subRevision > b.subRevision : a.revision > b.revision;

/** The numbers of the fields of `mvccpb.KeyValue`. */
const FIELD = { key: 1, version: 4, value: 5, lease: 6 } as const;
const WIRE_TYPE = { varint: 0, bytes: 2 } as const;
/** The weight of the last byte that a varint of 64 bits can have. */
const LARGEST_WEIGHT = 2 ** 63;
/** The length of `REVISION_SUBREVISION`, to which a deletion appends `t`. */
const REVISION_BYTES = 17;

const readUint64 = (bytes: Buffer, at: number): number => bytes.readUInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);

/** The key of the entry is the position of the change in the history, and its value is the record of the change. */
function decode(page: Buffer, positionAt: number, recordAt: number, end: number): KeyChange {
  const positionBytes = recordAt - positionAt;
  if (positionBytes < REVISION_BYTES) throw damaged();
  const change = {
    page,
    keyAt: 0,
    keyBytes: 0,
    valueAt: 0,
    valueBytes: 0,
    revision: readUint64(page, positionAt),
    subRevision: readUint64(page, positionAt + 9),
    version: 0,
    isDeletion: positionBytes > REVISION_BYTES,
    hasLease: false,
  };
  let at = recordAt;
  while (at < end) {
    const tag = page[at++] ?? 0;
    let number = 0;
    for (let weight = 1, byte = 0x80; byte >= 0x80; weight *= 128) {
      if (weight > LARGEST_WEIGHT || at === end) throw damaged();
      byte = page[at++] ?? 0;
      number += (byte & 0x7f) * weight;
    }
    const field = tag >> 3;
    if ((tag & 7) === WIRE_TYPE.varint) {
      if (field === FIELD.version) change.version = number;
      if (field === FIELD.lease) change.hasLease = number !== 0;
      continue;
    }
    if ((tag & 7) !== WIRE_TYPE.bytes || at + number > end) throw damaged();
    if (field === FIELD.key) {
      change.keyAt = at;
      change.keyBytes = number;
    } else if (field === FIELD.value) {
      change.valueAt = at;
      change.valueBytes = number;
    }
    at += number;
  }
  return change;
}

const damaged = (): RangeError => new RangeError('a stored key is damaged');
