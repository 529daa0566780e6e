// Finds the snapshots that have the data of a given node. Two histories may have the same IDs, so only the contents show that.
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { snapshotHolder, snapshotHosts } from '../../../etcd/client/snapshot/copy.ts';
import { compareDatabases, databaseIn, readDatabaseOn } from '../../../etcd/client/stored-database.ts';
import { isCovered } from '../../../etcd/model/database/compare.ts';
import { EMPTY_REVISION } from '../../../etcd/model/survey/clusters.ts';
import { ownerInName, type Snapshot } from '../../../facts/snapshots/choose.ts';
import { refoundingIn } from '../../checks/started-empty.ts';
import { evidenceOf } from '../../diagnose.ts';
import type { NodeState, Situation } from '../../situation.ts';

/** Each comparison reads some pages of a snapshot, so only those with the nearest revisions are tried. */
const MAX_COMPARED = 6;

interface Source {
  readonly node: string;
  /** The hosts that have the same history. */
  readonly hosts: readonly string[];
  readonly sinceMs: number | undefined;
}

/**
 * Finds a snapshot of each member that still has its old data after the cluster was founded again, and of the newest
 * host of each history. Data that still change are never saved whole, so a snapshot from after the event will do for them.
 */
export async function readSurvivorSnapshots(
  probe: Probe,
  situation: Situation,
  surveyed: readonly NodeState[],
): Promise<ReadonlyMap<string, Snapshot>> {
  const refounding = refoundingIn(evidenceOf(situation, { cluster: probe.cluster }, probe.clock.now()));
  const splitSeenMs = situation.firstSeen?.find(({ kind }) => kind === 'histories-differ')?.atMs;
  const sources: readonly Source[] = [
    ...(refounding?.survivors ?? []).map(node => ({ node, hosts: [node], sinceMs: refounding?.foundedMs })),
    ...(situation.histories ?? []).map(({ newestHost, cluster }) => ({
      node: newestHost,
      hosts: cluster.hosts,
      sinceMs: splitSeenMs,
    })),
  ];
  const found = new Map<string, Snapshot>();
  for (const source of sources) {
    const directory = surveyed.find(({ name }) => name === source.node)?.report?.data.directory;
    const snapshot =
      directory && (await orNothing(() => findCopy(otherHost(probe, source.node), directory, source, situation)));
    if (snapshot) found.set(source.node, snapshot);
  }
  return found;
}

/** Returns a snapshot that has exactly the data on a host, or else one that was taken of them lately. */
async function findCopy(
  host: Probe,
  directory: string,
  { hosts, sinceMs = Number.POSITIVE_INFINITY }: Source,
  { backups }: Situation,
): Promise<Snapshot | undefined> {
  const snapshots = [...(backups?.all ?? []), ...(backups?.allReplaced ?? [])];
  const isRecent = ({ takenMs, revision, path }: Snapshot): boolean =>
    takenMs >= sinceMs && revision > EMPTY_REVISION && hosts.includes(ownerInName(path) ?? '');
  const data = await readDatabaseOn(host, databaseIn(directory));
  if ('why' in data) return snapshots.find(isRecent);
  const distance = ({ revision }: Snapshot): number => Math.abs(revision - data.value.revision);
  const holders = snapshotHosts(host).filter(name => !host.clusterCache.unresponsive.has(name));
  for (const snapshot of snapshots.toSorted((a, b) => distance(a) - distance(b)).slice(0, MAX_COMPARED)) {
    const copy = await readDatabaseOn(await snapshotHolder(host, snapshot.path, holders), snapshot.path);
    // A snapshot with more than these data is of the other history, which has gone on from them.
    if (!isCovered(await compareDatabases(copy, data))) continue;
    if (isRecent(snapshot) || isCovered(await compareDatabases(data, copy))) return snapshot;
  }
  return undefined;
}
