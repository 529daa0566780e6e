// Reads etcd databases on hosts page by page. This works for a database of any size, even while etcd has it locked.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readerOn } from '../../host/read-bytes.ts';
import { readCommand } from '../../host/read-command.ts';
import { hasBuckets } from '../model/database/bolt.ts';
import { type Circumstances, findMissingWrites, type MissingWrites } from '../model/database/compare.ts';
import { type Database, readDatabase } from '../model/database/database.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import { attempt } from './reads.ts';

/** The errors with which a disk, XFS and ext4 report damage. */
export const DAMAGED_DISK = /Input\/output error|Structure needs cleaning|Bad message/;

export const databaseIn = (dataDir: string): string => posix.join(dataDir, 'member/snap/db');

/** Reads a snapshot or a member's database file on the probe's host. */
export function readDatabaseOn(probe: Probe, path: string): Promise<ValueOrReason<Database>> {
  return attemptToRead(path, () => readDatabase(readerOn(probe, path)));
}

/** True if the directory only has the blank database that etcd creates before it tries to join, and no log. */
export async function isLeftByFailedJoin(probe: Probe, dataDir: string): Promise<boolean> {
  const filled = await attemptToRead(dataDir, () => hasBuckets(readerOn(probe, databaseIn(dataDir))));
  if ('why' in filled || filled.value) return false;
  return (await probe.read(readCommand(['test', '-e', posix.join(dataDir, 'member/wal')]))).code === 1;
}

/** Finds the writes in `data` that `copy` lacks. They are unknown if either database cannot be read. */
export async function compareDatabases(
  data: ValueOrReason<Database>,
  copy: ValueOrReason<Database>,
  circumstances?: Circumstances,
): Promise<MissingWrites> {
  if ('why' in data) return { kind: 'unknown', why: data.why };
  if ('why' in copy) return { kind: 'unknown', why: copy.why };
  const found = await attemptToRead('a database', () => findMissingWrites(data.value, copy.value, circumstances));
  return 'value' in found ? found.value : { kind: 'unknown', why: found.why };
}

export function attemptToRead<T>(what: string, read: () => Promise<T>): Promise<ValueOrReason<T>> {
  return attempt(async () => {
    try {
      return { value: await read() };
    } catch (error) {
      if (error instanceof RangeError) return { why: `${what} cannot be read: ${error.message}`, isDamaged: true };
      if (error instanceof Failure && (/No such file/.test(error.message) || DAMAGED_DISK.test(error.message)))
        return { why: error.message, isDamaged: true };
      throw error;
    }
  });
}
