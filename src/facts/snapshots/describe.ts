// Reads the metadata of a snapshot file, wherever it is stored and whoever took it.
import { basename } from 'node:path/posix';
import { timeInName } from '../../etcd/model/copies/time.ts';
import { NoDatabase, type ReadAt } from '../../etcd/model/database/bolt.ts';
import { readDatabase } from '../../etcd/model/database/database.ts';
import type { Snapshot } from './choose.ts';

export const CHECKSUM_BYTES = 32;

/** Matches the file names of snapshots taken by the playbooks and the schedule. */
const OWN_NAME = /^etcd-[\w.-]+-\d{14}(-\d+)?$/;

/** The minimum size of a snapshot: even an empty database has four pages. */
const SMALLEST_BYTES = 16_384;

export type SnapshotFile = Pick<Snapshot, 'path' | 'sizeBytes' | 'writtenMs'>;

const hasOwnName = (path: string): boolean => OWN_NAME.test(basename(path));

/**
 * True if a file's name and size suggest a finished snapshot. An unfinished snapshot is a dotfile if quorate writes it,
 * and ends in `.part` if etcdctl does.
 */
export function mayBeSnapshot({ path, sizeBytes }: SnapshotFile): boolean {
  return hasOwnName(path) || (sizeBytes >= SMALLEST_BYTES && !/^\.|\.part$/.test(basename(path)));
}

/**
 * Describes a snapshot by reading a few pages. Returns undefined for any other kind of file. Errors of `readAt`
 * propagate.
 */
export async function describeSnapshot(file: SnapshotFile, readAt: ReadAt): Promise<Snapshot | undefined> {
  if (file.sizeBytes === 0) return unreadable(file, 'it is empty');
  // A complete snapshot consists of whole database pages, followed by the SHA-256 that etcd appends.
  const isCutOff = file.sizeBytes % 512 !== CHECKSUM_BYTES;
  const damage = isCutOff ? 'it is truncated, or is a copy of a database without a checksum' : undefined;
  try {
    const { revision, memberIds, members } = await readDatabase(readAt);
    const peerUrls = members.flatMap(member => member.peerUrls);
    const found = { ...file, takenMs: takenAt(file), memberIds, peerUrls };
    if (damage !== undefined) return { ...found, revision: 0, damage };
    return { ...found, revision };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    if (error instanceof NoDatabase && !hasOwnName(file.path)) return undefined;
    return unreadable(file, damage ?? `it can't be read (${error.message})`);
  }
}

export function unreadable(file: SnapshotFile, damage: string): Snapshot {
  return { ...file, takenMs: takenAt(file), revision: 0, memberIds: [], peerUrls: [], damage };
}

/** Returns when a snapshot was taken. It prefers the time in the name, which survives copying. */
const takenAt = ({ path, writtenMs }: SnapshotFile): number => timeInName(path) ?? writtenMs;
