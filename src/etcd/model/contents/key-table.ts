// The figures of every key in a database. A database can have millions of keys, and a `Map` of objects would need three
// times the memory, so the table packs them into buffers and indexes them with open addressing.
import { isLater, type KeyChange } from './changes.ts';
import { type StoredKey, valueIn } from './stored-pair.ts';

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
const CHUNK_BYTES = 4 * 2 ** 20;
const FIRST_SLOTS = 1024;

/** Memory for rows. Its numbers go through a `DataView`, which is several times faster than the methods of `Buffer`. */
class Chunk {
  readonly bytes: Buffer;
  readonly #view: DataView;
  usedBytes = 0;

  constructor(sizeBytes: number) {
    const memory = new ArrayBuffer(sizeBytes);
    this.bytes = Buffer.from(memory);
    this.#view = new DataView(memory);
  }

  read32(at: number): number {
    return this.#view.getUint32(at, true);
  }

  read48(at: number): number {
    return this.read32(at) + this.#view.getUint16(at + 4, true) * 2 ** 32;
  }

  write32(at: number, value: number): void {
    this.#view.setUint32(at, value, true);
  }

  write48(at: number, value: number): void {
    this.write32(at, value);
    this.#view.setUint16(at + 4, value / 2 ** 32, true);
  }
}

const NO_CHUNK = new Chunk(0);

/** A row's address counts through the chunks. It begins at 1, so that 0 can mark a free slot. */
const offsetOf = (address: number): number => (address - 1) % CHUNK_BYTES;

export class KeyTable implements Iterable<KeyFigures> {
  readonly #digestOf: ((value: Buffer) => number) | undefined;
  /** The rows. One that is larger than a chunk has its own. */
  readonly #chunks: Chunk[] = [];
  /** The address of a row, and the hash of its key, for each slot. */
  #addresses = new Uint32Array(FIRST_SLOTS);
  #hashes = new Int32Array(FIRST_SLOTS);
  #count = 0;

  /** `digestOf` must return an integer of at most 48 bits. */
  constructor(digestOf?: (value: Buffer) => number) {
    this.#digestOf = digestOf;
  }

  add(change: KeyChange): void {
    const address = this.#addressOf(change);
    const chunk = this.#chunkOf(address);
    const row = offsetOf(address);
    const bytes = change.keyBytes + change.valueBytes;
    chunk.write48(row + AT.allBytes, chunk.read48(row + AT.allBytes) + bytes);
    if (!change.isDeletion) chunk.write32(row + AT.puts, chunk.read32(row + AT.puts) + 1);
    const revision = chunk.read48(row + AT.revision);
    if (!isLater(change, { revision, subRevision: chunk.read32(row + AT.subRevision) })) return;
    if (change.revision >= 2 ** 48 || change.subRevision >= 2 ** 32) throw new RangeError('a revision is damaged');
    chunk.write48(row + AT.revision, change.revision);
    chunk.write32(row + AT.subRevision, change.subRevision);
    chunk.write32(row + AT.bytes, change.isDeletion ? 0 : bytes);
    chunk.write32(row + AT.version, Math.min(change.version, 2 ** 32 - 1));
    if (this.#digestOf) chunk.write48(row + AT.digest, this.#digestOf(valueIn(change)));
  }

  get(key: string): KeyFigures | undefined {
    const stored = { page: Buffer.from(key, 'latin1'), keyAt: 0, keyBytes: key.length };
    const address = this.#addresses[this.#slotOf(hashOf(stored), stored)];
    return address ? figuresIn(this.#chunkOf(address), offsetOf(address)) : undefined;
  }

  *[Symbol.iterator](): Iterator<KeyFigures> {
    for (const chunk of this.#chunks)
      for (let row = 0; row < chunk.usedBytes; row = endOf(chunk, row)) yield figuresIn(chunk, row);
  }

  #chunkOf(address: number): Chunk {
    return this.#chunks[Math.floor((address - 1) / CHUNK_BYTES)] ?? NO_CHUNK;
  }

  /** Returns the slot that has the key, or else the free slot in which it belongs. */
  #slotOf(hash: number, key?: StoredKey): number {
    const mask = this.#addresses.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const address = this.#addresses[slot];
      if (!address) return slot;
      if (this.#hashes[slot] !== hash) continue;
      const [chunk, row] = [this.#chunkOf(address), offsetOf(address)];
      if (key?.page.compare(chunk.bytes, row + KEY_AT, endOf(chunk, row), key.keyAt, key.keyAt + key.keyBytes) === 0)
        return slot;
    }
  }

  /** Returns the address of a key's row, and creates the row if necessary. */
  #addressOf(key: StoredKey): number {
    if (4 * this.#count >= 3 * this.#addresses.length) this.#grow();
    const hash = hashOf(key);
    const slot = this.#slotOf(hash, key);
    const address = this.#addresses[slot] || this.#append(key);
    this.#addresses[slot] = address;
    this.#hashes[slot] = hash;
    return address;
  }

  #append({ page, keyAt, keyBytes }: StoredKey): number {
    const length = KEY_AT + keyBytes;
    if ((this.#chunks.at(-1)?.usedBytes ?? CHUNK_BYTES) + length > CHUNK_BYTES) {
      if ((this.#chunks.length + 1) * CHUNK_BYTES >= 2 ** 32) throw new RangeError('its keys take more than 4 GB');
      this.#chunks.push(new Chunk(Math.max(CHUNK_BYTES, length)));
    }
    const last = this.#chunks.length - 1;
    const chunk = this.#chunks[last] ?? NO_CHUNK;
    const row = chunk.usedBytes;
    chunk.write32(row + AT.length, keyBytes);
    page.copy(chunk.bytes, row + KEY_AT, keyAt, keyAt + keyBytes);
    chunk.usedBytes += length;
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
function hashOf({ page, keyAt, keyBytes }: StoredKey): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < keyBytes; i += 1) hash = Math.imul(hash ^ (page[keyAt + i] ?? 0), 0x01000193);
  return hash ^ (hash >>> 15);
}

const endOf = (chunk: Chunk, row: number): number => row + KEY_AT + chunk.read32(row + AT.length);

function figuresIn(chunk: Chunk, row: number): KeyFigures {
  const bytes = chunk.read32(row + AT.bytes);
  return {
    key: chunk.bytes.toString('latin1', row + KEY_AT, endOf(chunk, row)),
    exists: bytes > 0,
    bytes,
    historyBytes: chunk.read48(row + AT.allBytes) - bytes,
    writes: Math.max(chunk.read32(row + AT.version), chunk.read32(row + AT.puts)),
    digest: chunk.read48(row + AT.digest),
  };
}
