// The directories into which a snapshot is restored.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { type Listing, list } from '../../common/directory-listing.ts';
import { pathRefusal } from '../../common/paths.ts';

/**
 * The temporary directory for restored data. It is inside the data directory, so that its contents can be renamed into
 * place even if the data directory is a mount point.
 */
export const TEMPORARY = '.quorate-restore';

export interface RestoreTarget {
  readonly dataDir: string;
  /** The directory of the write-ahead log. Empty if the log is in its default place, `member/wal`. */
  readonly walDir: string;
  readonly data: Listing;
  readonly wal: Listing;
  /** The directories, out of `dataDir` and `walDir`, whose contents must be moved aside. */
  readonly occupied: readonly string[];
}

/**
 * Lists the data and log directories that a restore will replace. Throws a Failure if one is a system directory, or
 * holds something other than a member's files.
 */
export async function readTarget(probe: Probe, dataDir: string, walDir: string): Promise<RestoreTarget> {
  const wrong = pathRefusal(dataDir, true) ?? (walDir === '' ? undefined : pathRefusal(walDir, true));
  if (wrong !== undefined) throw new Failure('invalid-value', wrong);
  const data = await list(probe, dataDir);
  const wal = walDir === '' ? { exists: false, entries: [] } : await list(probe, walDir);
  const [inData, inWal] = [contentsOf(data), contentsOf(wal)];
  // A log that lies in the data directory is moved with it.
  const isWalInside = walDir.startsWith(`${dataDir}/`);
  const hasLog = inWal.some(entry => /\.(wal|tmp)$/.test(entry));
  if (inData.length > 0 && !inData.includes('member/') && !(isWalInside && wal.exists))
    throw foreignContents(probe, `${dataDir} on ${probe.name} does not contain the data of a member`, inData);
  if (inWal.length > 0 && !hasLog)
    throw foreignContents(probe, `${walDir} on ${probe.name} does not contain a write-ahead log`, inWal);
  const occupied: string[] = [];
  if (inData.length > 0) occupied.push(dataDir);
  if (hasLog && !isWalInside) occupied.push(walDir);
  return { dataDir, walDir, data, wal, occupied };
}

const contentsOf = ({ entries }: Listing): readonly string[] =>
  entries.filter(entry => !entry.startsWith('lost+found/') && !entry.startsWith(`${TEMPORARY}/`));

function foreignContents(probe: Probe, problem: string, entries: readonly string[]): Failure {
  return new Failure('task-failed', `${problem}, but ${entries.slice(0, 3).join(', ')}`, {
    note: `name the directory that etcd uses on ${probe.name}, or move its contents away`,
  });
}
