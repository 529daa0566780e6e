// Reads single pages of a bbolt file (format 2), which takes no lock and is quick for a file of any size.
// Every offset comes from the file, so every read is bounded. A damaged or truncated file causes a `RangeError`.

/** Reads bytes at an offset. Returns fewer than `length` if the file ends first. */
export type ReadAt = (position: number, length: number) => Promise<Buffer>;

export interface Entry {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface Bucket {
  /** Returns all entries, in the order of their keys. It reads every page of the bucket. */
  entries(): Promise<readonly Entry[]>;
  /** The entry with the greatest key that is not above `limit`. */
  lastUpTo(limit: Buffer): Promise<Entry | undefined>;
}

/** Thrown if the file does not start with a bbolt header. */
export class NoDatabase extends RangeError {}

const MAGIC = 0xed0cdaed;
const HEADER_BYTES = 16;
const META_BYTES = 64;
const ELEMENT_BYTES = 16;
const BRANCH = 1;
const LEAF = 2;
/** The checksum of a header covers all that is before it. */
const CHECKSUM_AT = 56;
/** The page sizes of the systems on which etcd runs. */
const PAGE_SIZES = [4096, 16_384, 65_536];
/** bbolt keeps up to four entries in one page whatever their size, so only the size of one read limits a page. */
const LARGEST_PAGE_BYTES = 2 ** 31 - 1;
/** No memory is set aside for a larger page before the file is known to hold it. */
const USUAL_PAGE_BYTES = 2 ** 24;
const MAX_DEPTH = 16;

type ReadPage = (id: bigint) => Promise<Buffer>;

export interface Header {
  readonly pageBytes: number;
  /** The page that lists the buckets. */
  readonly rootId: bigint;
  /** The number of pages that were ever used. The file may be longer. */
  readonly pageCount: number;
  /** It grows with each write to the file. */
  readonly transaction: bigint;
}

/** Reads the newer of the two headers. As in bbolt, the other one counts if a crash has torn one. */
export async function readHeader(readAt: ReadAt): Promise<Header> {
  const start = Buffer.from(await readAt(HEADER_BYTES, META_BYTES));
  if (start.length < META_BYTES) throw new NoDatabase('it has no header');
  const first = headerIn(start);
  if (first) {
    const second = headerIn(await readWhole(readAt, first.pageBytes + HEADER_BYTES, META_BYTES));
    return second && second.transaction > first.transaction ? second : first;
  }
  for (const pageBytes of PAGE_SIZES) {
    const second = headerIn(await readAt(pageBytes + HEADER_BYTES, META_BYTES));
    if (second?.pageBytes === pageBytes) return second;
  }
  throw start.readUInt32LE(0) === MAGIC ? new RangeError('its header is damaged') : new NoDatabase('it has no header');
}

function headerIn(meta: Buffer): Header | undefined {
  if (meta.length < META_BYTES || meta.readUInt32LE(0) !== MAGIC) return undefined;
  if (meta.readBigUInt64LE(CHECKSUM_AT) !== headerChecksum(meta)) return undefined;
  return {
    pageBytes: meta.readUInt32LE(8),
    rootId: meta.readBigUInt64LE(16),
    pageCount: Number(meta.readBigUInt64LE(40)),
    transaction: meta.readBigUInt64LE(48),
  };
}

/** Computes the checksum of a header, which is FNV-1a with 64 bits. */
export function headerChecksum(meta: Buffer): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of meta.subarray(0, CHECKSUM_AT)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}

/** Returns a function that opens the buckets of the file by their names. */
export async function openBolt(readAt: ReadAt): Promise<(name: string) => Promise<Bucket>> {
  const { pageBytes, rootId } = await readHeader(readAt);
  const readPage = pageReader(readAt, pageBytes);
  const root = await readPage(rootId);
  const buckets = await bucketAt(root, readPage).entries();
  return async name => {
    const value = buckets.find(({ key }) => key.toString() === name)?.value;
    if (!value) throw new RangeError(`it has no bucket ${name}`);
    // bbolt stores a small bucket inline in its entry, with page ID 0.
    const id = value.readBigUInt64LE(0);
    return bucketAt(id === 0n ? value.subarray(16) : await readPage(id), readPage);
  };
}

export async function hasBuckets(readAt: ReadAt): Promise<boolean> {
  const { pageBytes, rootId } = await readHeader(readAt);
  const readPage = pageReader(readAt, pageBytes);
  return (await bucketAt(await readPage(rootId), readPage).entries()).length > 0;
}

