// Looks for two histories of the same data among the surveyed hosts, by comparing their databases.
import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { within } from '../../../core/limits/within.ts';
import { type MissingWrites, shareChange } from '../../model/database/compare.ts';
import { type Acceptance, type Candidate, decideBetween, type History } from '../../model/histories/decide.ts';
import {
  type DataHolder,
  groupSides,
  hasDropped,
  lackedQuorum,
  lists,
  type Side,
  wasRestoredWithout,
  wereRestoredApart,
} from '../../model/histories/sides.ts';
import type { RestoreEvidence } from '../../model/survey/choose.ts';
import { type FoundCluster, groupClusters, isEmpty, membersKnownTo, summarize } from '../../model/survey/clusters.ts';
import { dataFoundOn, isServing, ownerOn, revisionOn, runsEtcd, type SurveyedHost } from '../../model/survey/host.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { otherHost } from '../client.ts';
import { attemptToRead, compareDatabases, databaseIn, readDatabaseOn } from '../stored-database.ts';
import { SETTLING_MS } from './member-data.ts';

export interface HistoryEvidence {
  readonly restores: readonly RestoreEvidence[];
  readonly acceptance: Acceptance | undefined;
}

type Holder = DataHolder & { readonly host: SurveyedHost };

/** Returns the histories with the decision between them, or an empty list if the data have only one. */
export async function readHistories(
  probe: Probe,
  hosts: readonly SurveyedHost[],
  { restores, acceptance }: HistoryEvidence,
): Promise<readonly History[]> {
  const current = hosts.filter(host => ownerOn(host) !== undefined && !isAbandoned(host, probe.clock.now()));
  const serving = groupClusters(current.filter(isServing));
  const areAllInStep = serving.length === 1 && current.every(host => followsLeaderOf(serving[0], host));
  if (current.length < 2 || areAllInStep) return [];
  // The survey has read only the databases of members that do not serve. Of the others, one in each cluster will do.
  const newestFirst = current.toSorted((a, b) => (revisionOn(b) ?? 0) - (revisionOn(a) ?? 0));
  const toRead = serving.map(cluster => newestFirst.find(({ name }) => cluster.hosts.includes(name)));
  const read = await Promise.all(current.map(host => (toRead.includes(host) ? withDatabase(probe, host) : host)));
  const holders = read.flatMap(holderOn);
  const sides = valueIfRead(await attemptToRead('a database', () => groupSides(holders))) ?? [];

  const pairs = sides.flatMap((a, at) => sides.slice(at + 1).map(b => [a, b] as const));
  const splits: Comparison[] = [];
  for (const [a, b] of pairs) {
    const comparison = await compare(a, b);
    if (!isRecordedRestore(a, b, restores) && (await areTwoHistories(comparison))) splits.push(comparison);
  }
  const rivals = sides.filter(side => splits.some(({ a, b }) => a === side || b === side));
  const candidates = rivals.map(side => candidateOf(side, hostsOfSide(side, rivals, hosts), splits));
  return decideBetween(candidates, acceptance);
}

/** A cluster that has served for a month beside data which nothing has touched is assumed to be intended. */
function isAbandoned(host: SurveyedHost, nowMs: number): boolean {
  return !runsEtcd(host) && nowMs - (dataFoundOn(host)?.writtenMs ?? nowMs) > SETTLING_MS;
}

/** True for a member of this cluster that is in touch with its leader. A learner is, although it serves no client. */
function followsLeaderOf(cluster: FoundCluster | undefined, host: SurveyedHost): boolean {
  const { clusterId, memberId = '', leaderId } = valueIfRead(host.status) ?? {};
  if (isServing(host)) return true;
  return clusterId === cluster?.id && [memberId, leaderId ?? ''].every(id => cluster?.memberIds.includes(id));
}

async function withDatabase(probe: Probe, host: SurveyedHost): Promise<SurveyedHost> {
  if ('why' in host.installation) return host;
  const reading = readDatabaseOn(otherHost(probe, host.name), databaseIn(host.installation.value.dataDir));
  return { ...host, database: (await within(probe, LIMITS.database.ms, reading)) ?? { why: 'that took too long' } };
}

function holderOn(host: SurveyedHost): readonly Holder[] {
  const owner = ownerOn(host);
  // No cluster can continue from a damaged database.
  const isUseless = !isServing(host) && 'why' in host.database && host.database.isDamaged;
  if (!owner || isUseless) return [];
  return [
    {
      ...dataFoundOn(host),
      host,
      name: host.name,
      clusterId: owner.clusterId,
      memberId: owner.memberId,
      isServing: isServing(host),
      members: membersKnownTo(host),
      database: valueIfRead(host.database),
    },
  ];
}

const clusterOf = (side: Side<Holder>): FoundCluster => summarize(side.map(({ host }) => host));

/** Whoever has run `restore-cluster` has chosen against the clusters that existed then. */
function isRecordedRestore(a: Side<Holder>, b: Side<Holder>, restores: readonly RestoreEvidence[]): boolean {
  const replaces = (restored: FoundCluster, old: FoundCluster): boolean =>
    restores.some(
      ({ clusterId, atMs }) => clusterId === restored.id && clusterId !== old.id && (old.createdMs ?? 0) <= atMs,
    );
  return replaces(clusterOf(a), clusterOf(b)) || replaces(clusterOf(b), clusterOf(a));
}

