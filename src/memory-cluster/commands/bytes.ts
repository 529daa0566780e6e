// Converts the model's files to the bytes that a program would read.

import { createHash } from 'node:crypto';
import type { Database, Log } from '../database.ts';
import type { Content } from '../disk.ts';
import { PAGE_BYTES, pagesOf } from './bolt.ts';
import { bytesField, numberField } from './protobuf.ts';

const CHECKSUM_BYTES = 32;

const pages = new WeakMap<Database, Buffer>();

/** Returns a file's bytes as on a real disk, but without a database's trailing free pages or a snapshot's checksum. */
export function bytesOf(content: Content): Buffer {
  switch (content.kind) {
    case 'directory':
      return Buffer.alloc(0);
    case 'text':
      return Buffer.from(content.text);
    case 'log':
      return segmentOf(content.log);
    default:
      return pages.getOrInsertComputed(content.database, () => pagesOf(content.database));
  }
}

const sent = new WeakMap<Uint8Array, Content>();

/**
 * Returns the bytes of a file that quorate reads, and remembers them so that `contentOf` can restore the content on
 * another host.
 */
export function bytesToSend(content: Content): Uint8Array {
  const bytes = bytesOf(content).subarray();
  sent.set(bytes, content);
  return bytes;
}

export function contentOf(bytes: Uint8Array): Content {
  return sent.get(bytes) ?? { kind: 'text', text: Buffer.from(bytes).toString() };
}

export function sizeOf(content: Content): number {
  if (!('database' in content)) return bytesOf(content).length;
  const fileBytes = Math.ceil(content.database.fileBytes / PAGE_BYTES) * PAGE_BYTES;
  return content.kind === 'snapshot' ? Math.max(fileBytes, bytesOf(content).length) + CHECKSUM_BYTES : fileBytes;
}

export function checksumOf(content: Content, algorithm = 'sha256'): string {
  return createHash(algorithm).update(bytesOf(content)).digest('hex');
}

/** Encodes a WAL segment as etcd's `walpb` records: the metadata, the last entry, and raft's `HardState`. */
function segmentOf({ memberId, clusterId, term, index }: Log): Buffer {
  return Buffer.concat([
    record(1, numberField(1, BigInt(`0x${memberId}`)), numberField(2, BigInt(`0x${clusterId}`))),
    record(2, numberField(2, term), numberField(3, index)),
    record(3, numberField(1, term), numberField(3, index)),
  ]);
}

/** Returns the first records of a log as member-data.sh prints them. */
export function firstRecordsOf({ isRestored, firstRequestMs }: Log): string {
  const records = [record(2, numberField(1, 1), numberField(2, 1), numberField(3, 1))];
  if (isRestored) records.push(record(5, numberField(1, 1), numberField(2, 1)));
  if (firstRequestMs !== undefined) {
    const id = BigInt.asUintN(40, BigInt(Math.floor(firstRequestMs))) << 8n;
    records.push(record(2, numberField(2, 2), numberField(3, 2), bytesField(4, numberField(1, id))));
  }
  return [...records.map(bytes => bytes.toString('hex', 8)), 'end'].join(' ');
}

/**
 * Encodes a WAL record, padded to a multiple of eight bytes. The top byte of the length holds the amount of padding.
 */
function record(type: number, ...fields: readonly Buffer[]): Buffer {
  const message = Buffer.concat([numberField(1, type), bytesField(3, Buffer.concat(fields))]);
  const padding = (8 - (message.length % 8)) % 8;
  const length = [message.length, 0, 0, 0, 0, 0, 0, padding === 0 ? 0 : 0x80 | padding];
  return Buffer.concat([Buffer.from(length), message, Buffer.alloc(padding)]);
}
