// Opens a snapshot on this machine.
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { Failure } from '../../core/failure.ts';
import { damagedSnapshot } from '../../etcd/client/snapshot/pages.ts';
import { type DatabaseFile, WINDOW_BYTES } from '../../etcd/model/contents/scan.ts';
import type { Reader, Watcher } from './reader.ts';

const CHECKSUM_BYTES = 32;
const SKIP_BYTES = 32 * 1024;

/** Verifies the file's checksum, if it has one, and then lets `read` read it. `name` is its name in messages. */
export async function readLocalFile<T>(path: string, name: string, watcher: Watcher, read: Reader<T>): Promise<T> {
  const descriptor = orFailure(name, () => openSync(path, 'r'));
  try {
    const sizeBytes = fstatSync(descriptor).size;
    let buffer = Buffer.allocUnsafe(WINDOW_BYTES);
    const file: DatabaseFile = {
      sizeBytes,
      skipBytes: SKIP_BYTES,
      // Handing each read to another thread takes longer than most of these reads.
      async readAt(position, length) {
        if (length > buffer.length) buffer = Buffer.allocUnsafe(length);
        // Lets an interruption be noticed.
        await new Promise(setImmediate);
        return buffer.subarray(
          0,
          orFailure(name, () => readSync(descriptor, buffer, 0, length, position)),
        );
      },
      onProgress: fraction => watcher.progress({ text: `reading ${name}`, fraction }),
    };
    const hasChecksum = sizeBytes % 512 === CHECKSUM_BYTES;
    if (hasChecksum) await verifyChecksum(file, name, watcher);
    return await read(file, { name, hasChecksum });
  } finally {
    closeSync(descriptor);
  }
}

async function verifyChecksum({ sizeBytes, readAt }: DatabaseFile, name: string, watcher: Watcher): Promise<void> {
  const end = sizeBytes - CHECKSUM_BYTES;
  const hash = createHash('sha256');
  for (let position = 0; position < end; position += WINDOW_BYTES) {
    watcher.progress({ text: `verifying ${name}`, fraction: position / end });
    hash.update(await readAt(position, Math.min(WINDOW_BYTES, end - position)));
  }
  if (!hash.digest().equals(await readAt(end, CHECKSUM_BYTES)))
    throw damagedSnapshot(name, 'its content does not match its checksum');
}

function orFailure<T>(name: string, access: () => T): T {
  try {
    return access();
  } catch (error) {
    if (!(error instanceof Error && 'errno' in error)) throw error;
    throw new Failure(
      'file-not-found',
      `${name} cannot be read: ${error.message.replace(/^\w+: |, \w+( '.*)?$/g, '')}`,
    );
  }
}
