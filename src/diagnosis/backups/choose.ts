// Which snapshot is the newest that can be restored. "Newest" goes by revision: copying a file back makes it look young.
import type { DatabaseSummary } from '../../etcd/model/database/database.ts';

export interface Snapshot extends DatabaseSummary {
  readonly path: string;
  readonly sizeBytes: number;
  /** The peer URLs of the members that the snapshot lists. It is empty if the file cannot be read. */
  readonly peerUrls: readonly string[];
  /** By the time in its name, which copying does not change, or else by the date of the file. */
  readonly takenMs: number;
  readonly writtenMs: number;
  /** A digest of its last change, by which the data that it was taken from can be recognized. */
  readonly lastChange?: string | undefined;
  /** Why it is no snapshot, if that shows without reading all of it. Its revision is then 0. */
  readonly damage?: string;
}

/** The disks on which snapshots are looked for. */
export interface SnapshotDisks {
  list(folders: readonly string[]): Promise<readonly Snapshot[]>;
  /** Reads all of it. Undefined if its content matches its checksum. */
  whyChecksumFails(snapshot: Snapshot): Promise<string | undefined>;
}

/** Where snapshots are kept. */
export interface SnapshotStore {
  readonly folders: readonly string[];
  /** The mount point below which they should lie on every node. */
  readonly sharedStorage?: string | undefined;
  list(): Promise<readonly Snapshot[]>;
  /** Why its content does not match its checksum; undefined if it does. */
  verify(snapshot: Snapshot): Promise<string | undefined>;
}

export interface Backups extends Pick<SnapshotStore, 'folders' | 'sharedStorage'> {
  /** The snapshots of this cluster or of its hosts, the newest first. Their checksums are not verified. */
  readonly all: readonly Snapshot[];
  /** The newest of this cluster that is proven to be whole. */
  readonly newest?: Snapshot | undefined;
  /** If there is none: the same among those of its hosts but with other members, such as from before a restore. */
  readonly former?: Snapshot | undefined;
  /** One that would be newer than `newest`. */
  readonly unusable?: { readonly path: string; readonly why: string } | undefined;
}

/** How the snapshots of a cluster are told from those of others in the same folder. */
export interface Lineage {
  readonly memberIds: readonly string[];
  /** The names and addresses of its hosts, as they may stand in peer URLs. */
  readonly addresses: readonly string[];
  /** Of the cluster, its members and their nodes. Only a file that cannot be read is known by its name. */
  readonly names: readonly string[];
  /** When it was restored, or accepted as it is: what was taken before is of another cluster, whatever its IDs. */
  readonly sinceMs?: number;
}

/** The cluster, member or node after which a snapshot is named; empty if it has another name than quorate gives. */
export const ownerInName = (path: string): string => /\/etcd-([^/]+)-\d{14}[-\d]{0,4}$/.exec(path)?.[1] ?? '';

export const hostsInUrls = (urls: readonly string[]): readonly string[] =>
  urls.flatMap(url => URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? []);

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
  const listed = (await store.list()).filter(one => isOwn(one) || isOfHosts(one, lineage)).toSorted(newestFirst);
  const all = listed.filter(({ damage }) => damage === undefined);
  const { whole: newest, broken } = await firstWhole(all.filter(isOwn), store);
  const damaged = listed.find(({ damage, takenMs }) => damage !== undefined && takenMs >= (newest?.takenMs ?? 0));
  const others = newest ? [] : all.filter(one => !isOwn(one));
  return {
    folders: store.folders,
    sharedStorage: store.sharedStorage,
    all,
    newest,
    former: (await firstWhole(others, store)).whole,
    unusable: broken ?? (damaged && { path: damaged.path, why: damaged.damage ?? '' }),
  };
}

async function firstWhole(
  snapshots: readonly Snapshot[],
  store: SnapshotStore,
): Promise<{ whole?: Snapshot; broken: Backups['unusable'] }> {
  let broken: Backups['unusable'];
  for (const snapshot of snapshots) {
    const why = await store.verify(snapshot);
    if (why === undefined) return { whole: snapshot, broken };
    broken ??= { path: snapshot.path, why };
  }
  return { broken };
}
