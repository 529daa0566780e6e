// The marker next to the copy of a member's data records the member and its last log entry. A stale copy lacks writes
// that the member has acknowledged since. If the leader has changed, etcd does not notice: the members differ although
// their terms and indexes are equal, and the check when etcd starts passes. So a copy is restored only if it is proven
// not to be stale.

import { seeStatus } from '../core/commands/choice.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { parseJson } from '../core/value.ts';
import { readProgress } from '../etcd/client/progress.ts';
import type { ClusterView } from '../etcd/client/survey/observe.ts';
import { displayName, type ObservedMember, votersOf } from '../etcd/model/cluster.ts';
import { readText } from '../host/read-file.ts';

export interface Marker {
  readonly format: 1;
  readonly host: string;
  /** The IDs and checksums in a marker are hexadecimal. */
  readonly member_id: string;
  readonly cluster_id: string;
  /** The last entry of the raft log in the copy. */
  readonly last_index: number;
  readonly last_term: number;
  /** The last term that the member knew. */
  readonly term: number;
  readonly commit: number;
  readonly files_sha256: string;
  /** When the copy was taken, in ISO 8601 and UTC. It is meant for human readers. */
  readonly taken_at: string;
}

/** Builds the failure for a cluster without a leader, in which it is impossible to check whether the copy is stale. */
function noLeaderFailure(members: readonly ObservedMember[], own: ObservedMember): Failure {
  const silent = votersOf(members).filter(m => m.id !== own.id && m.health !== 'healthy');
  const who = silent.length === 0 ? '' : `; these voters do not answer: ${silent.map(displayName).join(', ')}`;
  const message = `etcd has no leader, so it is unknown whether the copy of ${displayName(own)} is stale${who}`;
  return new Failure('no-quorum', message, {
    choices: [seeStatus('Recover the voters that do not answer, then continue')],
  });
}

/** The marker is next to the copy, not in it, so that the copy is identical to the member's data. */
export const markerPath = (copy: string): string => `${copy}.marker.json`;

/** Reads the marker of a copy. Returns undefined if it is missing or invalid. */
export async function readMarker(probe: Probe, copy: string): Promise<Marker | undefined> {
  const read: unknown = parseJson((await readText(probe, markerPath(copy))) ?? '');
  return isMarker(read) ? read : undefined;
}

function isMarker(read: unknown): read is Marker {
  const entries = new Map(Object.entries(read ?? {}));
  const are = (type: string, names: readonly string[]): boolean =>
    names.every(name => typeof entries.get(name) === type);
  return (
    entries.get('format') === 1 &&
    are('string', ['host', 'member_id', 'cluster_id', 'files_sha256', 'taken_at']) &&
    are('number', ['last_index', 'last_term', 'term', 'commit'])
  );
}

/**
 * Explains why the cluster has moved on from a copy; undefined if it has not. The comparison with the leader's progress
 * is valid only in the term of the copy: only a leader that has not changed since knows everything that the member has
 * acknowledged.
 */
export async function whyOutdated(marker: Marker, { cluster, client }: ClusterView): Promise<string | undefined> {
  if (marker.cluster_id !== cluster.id) return `it belongs to another cluster, ${marker.cluster_id}, not ${cluster.id}`;
  const member = cluster.members.find(m => m.id === marker.member_id);
  if (!member) return `its member, ${marker.member_id}, is no longer in the cluster`;
  if (member.status?.memberId === member.id) return `its member, ${displayName(member)}, is running`;
  const leader = cluster.members.find(m => m.id === cluster.leaderId);
  const term = leader?.status?.raftTerm;
  if (term === undefined) throw noLeaderFailure(cluster.members, member);
  if (term !== marker.term) {
    return `the leader has changed since it was taken (term ${marker.term}, now ${term}), so it is unknown whether it is stale`;
  }
  const progress = await readProgress(client, cluster, member);
  if ('why' in progress || progress.value.source !== 'debug/vars') {
    const why = 'why' in progress ? progress.why : 'its /debug/vars cannot be read';
    return `the leader does not report the last entry of its member: ${why}`;
  }
  const { match } = progress.value;
  return match <= marker.last_index
    ? undefined
    : `its member ran after it was taken: the member has acknowledged entry ${match}, the copy ends at ${marker.last_index}`;
}
