// Reads a few pages of etcd's database (bbolt, format 2), so that a snapshot of any size tells its revision at once, and on a machine without
// etcdutl. Every offset comes from the file, so every read is bounded.

export interface DatabaseSummary {
  /** Of its last change, as `etcdutl snapshot status` gives it. */
  readonly revision: number;
  /** In hex. A database does not hold the ID of its cluster. */
  readonly memberIds: readonly string[];
}

const MAGIC = 0xed0cdaed;
const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const BRANCH = 1;
const LEAF = 2;
/** etcd takes values of 1.5 MiB by default, and a page holds at least two. */
const LARGEST_PAGE_BYTES = 64 * 1024 * 1024;
const DEEPEST = 16;

/** Throws `RangeError` if the file is no database, or is cut off. */
export async function readDatabase(
  readAt: (position: number, length: number) => Promise<Buffer>,
): Promise<DatabaseSummary> {
  const read = async (position: number, length: number): Promise<Buffer> => {
    if (length > LARGEST_PAGE_BYTES) throw new RangeError('a page is too large');
    const buffer = await readAt(position, length);
    if (buffer.length < length) throw new RangeError('a page is missing');
    return buffer;
  };
  const first = await read(HEADER_BYTES, 64);
  const pageBytes = first.readUInt32LE(8);
  const metas = [first, await read(pageBytes + HEADER_BYTES, 64)].filter(meta => meta.readUInt32LE(0) === MAGIC);
  const [meta] = metas.toSorted((a, b) => Number(b.readBigUInt64LE(48) - a.readBigUInt64LE(48)));
  if (!meta) throw new RangeError('it has no header');

  const page = async (id: bigint): Promise<Buffer> => {
    const position = Number(id) * pageBytes;
    const overflow = (await read(position, HEADER_BYTES)).readUInt32LE(12);
    return await read(position, (overflow + 1) * pageBytes);
  };
  /** The entries of the leaves below a page; with `onlyLast`, those of the last leaf. */
  const entries = async (node: Buffer, onlyLast: boolean, depth = 0): Promise<readonly Entry[]> => {
    const flags = node.readUInt16LE(8);
    if (flags === LEAF) return elementsOf(node).map(at => leafEntry(node, at));
    if (flags !== BRANCH || depth > (onlyLast ? DEEPEST : 1)) throw new RangeError('a page is damaged');
    const found: Entry[] = [];
    for (const at of elementsOf(node).slice(onlyLast ? -1 : 0, onlyLast ? undefined : DEEPEST))
      found.push(...(await entries(await page(node.readBigUInt64LE(at + 8)), onlyLast, depth + 1)));
    return found;
  };
  const buckets = await entries(await page(meta.readBigUInt64LE(16)), false);
  const bucket = async (name: string, onlyLast: boolean): Promise<readonly Entry[]> => {
    const value = buckets.find(({ key }) => key.toString() === name)?.value;
    if (!value) throw new RangeError(`it has no bucket ${name}`);
    // A small bucket lies inside its entry.
    const root = value.readBigUInt64LE(0);
    return await entries(root === 0n ? value.subarray(16) : await page(root), onlyLast);
  };
  return {
    revision: Number((await bucket('key', true)).at(-1)?.key.readBigUInt64BE(0) ?? 0),
    memberIds: (await bucket('members', false)).map(({ key }) => key.toString()),
  };
}

interface Entry {
  readonly key: Buffer;
  readonly value: Buffer;
}

const elementsOf = (page: Buffer): readonly number[] =>
  Array.from({ length: page.readUInt16LE(10) }, (_, i) => HEADER_BYTES + i * ELEMENT_BYTES);

function leafEntry(page: Buffer, at: number): Entry {
  const start = at + page.readUInt32LE(at + 4);
  const end = start + page.readUInt32LE(at + 8);
  return { key: page.subarray(start, end), value: page.subarray(end, end + page.readUInt32LE(at + 12)) };
}
