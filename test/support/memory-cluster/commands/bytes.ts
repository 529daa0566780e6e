// Files as programs read them.
import { createHash } from 'node:crypto';
import type { Log } from '../database.ts';
import type { Content } from '../disk.ts';

const PAGE_BYTES = 4096;
const CHECKSUM_BYTES = 32;

/** A text or a log as it is on a real disk. Of a database, only that equal ones have equal bytes. */
export function bytesOf(content: Content): Buffer {
  switch (content.kind) {
    case 'directory':
      return Buffer.alloc(0);
    case 'text':
      return Buffer.from(content.text);
    case 'log':
      return segmentOf(content.log);
    default:
      return Buffer.from(JSON.stringify([content.database, [...content.database.keys.keys()]]));
  }
}

export function sizeOf(content: Content): number {
  if (!('database' in content)) return bytesOf(content).length;
  const pages = Math.ceil(content.database.fileBytes / PAGE_BYTES);
  return pages * PAGE_BYTES + (content.kind === 'snapshot' ? CHECKSUM_BYTES : 0);
}

export function checksumOf(content: Content, algorithm = 'sha256'): string {
  return createHash(algorithm).update(bytesOf(content)).digest('hex');
}

/** The records of etcd's `walpb`: the metadata, the last entry, and raft's `HardState`. */
function segmentOf({ memberId, clusterId, term, index }: Log): Buffer {
  return Buffer.concat([
    record(1, [...field(1, BigInt(`0x${memberId}`)), ...field(2, BigInt(`0x${clusterId}`))]),
    record(2, [...field(2, term), ...field(3, index)]),
    record(3, [...field(1, term), ...field(3, index)]),
  ]);
}

/** Padded to eight bytes; the top byte of the length says by how many. */
function record(type: number, data: readonly number[]): Buffer {
  const message = [...field(1, type), (3 << 3) | 2, data.length, ...data];
  const padding = (8 - (message.length % 8)) % 8;
  const length = [message.length, 0, 0, 0, 0, 0, 0, padding === 0 ? 0 : 0x80 | padding];
  return Buffer.concat([Buffer.from([...length, ...message]), Buffer.alloc(padding)]);
}

/** A number in protobuf's encoding. */
function field(tag: number, value: number | bigint): readonly number[] {
  const bytes = [tag << 3];
  let rest = BigInt(value);
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}
