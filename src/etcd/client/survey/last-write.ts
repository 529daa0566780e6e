// Finds out whether the serving cluster has what a stopped member last committed. That needs no earlier record, no journal and
// no clock. The member's database is compared, and not its log, which may end with entries that were never committed.
import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import { displayName, isUnstartedVoter, revisionOf, votersOf } from '../../model/cluster.ts';
import { lastWriteIn } from '../../model/database/compare.ts';
import type { Database } from '../../model/database/database.ts';
import { quorumOf } from '../../model/quorum-status.ts';
import type { Installation, MemberData } from '../../model/survey/host.ts';
import { isUpButUnreadable, type ReadFailure, type ValueOrReason, valueIfRead } from '../../model/value-or-reason.ts';
import { otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import { attempt } from '../reads.ts';
import { attemptToRead, compareDatabases, databaseIn, readDatabaseOn } from '../stored-database.ts';
import { hasServed } from './member-data.ts';
import type { ClusterView } from './observe.ts';
import { readServing, readServingRemotely } from './serving.ts';

export interface Comparison {
  readonly access: ClusterAccess;
  /** The installation on each host, or the reason why it could not be read. */
  readonly installations: ReadonlyMap<string, ValueOrReason<Installation>>;
  /** When the cluster was last accepted, restored or verified. */
  readonly settledMs: number;
  /** The member's database, if it is open already. */
  readonly database?: Database | undefined;
  /** The serving cluster, if it has just been read. */
  readonly view?: ClusterView;
}

type Peer = MemberData & { readonly host: string; readonly dataDir: string };

const NONE = { value: [] };

/** `isOwn` is set if the member's own data could not be read, and nothing on the hosts suggests another history. */
export type ComparisonFailure = ReadFailure & { readonly isOwn?: boolean };

type Peers = { readonly value: readonly string[] } | ComparisonFailure;

/**
 * Returns the hosts of the voters that serve without the data of the stopped member on `probe`. There are none if that member
 * is merely behind.
 */
export async function readPeersWithoutData(probe: Probe, comparison: Comparison): Promise<Peers> {
  const { installations, access, settledMs } = comparison;
  const localInstallation = installations.get(probe.name) ?? { why: `${probe.name} was not read` };
  if ('why' in localInstallation) return { ...localInstallation, isOwn: true };
  const { data, dataDir, settings } = localInstallation.value;
  if (!data || settings.running) return NONE;
  const running = runningPeers(data, installations);
  const relation = historyRelationOf(data, running);
  // A host that could not be read may run a voter too.
  const unread = [...installations.values()].filter(result => 'why' in result);
  if (running.length + unread.length === 0) return NONE;
  if (relation === 'younger' || isSettled(data, running, relation, settledMs)) return NONE;

  const path = databaseIn(dataDir);
  const opened = comparison.database ? { value: comparison.database } : await readDatabaseOn(probe, path);
  if ('why' in opened) return { ...opened, isOwn: relation !== 'older' };
  const voterIds = votersOf(opened.value.members).map(({ id }) => id);
  const voters = running.filter(({ memberId }) => voterIds.includes(memberId));
  const lacking = quorumOf(voterIds.length) - voters.length;
  if (lacking > unread.length) return NONE;
  const last = await attemptToRead(path, () => lastWriteIn(opened.value));
  if ('why' in last) return { ...last, isOwn: relation !== 'older' };
  if (!last.value) return NONE;
  const lastRevision = last.value.revision;
  if (relation === 'older' && lacking <= 0) return { value: voters.map(({ host }) => host) };

  const serving = comparison.view ? { value: comparison.view } : await readServing(probe, access);
  // A host whose ssh is filtered looks as if it were off, so its etcd is asked as well.
  const unseen = votersOf(opened.value.members).filter(
    voter => 'why' in (installations.get(nodeOf(probe, voter) ?? '') ?? {}),
  );
  const view = valueIfRead(serving) ?? (await readServingRemotely(probe, access, unseen));
  const member = {
    installation: localInstallation.value,
    data,
    database: opened.value,
    peers: voters,
    relation,
    lastRevision,
  };
  if (view) return await attempt(() => compareWithCluster(probe, member, view));
  if ('value' in serving || lacking > unread.filter(isUpButUnreadable).length) return NONE;
  // The databases can be read while etcd cannot be asked.
  const copies = relation === 'same' ? await readDatabasesOf(probe, voters) : [];
  return copies.some(copy => 'value' in copy && copy.value.revision >= lastRevision) ? NONE : serving;
}

interface StoppedMember {
  readonly installation: Installation;
  readonly data: MemberData;
  readonly database: Database;
  /** The running voters that its database lists. */
  readonly peers: readonly Peer[];
  readonly relation: HistoryRelation;
  /** The revision of its last client write. */
  readonly lastRevision: number;
}

async function compareWithCluster(probe: Probe, member: StoppedMember, view: ClusterView): Promise<Peers> {
  const { installation, data, database, relation } = member;
  const voterIds = votersOf(database.members).map(({ id }) => id);
  const { id, members } = view.cluster;
  const listed = members.find(one => one.id === data.memberId);
  const voters = members.filter(one => voterIds.includes(one.id) && one.health === 'healthy');
  // A member that was restarted with --force-new-cluster keeps the cluster's ID, but no longer talks to its peers.
  if (id !== data.clusterId || (!listed && voters.length < quorumOf(voterIds.length))) return NONE;
  const peers = { value: voters.map(voter => nodeOf(probe, voter) ?? displayName(voter)).toSorted() };
  if (relation === 'older' || (isUnstartedVoter(listed) && (await hasServed(probe, installation)))) return peers;
  const lacks = await lacksWrites(probe, member, view);
  if ('why' in lacks) return lacks;
  return lacks.value ? peers : NONE;
}

function readDatabasesOf(probe: Probe, peers: readonly Peer[]): Promise<readonly ValueOrReason<Database>[]> {
  return Promise.all(peers.map(({ host, dataDir }) => readDatabaseOn(otherHost(probe, host), databaseIn(dataDir))));
}

/** True if the data with which the peers serve were accepted or verified in spite of this member's. */
function isSettled(
  { writtenMs }: MemberData,
  peers: readonly Peer[],
  relation: HistoryRelation,
  settledMs: number,
): boolean {
  if (peers.every(({ createdMs = 0 }) => createdMs > settledMs)) return false;
  const timesMs = [writtenMs, ...(relation === 'same' ? [] : peers.map(peer => peer.createdMs))];
  return timesMs.some(atMs => atMs !== undefined && atMs < settledMs);
}

function runningPeers({ clusterId }: MemberData, installations: Comparison['installations']): readonly Peer[] {
  return [...installations].flatMap(([host, result]) => {
    if ('why' in result) return [];
    const { settings, data, dataDir } = result.value;
    return settings.running && data?.clusterId === clusterId ? [{ ...data, host, dataDir }] : [];
  });
}

/** Whether a member's history is that of its peers, or another one that is older or younger. */
type HistoryRelation = 'same' | 'older' | 'younger' | 'unknown';

function historyRelationOf({ historyMs, writtenMs = 0 }: MemberData, peers: readonly Peer[]): HistoryRelation {
  const histories = peers.flatMap(peer => peer.historyMs ?? []);
  if (historyMs !== undefined && histories.length > 0) {
    if (histories.includes(historyMs)) return 'same';
    return historyMs < Math.min(...histories) ? 'older' : 'younger';
  }
  // A failed start also writes to the database, so that time says nothing about peers that began empty.
  const wasThere = ({ createdMs = writtenMs, isFounder }: Peer): boolean => createdMs < writtenMs && !isFounder;
  return peers.some(wasThere) ? 'same' : 'unknown';
}

/** Compares the databases. Within one history the revision decides, because a member with other contents is the corrupt one. */
async function lacksWrites(
  probe: Probe,
  member: StoppedMember,
  { cluster }: ClusterView,
): Promise<ValueOrReason<boolean>> {
  const copyRevision = revisionOf(cluster);
  if (member.lastRevision > copyRevision) return { value: true };
  if (member.relation === 'same') return { value: false };
  const copies = await readDatabasesOf(probe, member.peers);
  const copy = copies.find(one => 'value' in one) ?? copies[0] ?? { why: 'no host of a voter can be read' };
  if ('why' in copy) return copy;
  return { value: (await compareDatabases({ value: member.database }, copy, { copyRevision })).kind === 'some' };
}
