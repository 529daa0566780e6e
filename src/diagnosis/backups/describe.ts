// What a file says about itself as a snapshot, wherever it lies.
import { basename } from 'node:path/posix';
import { readDatabase } from '../../etcd/model/database.ts';
import type { Snapshot } from './choose.ts';

export const CHECKSUM_BYTES = 32;
const NAME = /^etcd-[\w.-]+-(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(-\d+)?$/;

export type SnapshotFile = Pick<Snapshot, 'path' | 'sizeBytes' | 'writtenMs'>;

export const isSnapshotName = (path: string): boolean => NAME.test(basename(path));

/** Reads only a few pages. Throws what `readAt` throws. */
export async function describeSnapshot(
  file: SnapshotFile,
  readAt: Parameters<typeof readDatabase>[0],
): Promise<Snapshot> {
  const damaged = (damage: string): Snapshot => ({ ...unread(file), damage });
  if (file.sizeBytes === 0) return damaged('it is empty');
  // A database is whole pages; etcd appends its SHA-256.
  if (file.sizeBytes % 512 !== CHECKSUM_BYTES)
    return damaged('it is cut off, or a copy of a database without a checksum');
  try {
    return { ...unread(file), ...(await readDatabase(readAt)) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return damaged(`it can't be read (${error.message})`);
  }
}

/** What its name and its entry in the folder tell. */
export function unread(file: SnapshotFile): Snapshot {
  const [, year, month, day, hour, minute, second] = NAME.exec(basename(file.path)) ?? [];
  const stampMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return { ...file, takenMs: stampMs || file.writtenMs, revision: 0, memberIds: [] };
}
