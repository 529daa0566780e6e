// Finds the snapshots of a cluster among those on its disks, and the newest that can be restored.

import { dirname, join } from 'node:path/posix';
import { hostsInUrls } from '../../core/survey/placement.ts';
import { ambiguousChoice, chooseCopy } from '../../etcd/model/copies/choose.ts';
import { REVISION_BUMP } from '../../etcd/model/copies/relation.ts';
import { REPLACED } from '../../etcd/model/copies/replaced.ts';
import { timeInName } from '../../etcd/model/copies/time.ts';
import type { DatabaseSummary } from '../../etcd/model/database/database.ts';
import { isTimeout } from '../../host/timeouts.ts';

export interface Snapshot extends DatabaseSummary {
  readonly path: string;
  readonly sizeBytes: number;
  /** The peer URLs of the members that the snapshot lists. It is empty if the file cannot be read. */
  readonly peerUrls: readonly string[];
  /** When the snapshot was taken: the time in its name, which survives copying, or else the date of the file. */
  readonly takenMs: number;
  readonly writtenMs: number;
  /** The reason why the file is not a valid snapshot, if a partial read reveals one. The revision is then 0. */
  readonly damage?: string;
}

/** Lists and verifies the snapshots on a set of disks. */
export interface SnapshotDisks {
  /** A file need not be read again if `known` describes one with its path, size and date. */
  list(folders: readonly string[], known?: readonly Snapshot[]): Promise<readonly Snapshot[]>;
  /** Reads the whole snapshot, and returns why its checksum fails, or undefined if it matches. */
  whyChecksumFails(snapshot: Snapshot): Promise<string | undefined>;
}

/** Gives access to the folders in which a cluster's snapshots are kept. */
export interface SnapshotStore {
  readonly folders: readonly string[];
  /** The mount point of the shared storage that should hold the snapshots on every node. */
  readonly sharedStorage?: string | undefined;
  list(): Promise<readonly Snapshot[]>;
  /** Returns why the snapshot's checksum fails, or undefined if it matches. */
  verify(snapshot: Snapshot): Promise<string | undefined>;
  /** True if `verify` would have to read a large file. */
  isSlowToVerify?(snapshot: Snapshot): Promise<boolean>;
}

export interface Backups extends Pick<SnapshotStore, 'folders' | 'sharedStorage'> {
  /** The snapshots of this cluster or of its hosts, the newest first. Their checksums are not verified. */
  readonly all: readonly Snapshot[];
  /** The newest snapshot of this cluster that is verified to be intact, unless `isUnverified` is set. */
  readonly newest?: Snapshot | undefined;
  /** Set if the checksum of `newest` or `former` was not read, because help in an outage would have had to wait. */
  readonly isUnverified?: true | undefined;
  /**
   * The newest intact snapshot from the same hosts but with other members, such as one from before a restore. It is set
   * only if `newest` is absent.
   */
  readonly former?: Snapshot | undefined;
  /** The data that a restore has saved before it replaced them, if no snapshot was taken since and they are ahead. */
  readonly replaced?: Snapshot | undefined;
  /** All snapshots in the folder for replaced data. */
  readonly allReplaced?: readonly Snapshot[] | undefined;
  /** A damaged snapshot that is newer than `newest`. */
  readonly unusable?: { readonly path: string; readonly why: string } | undefined;
  /** Explains why only the user can tell whether `newest`, or else `former`, has the data that they want. */
  readonly doubt?: string | undefined;
  /** Explains why later snapshots were not chosen, if there are any. */
  readonly passedOver?: string | undefined;
}

/** The data that distinguishes a cluster's snapshots from others in the same folder. */
export interface Lineage {
  readonly memberIds: readonly string[];
  /** The names and addresses of the cluster's hosts, as they may appear in peer URLs. */
  readonly addresses: readonly string[];
  /**
   * The names of the cluster, its members and their nodes. They are matched against a file's name only if the file
   * cannot be read.
   */
  readonly names: readonly string[];
  /**
   * When the cluster was restored or accepted as it is. Earlier snapshots belong to another cluster, whatever their
   * IDs.
   */
  readonly sinceMs?: number;
}

/**
 * Extracts the name of the cluster, member or node from a snapshot's file name. Returns an empty string if the file
 * name is not in quorate's format.
 */
export const ownerInName = (path: string): string => /\/etcd-([^/]+)-\d{14}[-\d]{0,4}$/.exec(path)?.[1] ?? '';

/** True if the snapshot was taken on the hosts of this cluster, perhaps before a restore. */
export function isOfHosts({ path, peerUrls }: Snapshot, { addresses, names }: Lineage): boolean {
  if (peerUrls.length === 0) return names.includes(ownerInName(path));
  return hostsInUrls(peerUrls).some(host => addresses.includes(host));
}

