import type { Probe } from '../../core/host.ts';
import { dateAndTime } from '../../core/units/times.ts';
import { findDeletedDatabase } from '../../etcd/client/restart/next-start.ts';
import { DAMAGED_DISK, databaseIn } from '../../etcd/client/stored-database.ts';
import { timeInName } from '../../etcd/model/copies/time.ts';
import { readCommand } from '../../host/read-command.ts';

/** The errors of `stat` that leave open whether the file exists. */
const INCONCLUSIVE = new RegExp(`Permission denied|Stale file handle|${DAMAGED_DISK.source}`);

export const UNKNOWN_TIME = 'at an unknown time';

/**
 * Returns the modification time of a file, such as `2026-04-01 08:30:00 UTC`, or '' if it does not exist. A file that
 * cannot be examined counts as present, so that a restore does not take its host for empty.
 */
export async function modifiedAt(probe: Probe, path: string): Promise<string> {
  const out = await probe.read(readCommand(['stat', '--format=%Y', '--', path]));
  const seconds = Number.parseInt(out.stdout, 10);
  if (out.code === 0 && Number.isFinite(seconds)) return dateAndTime(seconds * 1000);
  return out.code === 1 && !INCONCLUSIVE.test(out.stderr) ? '' : UNKNOWN_TIME;
}

/** Words the time of a copy. A file's date changes when it is copied, so the time in its name comes first. */
export async function describeTime(probe: Probe, path: string): Promise<string> {
  const takenMs = timeInName(path);
  return takenMs === undefined
    ? `last written at ${await modifiedAt(probe, path)}`
    : `taken at ${dateAndTime(takenMs)}`;
}

/** Returns the path of a member's database. One that was deleted while etcd runs is read through the open file. */
export async function locateDatabase(probe: Probe, dataDir: string): Promise<string> {
  const inPlace = databaseIn(dataDir);
  if ((await modifiedAt(probe, inPlace)) !== '') return inPlace;
  return (await findDeletedDatabase(probe)) ?? inPlace;
}
