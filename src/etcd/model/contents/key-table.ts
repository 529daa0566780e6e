// The figures of every key in a database. A database can have millions of keys, and a `Map` of objects would need three
// times the memory, so the table packs them into buffers and indexes them with open addressing.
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
const NO_CHUNK: Buffer = Buffer.alloc(0);

/** A row's address counts through the chunks. It begins at 1, so that 0 can mark a free slot. */
const offsetOf = (address: number): number => (address - 1) % CHUNK_BYTES;

export class KeyTable implements Iterable<KeyFigures> {
  readonly #digestOf: ((value: Buffer) => number) | undefined;
  /** The rows. One that is larger than a chunk has its own. */
  readonly #chunks: Buffer[] = [];
  /** The number of bytes that are used in each chunk. */
  readonly #chunkEnds: number[] = [];
  /** The address of a row, and the hash of its key, for each slot. */
  #addresses = new Uint32Array(FIRST_SLOTS);
  #hashes = new Int32Array(FIRST_SLOTS);
  #count = 0;

  /** `digestOf` must return an integer of at most 48 bits. */
  constructor(digestOf?: (value: Buffer) => number) {
    this.#digestOf = digestOf;
  }

  add(change: KeyChange): void {
    const address = this.#addressOf(change.key);
    const chunk = this.#chunkOf(address);
    const row = offsetOf(address);
    const bytes = change.key.length + change.value.length;
    chunk.writeUIntLE(chunk.readUIntLE(row + AT.allBytes, WIDE) + bytes, row + AT.allBytes, WIDE);
    if (!change.isDeletion) chunk.writeUInt32LE(chunk.readUInt32LE(row + AT.puts) + 1, row + AT.puts);
    const revision = chunk.readUIntLE(row + AT.revision, WIDE);
    if (!isLater(change, { revision, subRevision: chunk.readUInt32LE(row + AT.subRevision) })) return;
    chunk.writeUIntLE(change.revision, row + AT.revision, WIDE);
    chunk.writeUInt32LE(change.subRevision, row + AT.subRevision);
    chunk.writeUInt32LE(change.isDeletion ? 0 : bytes, row + AT.bytes);
    chunk.writeUInt32LE(Math.min(change.version, 2 ** 32 - 1), row + AT.version);
    if (this.#digestOf) chunk.writeUIntLE(this.#digestOf(change.value), row + AT.digest, WIDE);
  }

  get(key: string): KeyFigures | undefined {
    const bytes = Buffer.from(key, 'latin1');
    const address = this.#addresses[this.#slotOf(hashOf(bytes), bytes)];
    return address ? figuresIn(this.#chunkOf(address), offsetOf(address)) : undefined;
  }

  *[Symbol.iterator](): Iterator<KeyFigures> {
    for (const [i, chunk] of this.#chunks.entries())
      for (let row = 0; row < (this.#chunkEnds[i] ?? 0); row = endOf(chunk, row)) yield figuresIn(chunk, row);
  }

  #chunkOf(address: number): Buffer {
    return this.#chunks[Math.floor((address - 1) / CHUNK_BYTES)] ?? NO_CHUNK;
  }

  /** Returns the slot that has the key, or else the free slot in which it belongs. */
  #slotOf(hash: number, key?: Buffer): number {
    const mask = this.#addresses.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const address = this.#addresses[slot];
      if (!address) return slot;
      if (this.#hashes[slot] !== hash) continue;
      const [chunk, row] = [this.#chunkOf(address), offsetOf(address)];
      if (key?.compare(chunk, row + KEY_AT, endOf(chunk, row)) === 0) return slot;
    }
  }

  /** Returns the address of a key's row, and creates the row if necessary. */
  #addressOf(key: Buffer): number {
    if (4 * this.#count >= 3 * this.#addresses.length) this.#grow();
    const hash = hashOf(key);
    const slot = this.#slotOf(hash, key);
    const address = this.#addresses[slot] || this.#append(key);
    this.#addresses[slot] = address;
    this.#hashes[slot] = hash;
    return address;
  }

  #append(key: Buffer): number {
    const length = KEY_AT + key.length;
    if ((this.#chunkEnds.at(-1) ?? CHUNK_BYTES) + length > CHUNK_BYTES) {
      if ((this.#chunks.length + 1) * CHUNK_BYTES >= 2 ** 32) throw new RangeError('its keys take more than 4 GB');
      this.#chunks.push(Buffer.alloc(Math.max(CHUNK_BYTES, length)));
      this.#chunkEnds.push(0);
    }
    const last = this.#chunks.length - 1;
    const row = this.#chunkEnds[last] ?? 0;
    this.#chunks[last]?.writeUInt32LE(key.length, row + AT.length);
    this.#chunks[last]?.set(key, row + KEY_AT);
    this.#chunkEnds[last] = row + length;
    this.#count += 1;
    return last * CHUNK_BYTES + row + 1;
  }

  #grow(): void {
    const [addresses, hashes] = [this.#addresses, this.#hashes];
    this.#addresses = new Uint32Array(2 * addresses.length);
    this.#hashes = new Int32Array(2 * addresses.length);
    addresses.forEach((address, old) => {
      if (address === 0) return;
      const hash = hashes[old] ?? 0;
      const slot = this.#slotOf(hash);
      this.#addresses[slot] = address;
      this.#hashes[slot] = hash;
    });
  }
}

/** FNV-1a, with the high bits folded into the low ones, which choose the slot. */
function hashOf(key: Buffer): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i += 1) hash = Math.imul(hash ^ (key[i] ?? 0), 0x01000193);
  return hash ^ (hash >>> 15);
}

const endOf = (chunk: Buffer, row: number): number => row + KEY_AT + chunk.readUInt32LE(row + AT.length);

function figuresIn(chunk: Buffer, row: number): KeyFigures {
  const bytes = chunk.readUInt32LE(row + AT.bytes);
  return {
    key: chunk.toString('latin1', row + KEY_AT, endOf(chunk, row)),
    exists: bytes > 0,
    bytes,
    historyBytes: chunk.readUIntLE(row + AT.allBytes, WIDE) - bytes,
    writes: Math.max(chunk.readUInt32LE(row + AT.version), chunk.readUInt32LE(row + AT.puts)),
    digest: chunk.readUIntLE(row + AT.digest, WIDE),
  };
}