export const newestFirst = (a: Snapshot, b: Snapshot): number => b.revision - a.revision || b.takenMs - a.takenMs;

export async function chooseBackups(store: SnapshotStore, lineage: Lineage): Promise<Backups> {
  const { memberIds, sinceMs = 0 } = lineage;
  const isOwn = (snapshot: Snapshot): boolean =>
    snapshot.takenMs >= sinceMs - 1000 && snapshot.memberIds.some(id => memberIds.includes(id));
  const found = (await store.list()).filter(one => isOwn(one) || isOfHosts(one, lineage)).toSorted(newestFirst);
  const isReplaced = ({ path }: Snapshot): boolean => store.folders.some(one => dirname(path) === join(one, REPLACED));
  const listed = found.filter(one => !isReplaced(one));
  const all = listed.filter(({ damage }) => damage === undefined);
  const [own, others] = [rank(all.filter(isOwn)), rank(all.filter(one => !isOwn(one)))];
  const { whole: newest, broken } = await firstWhole(own.snapshots, store);
  const damaged = listed.find(({ damage, takenMs }) => damage !== undefined && takenMs >= (newest?.takenMs ?? 0));
  const former = newest ? undefined : (await firstWhole(others.snapshots, store)).whole;
  const { doubt, passedOver } = newest ? own : others;
  const { revision = 0, takenMs = 0 } = newest ?? former ?? {};
  return {
    folders: store.folders,
    sharedStorage: store.sharedStorage,
    all,
    newest,
    former,
    replaced: found.find(one => isReplaced(one) && one.revision > revision && one.takenMs >= takenMs),
    allReplaced: found.filter(isReplaced),
    unusable: broken ?? (damaged && { path: damaged.path, why: damaged.damage ?? '' }),
    doubt: doubt ?? (sinceMs === 0 ? doubtAfterNewMembers(newest, others.snapshots[0]) : undefined),
    passedOver,
  };
}

/** Sorts snapshots by the rule that chooses among copies. They arrive, and in doubt they stay, in the order of their revisions. */
function rank(
  snapshots: readonly Snapshot[],
): Pick<Backups, 'doubt' | 'passedOver'> & { snapshots: readonly Snapshot[] } {
  // Copying a file changes its date, so a snapshot without a time in its name counts only by its revision.
  const dated = snapshots.filter(({ path }) => timeInName(path) !== undefined);
  const clusterIds = clusterIdsOf(dated);
  const choice = chooseCopy(
    dated.map(one => ({ ...one, clusterId: clusterIds.get(one) ?? '', identity: '', host: '' })),
  );
  if ('doubt' in choice) return { snapshots, doubt: choice.doubt };
  const chosen = new Set(choice.ranked.map(({ path }) => path));
  const isOutranked = (one: Snapshot): number => Number(clusterIds.has(one) && !chosen.has(one.path));
  return { snapshots: snapshots.toSorted((a, b) => isOutranked(a) - isOutranked(b)), passedOver: choice.passedOver };
}

/** A database does not store the ID of its cluster, so snapshots that are linked by common members get the same label. */
function clusterIdsOf(snapshots: readonly Snapshot[]): ReadonlyMap<Snapshot, string> {
  const ofMembers = new Map<string, string>();
  const labelled = snapshots.map(snapshot => {
    const label = snapshot.memberIds.map(id => ofMembers.get(id)).find(Boolean) ?? snapshot.path;
    for (const id of snapshot.memberIds) ofMembers.set(id, label);
    return [snapshot, label] as const;
  });
  return new Map(labelled);
}

/** New members with a lower revision have either been restored or started empty. Only a raised revision proves a restore. */
function doubtAfterNewMembers(newest: Snapshot | undefined, former: Snapshot | undefined): string | undefined {
  if (!newest || !former || newest.revision >= Math.min(former.revision, REVISION_BUMP)) return undefined;
  return ambiguousChoice(former, newest).doubt;
}

/** A check that has timed out is no reason to prefer an older snapshot. A restore makes its own check. */
export const whyDamaged = (store: SnapshotStore, snapshot: Snapshot): Promise<string | undefined> =>
  store.verify(snapshot).catch(error => (isTimeout(error) ? undefined : Promise.reject(error)));

async function firstWhole(
  snapshots: readonly Snapshot[],
  store: SnapshotStore,
): Promise<{ whole?: Snapshot; broken: Backups['unusable'] }> {
  let broken: Backups['unusable'];
  for (const snapshot of snapshots) {
    const why = await whyDamaged(store, snapshot);
    if (why === undefined) return { whole: snapshot, broken };
    broken ??= { path: snapshot.path, why };
  }
  return { broken };
}
