// What is known of the cluster's past: from the last look, from the journals of runs, and from snapshots.
import type { MembershipView } from '../../core/guard.ts';
import type { LockHolder } from '../../core/lock.ts';
import { sameUrl } from '../../etcd/model/cluster.ts';
import { type Backups, chooseBackups, hostsInUrls, type SnapshotDisks, type SnapshotStore } from '../backups/choose.ts';
import type { NodeState, PlacedCluster, Sighting, StoppedForBackup, UnfinishedRun } from '../situation.ts';
import type { ScheduleFound } from '../snapshot-schedule.ts';
import type { Memory } from './memory.ts';

/** The members as a run saw them last, of whatever cluster. */
export interface RecordedView {
  readonly run: string;
  readonly atMs: number;
  readonly view: MembershipView;
}

/** What the machine that quorate runs on has recorded. */
export interface Records {
  readonly memory: Memory;
  readonly views: readonly RecordedView[];
  /** The clusters that restores have made, and when. */
  readonly restores: readonly { readonly clusterId: string; readonly atMs: number }[];
  /** The run that holds the lock of the state directory. */
  readonly runningRun?: LockHolder | undefined;
  readonly stoppedForBackup: readonly StoppedForBackup[];
  /** With further folders; on `disks` instead of this machine's. Undefined if this machine knows no folder with snapshots. */
  snapshots(more: readonly string[], disks?: SnapshotDisks): SnapshotStore | undefined;
  isDead(holder: LockHolder): Promise<boolean>;
  unfinishedRun(now: MembershipView | undefined): Promise<UnfinishedRun | undefined>;
}

interface Present {
  readonly name: string;
  readonly cluster: PlacedCluster | undefined;
  readonly nodes: readonly NodeState[];
  readonly schedule: ScheduleFound;
  /** Without shared storage, snapshots lie on the hosts that took them. */
  readonly disks?: SnapshotDisks | undefined;
  /** When the look began: what was recorded later may rightly be ahead of it. */
  readonly askedMs: number;
}

export interface History {
  readonly sightings: readonly Sighting[];
  readonly settledMs: number;
  readonly loss: Memory['loss'];
  readonly backups: Backups | undefined;
}

export async function readHistory(
  records: Records,
  { name, cluster, nodes, schedule, disks, askedMs }: Present,
): Promise<History> {
  const { memory, views, restores } = records;
  const snapshots = records.snapshots(typeof schedule === 'object' ? [schedule.directory] : [], disks);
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
      ...[...nodes, ...memory.hosts].flatMap(host => [host.name, host.address]),
      ...hostsInUrls([...urls, ...configuredUrls]),
    ],
    names: [name, ...members.map(member => member.name), ...nodes.map(node => node.name)],
    sinceMs,
  };
  const backups = snapshots && (await chooseBackups(snapshots, lineage));
  const ofRuns = views.filter(({ view }) =>
    view.members.some(({ peerUrl }) => urls.some(url => sameUrl(url, peerUrl))),
  );
  const newest = backups?.newest && backups.newest.writtenMs < askedMs ? [backups.newest] : [];
  const sightings: readonly Sighting[] = [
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
