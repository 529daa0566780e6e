// Finds the snapshots that have the data of a given node. Two histories may have the same IDs, so only the contents show that.
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { snapshotHolder, snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { compareDatabases, databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import { isCovered } from '../../etcd/model/database/compare.ts';
import { EMPTY_REVISION } from '../../etcd/model/survey/clusters.ts';
import { ownerInName, type Snapshot } from '../../facts/snapshots/choose.ts';
import { refoundingIn } from '../checks/started-empty.ts';
import { evidenceOf } from '../diagnose.ts';
import type { Situation } from '../situation.ts';

/** Each comparison reads some pages of a snapshot, so only those with the nearest revisions are tried. */
const MAX_COMPARED = 6;

/**
 * Finds a snapshot of each member that still has its old data after the cluster was founded again, and of the newest
 * host of each history. Data that still change are never saved whole, so a snapshot from after the event will do for them.
 */
export async function readSurvivorSnapshots(
  probe: Probe,
  situation: Situation,
): Promise<ReadonlyMap<string, Snapshot>> {
  const refounding = refoundingIn(evidenceOf(situation, { cluster: probe.cluster }, probe.clock.now()));
  const splitSeenMs = situation.firstSeen?.find(({ kind }) => kind === 'histories-differ')?.atMs;
  const wanted = new Map([
    ...(refounding?.survivors ?? []).map(node => [node, refounding?.foundedMs] as const),
    ...(situation.histories ?? []).map(({ newestHost }) => [newestHost, splitSeenMs] as const),
  ]);
  const found = new Map<string, Snapshot>();
  for (const [node, sinceMs] of wanted) {
    const snapshot = await orNothing(() => findCopy(otherHost(probe, node), situation, sinceMs));
    if (snapshot) found.set(node, snapshot);
  }
  return found;
}

/** Returns a snapshot that has all the data on a host, or else one that was taken of them since `sinceMs`. */
async function findCopy(
  host: Probe,
  { nodes, strangers = [], backups }: Situation,
  sinceMs = Number.POSITIVE_INFINITY,
): Promise<Snapshot | undefined> {
  const { report } = [...nodes, ...strangers.flatMap(one => one.nodes)].find(({ name }) => name === host.name) ?? {};
  if (!report) return undefined;
  const snapshots = [...(backups?.all ?? []), ...(backups?.allReplaced ?? [])];
  const isRecent = ({ takenMs, revision }: Snapshot): boolean => takenMs >= sinceMs && revision > EMPTY_REVISION;
  const data = await readDatabaseOn(host, databaseIn(report.data.directory));
  if ('why' in data) return snapshots.find(one => isRecent(one) && ownerInName(one.path) === host.name);
  const distance = ({ revision }: Snapshot): number => Math.abs(revision - data.value.revision);
  const holders = snapshotHosts(host).filter(name => !host.clusterCache.unresponsive.has(name));
  for (const snapshot of snapshots.toSorted((a, b) => distance(a) - distance(b)).slice(0, MAX_COMPARED)) {
    const copy = await readDatabaseOn(await snapshotHolder(host, snapshot.path, holders), snapshot.path);
    if (isCovered(await compareDatabases(data, copy))) return snapshot;
    if (isRecent(snapshot) && isCovered(await compareDatabases(copy, data))) return snapshot;
  }
  return undefined;
}
