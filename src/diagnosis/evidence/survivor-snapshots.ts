// If a majority restarts without data, it forms a new cluster with the old IDs. Snapshots of the old and the new
// cluster can then be distinguished only by their contents.
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { Snapshot } from '../../facts/snapshots/choose.ts';
import { digestOfChange } from '../../facts/snapshots/describe.ts';
import { isExamined } from '../checks/check.ts';
import { refoundingIn } from '../checks/started-empty.ts';
import { evidenceOf } from '../diagnose.ts';
import type { Situation } from '../situation.ts';

/**
 * For each member that still has its old data after the cluster was founded again, finds the newest snapshot of those
 * data.
 */
export async function readSurvivorSnapshots(
  probe: Probe,
  situation: Situation,
): Promise<ReadonlyMap<string, Snapshot>> {
  const found = new Map<string, Snapshot>();
  const refounding = refoundingIn(evidenceOf(situation, { cluster: probe.cluster }, probe.clock.now()));
  if (!refounding) return found;
  for (const { name, report } of situation.nodes.filter(isExamined)) {
    if (!refounding.survivors.includes(name)) continue;
    const path = databaseIn(report.data.directory);
    const snapshot = await orNothing(() =>
      findCopyOf(otherHost(probe, name), path, situation.backups?.all ?? [], refounding.foundedMs),
    );
    if (snapshot) found.set(name, snapshot);
  }
  return found;
}

/**
 * Finds a snapshot of a surviving member's data. If that member is still running, it may have applied writes from the
 * new cluster, which the snapshot need not contain.
 */
async function findCopyOf(
  host: Probe,
  path: string,
  snapshots: readonly Snapshot[],
  foundedMs: number = Number.POSITIVE_INFINITY,
): Promise<Snapshot | undefined> {
  const data = await readDatabaseOn(host, path);
  if ('why' in data) return undefined;
  for (const snapshot of snapshots) {
    const { revision, takenMs, lastChange } = snapshot;
    const isRecent = revision === data.value.revision || takenMs > foundedMs;
    if (!isRecent || lastChange === undefined) continue;
    const own = await digestOfChange(data.value, revision).catch(error => {
      if (error instanceof RangeError) return undefined;
      throw error;
    });
    if (own === lastChange) return snapshot;
  }
  return undefined;
}