export async function readWhole(readAt: ReadAt, position: number, length: number): Promise<Buffer> {
  if (length > USUAL_PAGE_BYTES) await readWhole(readAt, position + length - 1, 1);
  if (length > LARGEST_PAGE_BYTES) throw new RangeError('a page has more than 2 GB');
  const buffer = position > 2 ** 40 ? Buffer.alloc(0) : await readAt(position, length);
  if (buffer.length < length) throw new RangeError('a page is missing');
  return buffer;
}

/**
 * Creates a caching page reader. Each read may be a command on another host, so a page is read only once, and in one
 * piece if it is small.
 */
function pageReader(readAt: ReadAt, pageBytes: number): ReadPage {
  const pages = new Map<bigint, Buffer>();
  return async id => {
    const position = Number(id) * pageBytes;
    let page = pages.get(id) ?? (await readWhole(readAt, position, pageBytes));
    const length = (page.readUInt32LE(12) + 1) * pageBytes;
    if (page.length < length) page = await readWhole(readAt, position, length);
    pages.set(id, page);
    return page;
  };
}

function bucketAt(root: Buffer, readPage: ReadPage): Bucket {
  return {
    async entries() {
      const seen = new Set<bigint>();
      const entriesBelow = async (page: Buffer): Promise<readonly Entry[]> => {
        if (isLeaf(page)) return leafEntries(page);
        const parts: (readonly Entry[])[] = [];
        for (const { id } of childrenOf(page)) {
          if (seen.has(id)) throw new RangeError(`the page ${id} is used twice`);
          seen.add(id);
          parts.push(await entriesBelow(await readPage(id)));
        }
        return parts.flat();
      };
      return await entriesBelow(root);
    },
    async lastUpTo(limit) {
      const isWithin = ({ key }: Pick<Entry, 'key'>): boolean => key.compare(limit) <= 0;
      let page = root;
      for (let depth = 0; !isLeaf(page); depth += 1) {
        if (depth > MAX_DEPTH) throw new RangeError('a page is damaged');
        const child = childrenOf(page).findLast(isWithin);
        if (!child) return undefined;
        page = await readPage(child.id);
      }
      return leafEntries(page).findLast(isWithin);
    },
  };
}

export const isLeaf = (page: Buffer): boolean => page.readUInt16LE(8) === LEAF;

/** Returns the offsets of a page's elements. Throws `RangeError` if the page is not of the expected kind. */
function elementsOf(page: Buffer, kind: number): readonly number[] {
  if (page.readUInt16LE(8) !== kind) throw new RangeError('a page is damaged');
  const end = HEADER_BYTES + page.readUInt16LE(10) * ELEMENT_BYTES;
  const offsets: number[] = [];
  for (let at = HEADER_BYTES; at < end; at += ELEMENT_BYTES) offsets.push(at);
  return offsets;
}

/** Returns the child pages of a branch page, each with its first key. */
export function childrenOf(page: Buffer): readonly { readonly key: Buffer; readonly id: bigint }[] {
  return elementsOf(page, BRANCH).map(at => {
    const start = at + page.readUInt32LE(at);
    return { key: page.subarray(start, start + page.readUInt32LE(at + 4)), id: page.readBigUInt64LE(at + 8) };
  });
}

/** Receives an entry as offsets in its page. Creating buffers for a small entry takes longer than decoding it. */
export type VisitEntry = (page: Buffer, keyAt: number, valueAt: number, end: number) => void;

/** Entries follow each other within their page, so reading them all takes no longer than reading the page. */
export function visitLeaf(page: Buffer, visit: VisitEntry): void {
  let end = 0;
  for (const at of elementsOf(page, LEAF)) {
    const keyAt = at + page.readUInt32LE(at + 4);
    const valueAt = keyAt + page.readUInt32LE(at + 8);
    if (keyAt < end) throw new RangeError('a page is damaged');
    end = valueAt + page.readUInt32LE(at + 12);
    if (end > page.length) throw new RangeError('a page is damaged');
    visit(page, keyAt, valueAt, end);
  }
}

function leafEntries(leaf: Buffer): readonly Entry[] {
  const entries: Entry[] = [];
  visitLeaf(leaf, (page, keyAt, valueAt, end) => {
    entries.push({ key: page.subarray(keyAt, valueAt), value: page.subarray(valueAt, end) });
  });
  return entries;
}
