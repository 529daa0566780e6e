// Reads a few pages of etcd's database (bbolt, format 2), so that a snapshot of any size tells its revision at once, and on a machine without
// etcdutl. Every offset comes from the file, so every read is bounded.
import type { Member } from './cluster.ts';

export interface DatabaseSummary {
  /** Of its last change, as `etcdutl snapshot status` gives it. */
  readonly revision: number;
  /** In hex. A database does not hold the ID of its cluster. */
  readonly memberIds: readonly string[];
}

export interface Database extends DatabaseSummary {
  /** The members when the database was last written, without any whose record is damaged. */
  readonly members: readonly Member[];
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
export async function readDatabase(readAt: (position: number, length: number) => Promise<Buffer>): Promise<Database> {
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
  const [lastKeys, members] = await Promise.all([bucket('key', true), bucket('members', false)]);
  return {
    revision: Number(lastKeys.at(-1)?.key.readBigUInt64BE(0) ?? 0),
    memberIds: members.map(({ key }) => key.toString()),
    members: members.flatMap(storedMember),
  };
}

/** etcd stores each member as JSON, under its ID in hex. */
function storedMember({ key, value }: Entry): readonly Member[] {
  const strings = (list: unknown): readonly string[] => (Array.isArray(list) ? list.map(String) : []);
  try {
    const { name = '', isLearner, peerURLs, clientURLs } = JSON.parse(value.toString());
    const role = isLearner === true ? 'learner' : 'voter';
    return [
      { id: key.toString(), name: String(name), role, peerUrls: strings(peerURLs), clientUrls: strings(clientURLs) },
    ];
  } catch {
    return [];
  }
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
