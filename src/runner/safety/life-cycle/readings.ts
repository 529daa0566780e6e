// Enters a reading of the members into the record of a cluster.
import type { WatchedVoter } from '../../../core/event.ts';
import type { ClusterAccess, MembershipView } from '../../../core/guard.ts';
import { type ClusterRecord, hasQuorum, type Site } from './cluster-record.ts';
import { differencesIn, explains, memberDifferencesIn, showsRestoredCluster } from './differences.ts';
import { type ListedMember, type MemberRow, newRow, nextRow } from './member.ts';

export interface ClusterReading {
  readonly access: ClusterAccess;
  /** Undefined if the cluster could not be read. */
  readonly view?: MembershipView | undefined;
  /** True if a command of the run has caused whatever differs. */
  readonly isOwnDoing?: boolean | undefined;
  readonly watched: readonly WatchedVoter[];
}

export function firstRecord(reading: ClusterReading, site: Site): ClusterRecord {
  const { access, view } = reading;
  return startOver({
    access,
    routes: [],
    first: view,
    latest: view,
    expected: view,
    baseline: view,
    memberChanges: [],
    isRestoring: false,
    examinedThrough: undefined,
    passed: [],
    members: rowsAfter([], reading, site),
  });
}

/** A view becomes the expected one only if the run explains it, so that changes by others stay visible. */
export function withReading(before: ClusterRecord, reading: ClusterReading, site: Site): ClusterRecord {
  const cluster = { ...before, latest: reading.view, members: rowsAfter(before.members, reading, site) };
  if (reading.isOwnDoing || differencesIn(cluster, site).length === 0) return acceptLatest(cluster);
  return memberDifferencesIn(cluster, site).length === 0 && !cluster.isRestoring ? acceptMembers(cluster) : cluster;
}

/** Makes the member list of the latest view the expected one. */
export function acceptMembers(cluster: ClusterRecord): ClusterRecord {
  return cluster.latest ? { ...cluster, baseline: cluster.latest, memberChanges: [] } : cluster;
}

/** Makes the latest view the one that the run began with, and drops all measurements. */
export function startOver(before: ClusterRecord): ClusterRecord {
  const cluster = acceptLatest(before);
  const view = cluster.latest;
  const members = cluster.members.map(row => nextRow(row, { kind: 'begin', hasQuorum: hasQuorum(view) }));
  return { ...cluster, first: view, expected: view, baseline: view, examinedThrough: undefined, passed: [], members };
}

function rowsAfter(before: readonly MemberRow[], { view, watched }: ClusterReading, site: Site): readonly MemberRow[] {
  return withRowForEach(view?.members ?? [], before, site).map(row => {
    const found = view ? (view.members.find(({ id }) => id === row.id) ?? 'unlisted') : 'unreadable';
    return nextRow(row, { kind: 'read', found, isWatched: watched.some(({ id }) => id === row.id) });
  });
}

/** A new member continues the row of its host, as after a restore or a replacement, unless another member still has it. */
function withRowForEach(listed: readonly ListedMember[], before: readonly MemberRow[], site: Site): MemberRow[] {
  const rows = [...before];
  const isVacant = (row: MemberRow): boolean => !listed.some(({ id }) => id === row.id);
  for (const member of listed) {
    const [id, host] = [member.id, site.hostOf(member)];
    const existing = rows.find(row => row.id === id) ?? rows.find(row => row.host === host && isVacant(row));
    if (!existing) rows.push({ ...newRow(host), id });
    else if (existing.state !== 'removed') rows[rows.indexOf(existing)] = { ...existing, id, host };
    else
      rows[rows.indexOf(existing)] = {
        ...newRow(host),
        id,
        mayStart: existing.mayStart,
        isStarting: existing.isStarting,
      };
  }
  return rows;
}

/**
 * Makes the latest view the expected one. Once a stop or a start has been observed, it can no longer explain later
 * differences.
 */
function acceptLatest(cluster: ClusterRecord): ClusterRecord {
  const isRestored = showsRestoredCluster(cluster);
  const expected = cluster.latest ?? withoutStopped(cluster);
  const members = cluster.members.map(before => {
    const row = isRestored ? { ...before, mayStop: false } : before;
    const health = expected?.members.find(({ id }) => id === row.id)?.health;
    if (health === undefined || (row.mayStop && row.mayStart)) return row;
    return health === 'healthy' ? { ...row, mayStart: false } : { ...row, mayStop: false };
  });
  return { ...acceptMembers(cluster), expected, members, isRestoring: cluster.isRestoring && !isRestored };
}

/** The expected view after the run's own stops have made the cluster unreadable. */
function withoutStopped(cluster: ClusterRecord): MembershipView | undefined {
  const { expected } = cluster;
  const after = (member: ListedMember): ListedMember =>
    explains(cluster, 'mayStop', member) ? { ...member, health: 'unhealthy' } : member;
  return expected && { ...expected, members: expected.members.map(after) };
}
