// What `quorate snapshots` says of each file.
import type { StampedEvent } from '../../core/event.ts';
import { isMap, type Json } from '../../core/value.ts';
import { isOfHosts, newestFirst, ownerInName } from '../../diagnosis/backups/choose.ts';
import type { ClusterLineage } from '../../diagnosis/backups/lineage.ts';
import type { PlacedSnapshot } from '../../diagnosis/backups/on-hosts.ts';

export interface Check {
  /** `restore`: `test-restore` has started etcd with it. */
  readonly kind: 'checksum' | 'restore';
  readonly atMs: number;
  readonly passed: boolean;
}

/** `--json` prints a list of these. */
export interface ListedSnapshot {
  readonly path: string;
  /** Null if it is of none of the known clusters. */
  readonly cluster: string | null;
  /** True if the cluster has none of its members any more, as after a restore. */
  readonly isOfFormerMembers: boolean;
  readonly revision: number;
  readonly takenMs: number;
  readonly sizeBytes: number;
  /** The hosts that see it. */
  readonly hosts: readonly string[];
  readonly lastCheck: Check | null;
  /** Why it cannot be restored. */
  readonly damage: string | null;
}

/** Each cluster's snapshots together, and among them the newest first: by revision, with those of former members last. */
export function listSnapshots(
  snapshots: readonly PlacedSnapshot[],
  lineages: readonly ClusterLineage[],
  checks: ReadonlyMap<string, Check>,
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

/** The time of a file is by another clock than that of a journal. */
const CLOCKS_MS = 2000;

/** A check says nothing of a file that was written after it. The schedule has no journal, and names a file only after it has verified it. */
function lastCheckOf(snapshot: PlacedSnapshot, cluster: string | null, recorded: Check | undefined): Check | null {
  const { path, takenMs, writtenMs, damage } = snapshot;
  if (recorded && recorded.atMs + CLOCKS_MS >= writtenMs) return recorded;
  const isAsScheduled = ownerInName(path) === cluster && Math.abs(writtenMs - takenMs) < LONGEST_SAVE_MS;
  return isAsScheduled && damage === undefined ? { kind: 'checksum', atMs: writtenMs, passed: true } : null;
}

/** By the module that makes it. */
const CHECK_KINDS: ReadonlyMap<string, Check['kind']> = new Map([
  ['etcd_snapshot', 'checksum'],
  ['etcd_snapshots', 'checksum'],
  ['etcd_test_restore', 'restore'],
]);

/** The last check of each snapshot that these events tell of, by its path. */
export function recordedChecks(events: readonly StampedEvent[]): ReadonlyMap<string, Check> {
  const checks = events.flatMap(event => {
    if (event.type !== 'ended') return [];
    const kind = CHECK_KINDS.get(event.where.module);
    if (kind === undefined) return [];
    const check: Check = { kind, atMs: event.atMs, passed: event.status === 'ok' || event.status === 'changed' };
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
