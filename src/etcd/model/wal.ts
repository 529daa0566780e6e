import crc32c from 'crc-32/crc32c.js';

/**
 * A member's identity and raft progress, read from the last segment of its write-ahead log. IDs are unpadded hex.
 * Indexes and terms above 2^53 would be rounded, but no cluster gets that far.
 */
export interface WalIdentity {
  readonly memberId: string;
  readonly clusterId: string;
  /** The index of the last log entry, whether or not it is committed. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The highest term that the member has seen, from raft's HardState. It has acknowledged nothing in a later term. */
  readonly term: number;
  readonly commit: number;
}

// The log is decoded here, because Debian's etcd has no tool for it, and a protobuf library would be excessive for
// three message types. The format is defined in etcd's server/wal (walpb.Record: type, crc, data) and raft's raftpb
// (Entry, HardState).
const METADATA = 1;
const ENTRY = 2;
const STATE = 3;
/** The type of the first record, which carries the checksum over from the previous segment. */
const CHECKSUM_RECORD = 4n;

const SECTOR_BYTES = 512;

const SEGMENT = /^[0-9a-f]{16}-([0-9a-f]{16})\.wal$/;

/** Returns the file name of the log segment with the highest sequence number. */
export function lastSegment(names: readonly string[]): string | undefined {
  return names
    .filter(name => SEGMENT.test(name))
    .sort()
    .at(-1);
}

/**
 * Parses the last segment of a write-ahead log, given its file name and contents. Returns an error message if it cannot
 * be read.
 */
export function readWal(name: string, bytes: Uint8Array): WalIdentity | string {
  const begins = SEGMENT.exec(name)?.[1];
  if (begins === undefined) return `${name} is not a valid name for a WAL segment`;
  // A segment is named after the first index in it. One that was just begun has no entry of its own.
  let lastIndex = Math.max(0, Number(BigInt(`0x${begins}`)) - 1);
  let lastTerm: number | undefined;
  let who: DataOwner | undefined;
  let state: { term: number; commit: number } | undefined;
  try {
    for (const record of records(bytes)) {
      const fields = fieldsOf(record);
      const data = fields.bytes.get(3) ?? new Uint8Array();
      const inside = fieldsOf(data).numbers;
      const number = (field: number): number => Number(inside.get(field) ?? 0n);
      switch (Number(fields.numbers.get(1) ?? 0n)) {
        case METADATA:
          who = ownerIn(data);
          break;
        case ENTRY:
          // A later record with a lower index replaces all entries from that index on, so the last record is always the
          // last entry.
          lastTerm = number(2);
          lastIndex = number(3);
          break;
        case STATE:
          state = { term: number(1), commit: number(3) };
          break;
      }
    }
  } catch (error) {
    if (error instanceof RangeError) return `${name} is truncated or damaged`;
    throw error;
  }
  if (!who) return `${name} contains no member ID`;
  if (!state) return `${name} contains no Raft state`;
  return { ...who, lastIndex, lastTerm: lastTerm ?? state.term, ...state };
}

/** The member and cluster that a write-ahead log belongs to. IDs are unpadded hex. */
export type DataOwner = Pick<WalIdentity, 'memberId' | 'clusterId'>;

/**
 * Reads the member and cluster IDs from the start of any log segment; the rest may be truncated. Returns undefined if
 * they are not there.
 */
export function ownerOfWal(bytes: Uint8Array): DataOwner | undefined {
  try {
    for (const record of records(bytes)) {
      const fields = fieldsOf(record);
      if (Number(fields.numbers.get(1) ?? 0n) === METADATA) return ownerIn(fields.bytes.get(3) ?? new Uint8Array());
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return undefined;
}

function ownerIn(metadata: Uint8Array): DataOwner {
  const { numbers } = fieldsOf(metadata);
  return { memberId: (numbers.get(1) ?? 0n).toString(16), clusterId: (numbers.get(2) ?? 0n).toString(16) };
}

/**
 * Yields the records of a segment. Like etcd, it stops at the preallocated zeros, and at a write that a crash has torn.
 * The top byte of each length field holds the size of the padding.
 */
function* records(bytes: Uint8Array): Generator<Uint8Array> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let checksum = 0;
  for (let at = 0; at + 8 <= bytes.length;) {
    const frame = view.getBigUint64(at, true);
    if (frame === 0n) return;
    const length = Number(frame & 0xffffffffffffffn);
    const top = Number(frame >> 56n);
    const padding = top & 0x80 ? top & 0x7 : 0;
    at += 8;
    if (at + length + padding > bytes.length) throw new RangeError('a record ends after its file');
    const record = bytes.subarray(at, at + length);
    // A value may contain a sector of zeros too, so the checksum decides.
    if (isTorn(bytes.subarray(at, at + length + padding), at) && checksumAfter(record, checksum) === undefined) return;
    checksum = Number(fieldsOf(record).numbers.get(2) ?? 0n);
    yield record;
    at += length + padding;
  }
}

/**
 * Returns the running checksum after a record, or undefined if the record is malformed or does not match its checksum.
 */
export function checksumAfter(record: Uint8Array, before: number): number | undefined {
  try {
    const { numbers, bytes } = fieldsOf(record);
    const stored = Number(numbers.get(2) ?? 0n);
    return numbers.get(1) === CHECKSUM_RECORD || crc32c.buf(bytes.get(3) ?? [], before) >>> 0 === stored
      ? stored
      : undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Detects a torn write: the part of the record in at least one disk sector is all zeros. */
export function isTorn(record: Uint8Array, offset: number): boolean {
  for (let start = -(offset % SECTOR_BYTES); start < record.length; start += SECTOR_BYTES)
    if (record.subarray(Math.max(0, start), start + SECTOR_BYTES).every(byte => byte === 0)) return true;
  return false;
}

interface Fields {
  readonly numbers: ReadonlyMap<number, bigint>;
  readonly bytes: ReadonlyMap<number, Uint8Array>;
}

/**
 * Decodes the numeric and byte fields of a protobuf message, keyed by field number. Throws RangeError if the message is
 * truncated.
 */
function fieldsOf(message: Uint8Array): Fields {
  const numbers = new Map<number, bigint>();
  const bytes = new Map<number, Uint8Array>();
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = message[at];
      if (byte === undefined || shift > 63n) throw new RangeError('a number is cut off');
      at += 1;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
  };
  while (at < message.length) {
    const tag = Number(varint());
    const field = tag >> 3;
    if ((tag & 7) === 0) numbers.set(field, varint());
    else if ((tag & 7) === 2) {
      const length = Number(varint());
      if (at + length > message.length) throw new RangeError('a field ends after its message');
      bytes.set(field, message.subarray(at, at + length));
      at += length;
    } else throw new RangeError('a field of an unknown kind');
  }
  return { numbers, bytes };
}
