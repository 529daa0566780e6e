// Builds the entries that `quorate snapshots` lists.
import type { StampedEvent } from '../core/event.ts';
import { isMap, type Json } from '../core/value.ts';
import { isOfHosts, newestFirst, ownerInName } from '../facts/snapshots/choose.ts';
import type { ClusterLineage } from '../facts/snapshots/lineage.ts';
import type { PlacedSnapshot } from '../facts/snapshots/on-hosts.ts';

export interface SnapshotVerification {
  /** `restore` means that `test-restore` has started etcd from the snapshot. */
  readonly kind: 'checksum' | 'restore';
  readonly atMs: number;
  readonly passed: boolean;
}

/** A snapshot in the listing, in the form that `--json` prints. */
export interface ListedSnapshot {
  readonly path: string;
  /** The snapshot's cluster, or null if it belongs to none of the known clusters. */
  readonly cluster: string | null;
  /** True if none of the snapshot's members is still in the cluster, as after a restore. */
  readonly isOfFormerMembers: boolean;
  readonly revision: number;
  readonly takenMs: number;
  readonly sizeBytes: number;
  /** The hosts on which the file is visible. */
  readonly hosts: readonly string[];
  readonly lastCheck: SnapshotVerification | null;
  /** The reason why the snapshot cannot be restored. */
  readonly damage: string | null;
}

/** Lists snapshots grouped by cluster, highest revision first. Snapshots of former members come last. */
export function listSnapshots(
  snapshots: readonly PlacedSnapshot[],
  lineages: readonly ClusterLineage[],
  checks: ReadonlyMap<string, SnapshotVerification>,
): readonly ListedSnapshot[] {
  const listed = snapshots.toSorted(newestFirst).map((snapshot): ListedSnapshot => {
    const { path, revision, takenMs, sizeBytes, hosts, memberIds, damage = null } = snapshot;
    const byMembers = lineages.find(lineage => lineage.memberIds.some(id => memberIds.includes(id)));
    const byHosts = lineages.find(lineage => isOfHosts(snapshot, lineage));
    const isOfFormerMembers = !byMembers && damage === null && (byHosts?.memberIds.length ?? 0) > 0;
    const cluster = (byMembers ?? byHosts)?.cluster ?? null;
    const lastCheck = lastCheckOf(snapshot, cluster, checks.get(path));
    return { path, cluster, isOfFormerMembers, revision, takenMs, sizeBytes, hosts, lastCheck, damage };
  });
  const rank = ({ cluster, isOfFormerMembers }: ListedSnapshot) =>
    cluster === null
      ? 2 * lineages.length
      : 2 * lineages.findIndex(one => one.cluster === cluster) + Number(isOfFormerMembers);
  return listed.toSorted((a, b) => rank(a) - rank(b));
}

/** Saving a snapshot may take this long. A file that was written later is a copy, or was changed. */
const LONGEST_SAVE_MS = 3_600_000;

/** The tolerated clock skew between file times and journal times. */
const CLOCKS_MS = 2000;

/**
 * Returns the last check of a snapshot, unless the file was written after it. Scheduled snapshots have no journal, but
 * count as checked because they get their name only after verification.
 */
function lastCheckOf(
  snapshot: PlacedSnapshot,
  cluster: string | null,
  recorded: SnapshotVerification | undefined,
): SnapshotVerification | null {
  const { path, takenMs, writtenMs, damage } = snapshot;
  if (recorded && recorded.atMs + CLOCKS_MS >= writtenMs) return recorded;
  const isAsScheduled = ownerInName(path) === cluster && Math.abs(writtenMs - takenMs) < LONGEST_SAVE_MS;
  return isAsScheduled && damage === undefined ? { kind: 'checksum', atMs: writtenMs, passed: true } : null;
}

/** The kind of snapshot check that each module performs. */
const CHECK_KINDS: ReadonlyMap<string, SnapshotVerification['kind']> = new Map([
  ['etcd_snapshot', 'checksum'],
  ['etcd_snapshots', 'checksum'],
  ['etcd_test_restore', 'restore'],
]);

/** Returns the last check of each snapshot in these events, keyed by path. */
export function recordedChecks(events: readonly StampedEvent[]): ReadonlyMap<string, SnapshotVerification> {
  const checks = events.flatMap(event => {
    if (event.type !== 'ended') return [];
    const kind = CHECK_KINDS.get(event.where.module);
    if (kind === undefined) return [];
    const check: SnapshotVerification = {
      kind,
      atMs: event.atMs,
      passed: event.status === 'ok' || event.status === 'changed',
    };
    return pathsIn(event.result).map(path => [path, check] as const);
  });
  return new Map(checks.toSorted(([, a], [, b]) => a.atMs - b.atMs));
}

function pathsIn(result: Json | undefined): readonly string[] {
  if (result === undefined || !isMap(result)) return [];
  const { path, snapshots } = result;
  if (Array.isArray(snapshots)) return snapshots.flatMap(pathsIn);
  return typeof path === 'string' ? [path] : [];
}
