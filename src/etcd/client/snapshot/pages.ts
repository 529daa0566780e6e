// Reads all pages of a snapshot that lies on a host.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { readBytes } from '../../../host/read-bytes.ts';
import type { DatabaseFile } from '../../model/contents/scan.ts';

/** Each read is a command on the host, which takes about as long as sending this many bytes. */
const SKIP_BYTES = 512 * 1024;

export function fileOn(host: Probe, path: string, sizeBytes: number): DatabaseFile {
  return {
    sizeBytes,
    skipBytes: SKIP_BYTES,
    readAt: (position, length) => readBytes(host, path, position, length),
    onProgress: fraction => host.progress({ text: `reading ${path} on ${host.name}`, fraction }),
  };
}

/** Runs a reader of the database `name`, and turns its `RangeError` into a Failure `task-failed`. */
export async function unlessDamaged<T>(name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // Node's own messages are about the offsets in a buffer.
    throw damagedSnapshot(name, 'code' in error ? 'a page is damaged' : error.message);
  }
}

export const damagedSnapshot = (name: string, why: string): Failure =>
  new Failure('task-failed', `${name} is not a complete snapshot: ${why}`, {
    note: 'use another snapshot, such as the previous one',
  });