interface Comparison {
  readonly a: Side<Holder>;
  readonly b: Side<Holder>;
  /** The writes of `a` that `b` lacks. */
  readonly onlyInA: MissingWrites;
  readonly onlyInB: MissingWrites;
}

async function compare(a: Side<Holder>, b: Side<Holder>): Promise<Comparison> {
  return { a, b, onlyInA: await readMissingWrites(a, b), onlyInB: await readMissingWrites(b, a) };
}

function readMissingWrites([data]: Side<Holder>, [copy]: Side<Holder>): Promise<MissingWrites> {
  const [dataRevision, copyRevision] = [data, copy].map(({ host }) => valueIfRead(host.status)?.revision);
  const isSameCluster = isRestoreWithOldIds([data], [copy]) ? false : undefined;
  return compareDatabases(data.host.database, copy.host.database, { dataRevision, copyRevision, isSameCluster });
}

/** False for a cluster that began empty, for a member that is behind, and for one that was removed with a quorum. */
async function areTwoHistories({ a, b, onlyInA, onlyInB }: Comparison): Promise<boolean> {
  const isRestore = a[0].clusterId !== b[0].clusterId || isRestoreWithOldIds(a, b);
  const haveDiverged = onlyInA.kind === 'some' && onlyInB.kind === 'some';
  if (!isRestore && !haveDiverged && !wasForcedOut(a, onlyInA, b) && !wasForcedOut(b, onlyInB, a)) return false;
  return valueIfRead(await attemptToRead('a database', () => haveCommonPast(a, b))) ?? false;
}

const isRestoreWithOldIds = ([a]: Side, [b]: Side): boolean =>
  wasRestoredWithout(a, b) || wasRestoredWithout(b, a) || wereRestoredApart(a, b);

/** A member that was removed with a quorum cannot have a write or a revision that the others lack. */
function wasForcedOut(side: Side<Holder>, ownWrites: MissingWrites, by: Side<Holder>): boolean {
  const isAhead = (clusterOf(side).revision ?? 0) > (clusterOf(by).revision ?? Number.POSITIVE_INFINITY);
  return hasDropped(by, side) && (ownWrites.kind === 'some' || isAhead || lackedQuorum(by, side));
}

async function haveCommonPast(a: Side<Holder>, b: Side<Holder>): Promise<boolean> {
  const historyOf = (side: Side): number | undefined => side.map(({ historyMs }) => historyMs).find(Boolean);
  const hasOneId = a[0].clusterId === b[0].clusterId;
  if (historyOf(a) !== undefined && historyOf(b) !== undefined) return hasOneId && historyOf(a) === historyOf(b);
  const [ofA, ofB] = [a[0].database, b[0].database];
  if (ofA && ofB && (await shareChange(ofA, ofB))) return true;

  // Without a common change, only the IDs or the addresses are left as evidence.
  const createdMs = (side: Side<Holder>): number | undefined => clusterOf(side).createdMs;
  const mayHaveBegunAnew = (side: Side<Holder>, other: Side<Holder>): boolean => {
    const isFromNothing = historyOf(side) !== undefined || clusterOf(side).beganEmpty || isEmpty(clusterOf(side));
    return isFromNothing && (createdMs(side) ?? Number.POSITIVE_INFINITY) >= (createdMs(other) ?? 0);
  };
  if (mayHaveBegunAnew(a, b) || mayHaveBegunAnew(b, a)) return false;
  // Members that begin empty with their old settings get the old IDs too, but they drop nobody.
  if (hasOneId) return hasDropped(a, b) || hasDropped(b, a) || isRestoreWithOldIds(a, b);
  return clusterOf(a).peerUrls?.some(url => clusterOf(b).peerUrls?.includes(url)) === true;
}

/** Returns the hosts of a side, with those of its cluster that take part in no split, such as a follower that is behind. */
function hostsOfSide(
  side: Side<Holder>,
  rivals: readonly Side<Holder>[],
  hosts: readonly SurveyedHost[],
): SurveyedHost[] {
  return hosts.filter(host => {
    const own = rivals.find(rival => rival.some(({ name }) => name === host.name));
    const owner = ownerOn(host);
    if (own || !owner || isServing(host)) return own === side;
    const ofItsCluster = rivals.filter(([first]) => first.clusterId === owner.clusterId);
    return (ofItsCluster.find(([first]) => lists(first, owner)) ?? ofItsCluster[0]) === side;
  });
}

function candidateOf(side: Side<Holder>, hosts: readonly SurveyedHost[], splits: readonly Comparison[]): Candidate {
  const missing = splits
    .flatMap(({ a, b, onlyInA, onlyInB }) => [a === side ? onlyInA : [], b === side ? onlyInB : []])
    .flat();
  const ofKind = (wanted: MissingWrites['kind']) => missing.find(({ kind }) => kind === wanted);
  return {
    cluster: summarize(hosts),
    newestHost: side[0].name,
    ownerIds: side.map(({ memberId }) => memberId),
    ownWrites: ofKind('some') ?? ofKind('unknown') ?? { kind: 'none' },
  };
}
