// Reads a snapshot on this machine. The reads are synchronous, because handing one to another thread takes longer.
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { Failure } from '../../core/failure.ts';
import { isCompressed, SIGNATURE_BYTES } from '../../etcd/client/snapshot/compressed.ts';
import { damagedSnapshot } from '../../etcd/client/snapshot/pages.ts';
import { type DatabaseFile, WINDOW_BYTES } from '../../etcd/model/contents/scan.ts';
import type { Reader, Watcher } from './reader.ts';

const CHECKSUM_BYTES = 32;
const SKIP_BYTES = 32 * 1024;

type ReadBytes = (position: number, length: number) => Buffer;

/** Lets `read` read the file, and verifies its checksum if it has one. `name` is its name in messages. */
export async function readLocalFile<T>(path: string, name: string, watcher: Watcher, read: Reader<T>): Promise<T> {
  const descriptor = orFailure(name, () => openSync(path, 'r'));
  try {
    const sizeBytes = fstatSync(descriptor).size;
    const readBytes = readerOf(descriptor, name);
    const hasChecksum = sizeBytes % 512 === CHECKSUM_BYTES;
    const checksum = hasChecksum ? new Checksum(readerOf(descriptor, name), sizeBytes - CHECKSUM_BYTES) : undefined;
    const file: DatabaseFile = {
      sizeBytes,
      skipBytes: SKIP_BYTES,
      async readAt(position, length) {
        await noticeSignals();
        const bytes = readBytes(position, length);
        checksum?.offer(position, bytes);
        return bytes;
      },
      onProgress: fraction => watcher.progress({ text: `reading ${name}`, fraction }),
    };
    const result = await read(file, { name, hasChecksum });
    const isIntact = await checksum?.matches(fraction => watcher.progress({ text: `verifying ${name}`, fraction }));
    if (isIntact === false) throw damagedSnapshot(name, 'its content does not match its checksum');
    return result;
  } finally {
    closeSync(descriptor);
  }
}

export function isCompressedFile(path: string, name: string): boolean {
  const descriptor = orFailure(name, () => openSync(path, 'r'));
  try {
    return isCompressed(readerOf(descriptor, name)(0, SIGNATURE_BYTES));
  } finally {
    closeSync(descriptor);
  }
}

const noticeSignals = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

/** The bytes that it returns are valid until its next call. */
function readerOf(descriptor: number, name: string): ReadBytes {
  let buffer = Buffer.allocUnsafe(WINDOW_BYTES);
  return (position, length) => {
    if (length > buffer.length) buffer = Buffer.allocUnsafe(length);
    const count = orFailure(name, () => readSync(descriptor, buffer, 0, length, position));
    return buffer.subarray(0, count);
  };
}

/** Hashes the database from the large pieces that are read anyway, and reads only what lies between them. */
class Checksum {
  readonly #hash = createHash('sha256');
  readonly #read: ReadBytes;
  readonly #end: number;
  #position = 0;

  constructor(read: ReadBytes, databaseBytes: number) {
    this.#read = read;
    this.#end = databaseBytes;
  }

  offer(position: number, bytes: Buffer): void {
    const end = Math.min(position + bytes.length, this.#end);
    if (bytes.length < WINDOW_BYTES / 2 || end <= this.#position) return;
    while (this.#position < position) this.#advance(position);
    this.#hash.update(bytes.subarray(this.#position - position, end - position));
    this.#position = end;
  }

  #advance(limit: number): void {
    const length = Math.min(WINDOW_BYTES, limit - this.#position);
    this.#hash.update(this.#read(this.#position, length));
    this.#position += length;
  }

  async matches(onProgress: (fraction: number) => void): Promise<boolean> {
    while (this.#position < this.#end) {
      await noticeSignals();
      onProgress(this.#position / this.#end);
      this.#advance(this.#end);
    }
    return this.#hash.digest().equals(this.#read(this.#end, CHECKSUM_BYTES));
  }
}

function orFailure<T>(name: string, access: () => T): T {
  try {
    return access();
  } catch (error) {
    if (!(error instanceof Error && 'errno' in error)) throw error;
    const why = error.message.replace(/^\w+: /, '').split(',', 1)[0];
    throw new Failure('file-not-found', `${name} cannot be read: ${why}`);
  }
}
