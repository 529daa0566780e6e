// The figures of every key in a database. A database can have millions of keys, and a `Map` of objects would need three
// times the memory, so the table packs them into buffers and indexes them with open addressing.
import { crc32 } from 'node:zlib';
import { isLater, type KeyChange } from './changes.ts';

export interface KeyFigures {
  /** The bytes of the key, one to a character (Latin-1). */
  readonly key: string;
  /** False if the key was deleted, and only its history is left. */
  readonly exists: boolean;
  /** The size of the key and its current value; 0 if it was deleted. */
  readonly bytes: number;
  /** The size of its older versions. */
  readonly historyBytes: number;
  /** The number of puts since it was created, or of its stored versions if there are more of those. */
  readonly writes: number;
  /** A digest of the current value, if the table was given a function for it. */
  readonly digest: number;
}

/** The offsets of the fields in a row. The key follows them. */
const AT = { revision: 0, subRevision: 6, bytes: 10, allBytes: 14, puts: 20, version: 24, digest: 28, length: 34 };
const KEY_AT = 38;
/** The width of the fields that may exceed 32 bits. */
const WIDE = 6;
const CHUNK_BYTES = 4 * 2 ** 20;
const FIRST_SLOTS = 1024;

export class KeyTable implements Iterable<KeyFigures> {
  readonly #digestOf: ((value: Buffer) => number) | undefined;
  /** The rows. An address counts through the chunks, and a row that is larger than a chunk has one of its own. */
  readonly #chunks: Buffer[] = [];
  #chunkEnd = CHUNK_BYTES;
  /** The address of each row plus one, or 0 in a free slot. */
  #slots = new Uint32Array(FIRST_SLOTS);
  #count = 0;

  /** `digestOf` must return an integer of at most 48 bits. */
  constructor(digestOf?: (value: Buffer) => number) {
    this.#digestOf = digestOf;
  }

  add(change: KeyChange): void {
    const row = this.#rowOf(change.key);
    const bytes = change.key.length + change.value.length;
    row.writeUIntLE(row.readUIntLE(AT.allBytes, WIDE) + bytes, AT.allBytes, WIDE);
    if (!change.isDeletion) row.writeUInt32LE(row.readUInt32LE(AT.puts) + 1, AT.puts);
    const known = { revision: row.readUIntLE(AT.revision, WIDE), subRevision: row.readUInt32LE(AT.subRevision) };
    if (!isLater(change, known)) return;
    row.writeUIntLE(change.revision, AT.revision, WIDE);
    row.writeUInt32LE(change.subRevision, AT.subRevision);
    row.writeUInt32LE(change.isDeletion ? 0 : bytes, AT.bytes);
    row.writeUInt32LE(Math.min(change.version, 2 ** 32 - 1), AT.version);
    if (this.#digestOf) row.writeUIntLE(this.#digestOf(change.value), AT.digest, WIDE);
  }

  get(key: string): KeyFigures | undefined {
    const entry = this.#slots[this.#slotOf(Buffer.from(key, 'latin1'))];
    return entry ? figuresIn(this.#rowAt(entry)) : undefined;
  }

  *[Symbol.iterator](): Iterator<KeyFigures> {
    for (const entry of this.#slots) if (entry !== 0) yield figuresIn(this.#rowAt(entry));
  }

  #rowAt(entry: number): Buffer {
    const chunk = this.#chunks[Math.floor((entry - 1) / CHUNK_BYTES)] ?? Buffer.alloc(0);
    const start = (entry - 1) % CHUNK_BYTES;
    return chunk.subarray(start, start + KEY_AT + chunk.readUInt32LE(start + AT.length));
  }

  /** Returns the slot that has the key, or else the free slot in which it belongs. */
  #slotOf(key: Buffer): number {
    const mask = this.#slots.length - 1;
    for (let slot = crc32(key) & mask; ; slot = (slot + 1) & mask) {
      const entry = this.#slots[slot];
      if (!entry || key.compare(this.#rowAt(entry), KEY_AT) === 0) return slot;
    }
  }

  /** Returns the row of a key, and creates it if necessary. */
  #rowOf(key: Buffer): Buffer {
    if (2 * this.#count >= this.#slots.length) this.#grow();
    const slot = this.#slotOf(key);
    const entry = this.#slots[slot] || this.#append(key);
    this.#slots[slot] = entry;
    return this.#rowAt(entry);
  }

  #append(key: Buffer): number {
    const length = KEY_AT + key.length;
    if (this.#chunkEnd + length > CHUNK_BYTES) {
      if ((this.#chunks.length + 1) * CHUNK_BYTES >= 2 ** 32) throw new RangeError('its keys take more than 4 GB');
      this.#chunks.push(Buffer.alloc(Math.max(CHUNK_BYTES, length)));
      this.#chunkEnd = 0;
    }
    const start = this.#chunkEnd;
    this.#chunks.at(-1)?.writeUInt32LE(key.length, start + AT.length);
    this.#chunks.at(-1)?.set(key, start + KEY_AT);
    this.#chunkEnd += length;
    this.#count += 1;
    return (this.#chunks.length - 1) * CHUNK_BYTES + start + 1;
  }

  #grow(): void {
    const entries = this.#slots;
    this.#slots = new Uint32Array(2 * entries.length);
    for (const entry of entries)
      if (entry !== 0) this.#slots[this.#slotOf(this.#rowAt(entry).subarray(KEY_AT))] = entry;
  }
}

function figuresIn(row: Buffer): KeyFigures {
  const bytes = row.readUInt32LE(AT.bytes);
  return {
    key: row.toString('latin1', KEY_AT),
    exists: bytes > 0,
    bytes,
    historyBytes: row.readUIntLE(AT.allBytes, WIDE) - bytes,
    writes: Math.max(row.readUInt32LE(AT.version), row.readUInt32LE(AT.puts)),
    digest: row.readUIntLE(AT.digest, WIDE),
  };
}
