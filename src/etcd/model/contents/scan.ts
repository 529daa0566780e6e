// Reads all pages that a bbolt file uses. Each level of a tree is read in the order of the file, in large pieces, which
// is fast on a disk and through a connection to another host. No page is read twice, so damage cannot cause a loop.
import {
  childrenOf,
  isLeaf,
  type ReadAt,
  readHeader,
  readWhole,
  type VisitEntry,
  visitLeaf,
} from '../database/bolt.ts';

export interface DatabaseFile {
  readonly sizeBytes: number;
  /** Its result has to stay valid only until the next call. */
  readonly readAt: ReadAt;
  /** Reading this many unwanted bytes is cheaper than another call of `readAt`. */
  readonly skipBytes: number;
  /** Receives the fraction of the file that has been read. */
  onProgress?(fraction: number): void;
}

/** The size of one read. A host keeps the answers to its last 32 commands in memory. */
export const WINDOW_BYTES = 2 ** 20;

/** A snapshot is a database, followed by its SHA-256. */
const CHECKSUM_BYTES = 32;
const SMALLEST_PAGE_BYTES = 512;
/** The two headers and the list of free pages. */
const RESERVED_PAGES = 3;
/** A bucket's entry begins with its root page and a sequence number. */
const BUCKET_HEADER_BYTES = 16;

export interface Space {
  /** The size of the database, without a snapshot's checksum and without the room that bbolt allocates ahead. */
  readonly sizeBytes: number;
  /** The bytes of the pages that are in use. */
  readonly usedBytes: number;
}

/**
 * Calls `visit` with each entry of the bucket `wanted`, in no particular order, and measures all buckets. An entry is
 * valid only during the call. Throws `RangeError` if the file is damaged or truncated.
 */
export async function scanBucket(file: DatabaseFile, wanted: string, visit: VisitEntry): Promise<Space> {
  const { pageBytes, pageCount, rootId } = await readHeader(file.readAt);
  if (pageBytes < SMALLEST_PAGE_BYTES || pageBytes > WINDOW_BYTES) throw new RangeError('its header is damaged');
  if (pageCount * pageBytes > file.sizeBytes)
    throw new RangeError(`it has only ${file.sizeBytes} of ${pageCount * pageBytes} bytes`);
  if (![0, CHECKSUM_BYTES].includes(file.sizeBytes % SMALLEST_PAGE_BYTES))
    throw new RangeError(`its size, ${file.sizeBytes} bytes, is not that of a database, with or without a checksum`);
  const pages = new Pages(file, pageBytes, pageCount);
  const buckets = new Map<string, Buffer>();
  await pages.walk(Number(rootId), (page, keyAt, valueAt, end) =>
    buckets.set(page.toString('utf8', keyAt, valueAt), Buffer.from(page.subarray(valueAt, end))),
  );
  if (!buckets.has(wanted)) throw new RangeError(`it has no bucket ${wanted}`);
  for (const [name, bucket] of buckets) {
    const visitEntry = name === wanted ? visit : () => undefined;
    const id = Number(bucket.readBigUInt64LE(0));
    if (id === 0) visitLeaf(bucket.subarray(BUCKET_HEADER_BYTES), visitEntry);
    else await pages.walk(id, visitEntry);
  }
  return { sizeBytes: pageCount * pageBytes, usedBytes: (pages.usedCount + RESERVED_PAGES) * pageBytes };
}

class Pages {
  usedCount = 0;
  readonly #file: DatabaseFile;
  readonly #pageBytes: number;
  readonly #isUsed: Uint8Array;

  constructor(file: DatabaseFile, pageBytes: number, pageCount: number) {
    this.#file = file;
    this.#pageBytes = pageBytes;
    this.#isUsed = new Uint8Array(pageCount);
  }

  /** Visits the entries of the tree that begins at the page `rootId`. */
  async walk(rootId: number, visit: VisitEntry): Promise<void> {
    let level = [this.#claim(rootId)];
    while (level.length > 0) {
      const next: number[] = [];
      await this.#readAll(Uint32Array.from(level).sort(), page => {
        if (isLeaf(page)) visitLeaf(page, visit);
        else for (const { id } of childrenOf(page)) next.push(this.#claim(Number(id)));
      });
      level = next;
    }
  }

  #claim(id: number): number {
    if (this.#isUsed[id] === undefined) throw new RangeError('a page is missing');
    if (this.#isUsed[id] === 1) throw new RangeError(`the page ${id} is used twice`);
    this.#isUsed[id] = 1;
    this.usedCount += 1;
    return id;
  }

  async #readAll(ids: Uint32Array, visit: (page: Buffer) => void): Promise<void> {
    let window: Buffer = Buffer.alloc(0);
    let windowStart = 0;
    for (const [index, id] of ids.entries()) {
      const start = id * this.#pageBytes;
      const holds = (length: number): boolean => start + length <= windowStart + window.length;
      if (!holds(this.#pageBytes)) [window, windowStart] = [await this.#readFrom(ids, index, 1), start];
      if (window.readUInt32LE(start - windowStart) !== id) throw new RangeError(`the page ${id} is damaged`);
      // A page with large values continues on the pages that follow it.
      const count = window.readUInt32LE(start - windowStart + 12) + 1;
      for (let more = 1; more < count; more += 1) this.#claim(id + more);
      const length = count * this.#pageBytes;
      if (!holds(length)) [window, windowStart] = [await this.#readFrom(ids, index, count), start];
      visit(window.subarray(start - windowStart, start - windowStart + length));
    }
  }

  /** Reads `count` pages from `ids[index]` on, together with the wanted pages that are nearby. */
  async #readFrom(ids: Uint32Array, index: number, count: number): Promise<Buffer> {
    const first = ids[index] ?? 0;
    let end = first + count;
    for (const id of ids.subarray(index + 1)) {
      const isNear = (id - end) * this.#pageBytes <= this.#file.skipBytes;
      if (!isNear || (id + 1 - first) * this.#pageBytes > WINDOW_BYTES) break;
      end = Math.max(end, id + 1);
    }
    if (ids.length > 1) this.#file.onProgress?.(first / this.#isUsed.length);
    return await readWhole(this.#file.readAt, first * this.#pageBytes, (end - first) * this.#pageBytes);
  }
}
