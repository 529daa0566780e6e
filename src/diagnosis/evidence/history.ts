// Gathers the cluster's history from the previous status check, the journals of runs, and snapshots.

import type { MembershipView } from '../../core/guard.ts';
import type { LockHolder } from '../../core/lock.ts';
import { hostsInUrls } from '../../core/survey/placement.ts';
import type { UnfinishedRun } from '../../core/survey/unfinished-run.ts';
import { revisionOf, sameUrl } from '../../etcd/model/cluster.ts';
import type { Backups, SnapshotDisks, SnapshotStore } from '../../facts/snapshots/choose.ts';
import type { ScheduleFound } from '../../facts/snapshots/schedule.ts';
import type { SnapshotChecks } from '../../facts/snapshots/snapshot-checks.ts';
import type { EarlierObservation, NodeState, PlacedCluster, Situation, StoppedForBackup } from '../situation.ts';
import type { Memory } from './memory.ts';

/** The last member list that a run saw. It may belong to any cluster. */
export interface RecordedView {
  readonly run: string;
  readonly atMs: number;
  readonly view: MembershipView;
}

/** The records kept on the machine that runs quorate. */
export interface Records extends Pick<Situation, 'failedRun' | 'exposedKeys' | 'fullPlaces' | 'withoutRoot'> {
  readonly memory: Memory;
  /** The storage of this machine. `use` leaves out the folders that do not answer, and `hanging` has their mounts. */
  readonly storage?: {
    readonly hanging: readonly string[];
    use(folders: readonly string[]): Promise<readonly string[]>;
  };
  readonly views: readonly RecordedView[];
  /** The IDs of the clusters that were created by restores, each with the time of the restore. */
  readonly restores: readonly { readonly clusterId: string; readonly atMs: number }[];
  /** The run that holds the lock of the state directory. */
  readonly runningRun?: LockHolder | undefined;
  readonly stoppedForBackup: readonly StoppedForBackup[];
  /**
   * Returns the snapshot store, including the folders in `more`. It reads from `disks` if given, and otherwise from
   * this machine. Returns undefined if no snapshot folder is known.
   */
  snapshots(more: readonly string[], disks?: SnapshotDisks): SnapshotStore | undefined;
  isDead(holder: LockHolder): Promise<boolean>;
  unfinishedRun(now: MembershipView | undefined): Promise<UnfinishedRun | undefined>;
}

interface Present {
  readonly name: string;
  readonly cluster: PlacedCluster | undefined;
  readonly nodes: readonly NodeState[];
  /** The hosts of all histories of the data. Those without the role are not among `nodes`. */
  readonly historyHosts?: readonly NodeState[];
  readonly schedule: ScheduleFound;
  /** Access to the hosts' own disks. Without shared storage, snapshots stay on the hosts that took them. */
  readonly disks?: SnapshotDisks | undefined;
  /** The time at which this status check began. Records written later may legitimately be ahead of what it saw. */
  readonly askedMs: number;
}

export interface History {
  readonly sightings: readonly EarlierObservation[];
  readonly settledMs: number;
  readonly loss: Memory['loss'];
  readonly backups: Backups | undefined;
}

export async function readHistory(
  records: Records,
  { name, cluster, nodes, historyHosts = [], schedule, disks, askedMs }: Present,
  checks: SnapshotChecks,
): Promise<History> {
  const { memory, views, restores, storage } = records;
  const scheduled = typeof schedule === 'object' ? [schedule.directory] : [];
  const snapshots = records.snapshots(disks || !storage ? scheduled : await storage.use(scheduled), disks);
  const members = cluster?.members ?? [];
  const owners = nodes.flatMap(({ report }) => report?.data.owner ?? []);
  const clusterIds = cluster ? [cluster.id] : owners.map(({ clusterId }) => clusterId);
  const own = [...restores, ...(memory.restore ? [memory.restore] : [])].filter(({ clusterId }) =>
    clusterIds.includes(clusterId),
  );
  const sinceMs = Math.max(memory.acceptedMs, ...own.map(({ atMs }) => atMs));
  const remembered = memory.seen.clusterId !== '' && memory.seen.atMs >= sinceMs;
  const memberIds = [...members.map(({ id }) => id), ...(cluster ? [] : owners.map(({ memberId }) => memberId))];
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  const configuredUrls = nodes.flatMap(
    ({ report }) => report?.settings.get('initial-advertise-peer-urls')?.split(',') ?? [],
  );
  const lineage = {
    memberIds: [...memberIds, ...(remembered ? memory.memberIds : [])],
    addresses: [
      ...[...nodes, ...historyHosts, ...memory.hosts].flatMap(host => [host.name, host.address]),
      ...hostsInUrls([...urls, ...configuredUrls]),
    ],
    names: [name, ...members.map(member => member.name), ...nodes.map(node => node.name)],
    sinceMs,
  };
  const backups = snapshots && (await checks.choose(snapshots, lineage, !cluster?.linearizable));
  const ofRuns = views
    .filter(({ view }) => view.members.some(({ peerUrl }) => urls.some(url => sameUrl(url, peerUrl))))
    .filter(recorded => !isGivenUp(recorded, memory, cluster));
  const newest = backups?.newest && backups.newest.writtenMs < askedMs ? [backups.newest] : [];
  const sightings: readonly EarlierObservation[] = [
    ...(remembered ? [{ source: 'quorate status', ...memory.seen }] : []),
    ...ofRuns.map(({ run, atMs, view }) => ({
      source: `the run ${run}`,
      atMs,
      clusterId: view.clusterId,
      revision: view.revision ?? 0,
    })),
    ...newest.map(({ path, takenMs, revision }) => ({ source: `the snapshot ${path}`, atMs: takenMs, revision })),
  ];
  return {
    sightings: sightings.filter(({ atMs }) => atMs >= sinceMs && atMs <= askedMs),
    settledMs: Math.max(sinceMs, memory.verifiedMs ?? 0),
    loss: (memory.loss?.atMs ?? 0) >= sinceMs ? memory.loss : undefined,
    backups,
  };
}

/** True if a run has seen a cluster that had started empty, and that was given up for the present one with more data. */
function isGivenUp(
  { atMs, view }: RecordedView,
  { seen, emptyStart }: Memory,
  present: PlacedCluster | undefined,
): boolean {
  const { clusterId, revision } = view;
  if (!present || clusterId === present.id || revision === undefined) return false;
  if (seen.clusterId === present.id && atMs < seen.atMs && revision <= seen.revision) return true;
  // The first check after the return has not recorded the present cluster yet.
  if (emptyStart?.clusterId !== clusterId || atMs < emptyStart.foundedMs) return false;
  return revision < emptyStart.olderRevision && emptyStart.olderRevision <= revisionOf(present);
}
