import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import type { KnownCluster } from '../../../core/survey/cluster-memory.ts';
import { votersOf } from '../../model/cluster.ts';
import { EMPTY_REVISION } from '../../model/survey/clusters.ts';
import type { Installation } from '../../model/survey/host.ts';
import { initialNames } from '../../model/survey/next-start.ts';
import {
  findRefounding,
  type HostData,
  isOfRefounding,
  type RecordedHistory,
  type Refounding,
  withComparisons,
} from '../../model/survey/refounding.ts';
import { isUpButUnreadable, type ValueOrReason, valueIfRead } from '../../model/value-or-reason.ts';
import { cacheKey, etcdctlHosts, otherHost, seenHosts } from '../client.ts';
import { databaseIn, readDatabaseOn } from '../stored-database.ts';
import { readKnownCluster } from './evidence.ts';
import { type ComparisonFailure, readPeersWithoutData } from './last-write.ts';
import { readInstallation, startSettings } from './member-data.ts';
import { readAllHosts } from './read-all-hosts.ts';

/** Extracts the history of a cluster from this machine's record. */
export function recordedHistoryOf({ seen, acceptedMs, verifiedMs = 0, restore }: KnownCluster): RecordedHistory {
  const restoredMs = restore?.clusterId === seen.clusterId ? restore.atMs : 0;
  return {
    sightingsMs: seen.revision > EMPTY_REVISION ? [seen.atMs] : [],
    settledMs: Math.max(acceptedMs, verifiedMs, restoredMs),
  };
}

export interface LostData {
  readonly refounding: Refounding | undefined;
  /** The reason for each host whose data could not be compared with the cluster's. */
  readonly uncompared: ReadonlyMap<string, ComparisonFailure>;
}

/**
 * Reads the data directories on the cluster's hosts and on `moreHosts`, to detect whether the cluster was bootstrapped
 * again, or lacks the data on one of `moreHosts`. `justRead` holds results for hosts that need not be read again.
 */
export async function readLostData(
  probe: Probe,
  access: ClusterAccess,
  moreHosts: readonly string[],
  justRead: ReadonlyMap<string, Promise<ValueOrReason<Installation>>> = new Map(),
): Promise<LostData> {
  const hosts = [...new Set([...etcdctlHosts(probe, access), ...moreHosts])];
  const [known, installations] = await Promise.all([
    readKnownCluster(probe, access),
    readAllHosts(probe, hosts, host => justRead.get(host) ?? readInstallation(otherHost(probe, host))),
  ]);
  const voters =
    (await countFoundersVoters(probe, installations, known)) ??
    probe.clusterCache.members.get(cacheKey(access))?.memberIds.length;
  const comparison = { access, installations, settledMs: recordedHistoryOf(known).settledMs };
  const lacking = new Map<string, readonly string[]>();
  const uncompared = new Map<string, ComparisonFailure>();
  for (const host of moreHosts) {
    const peers = await readPeersWithoutData(otherHost(probe, host), comparison);
    if ('why' in peers) uncompared.set(host, peers);
    else lacking.set(host, peers.value);
  }
  const byAge = await refoundingByAge(probe, installations, { known, voters });
  const unreadPeers = seenHosts(probe, access).filter(
    host => isUpButUnreadable(installations.get(host)) && !moreHosts.includes(host),
  );
  if (!byAge && unreadPeers.length > 0) {
    const worst = await refoundingByAge(probe, withFoundersOn(unreadPeers, installations), { known, voters });
    const why = `${unreadPeers.join(', ')} cannot be read, and may have started empty as another member has`;
    const endangered = worst?.isProven ? [...worst.survivors, ...worst.unreadable] : [];
    for (const host of moreHosts.filter(one => endangered.includes(one))) uncompared.set(host, { why });
  }
  return { refounding: withComparisons(byAge, lacking), uncompared };
}

type Installations = ReadonlyMap<string, ValueOrReason<Installation>>;

/** Assumes the worst of hosts that were not read: that they began empty together with the last running member that did. */
function withFoundersOn(hosts: readonly string[], installations: Installations): Installations {
  const [last] = [...installations.values()]
    .filter(answer => 'value' in answer)
    .filter(({ value }) => value.settings.running && value.data?.isFounder)
    .toSorted((a, b) => (b.value.data?.createdMs ?? 0) - (a.value.data?.createdMs ?? 0));
  return last ? new Map([...installations, ...hosts.map(host => [host, last] as const)]) : installations;
}

/**
 * Counts the voters of the new cluster, if `status` has recorded one. Like `status`, it reads the databases, because the
 * founders' settings also list the learners that were added since.
 */
async function countFoundersVoters(
  probe: Probe,
  installations: Installations,
  { loss }: KnownCluster,
): Promise<number | undefined> {
  const counts = await Promise.all(
    [...installations].map(async ([host, answer]) => {
      if ('why' in answer || !isOfRefounding(answer.value.data, loss?.foundedMs)) return 0;
      const database = valueIfRead(await readDatabaseOn(otherHost(probe, host), databaseIn(answer.value.dataDir)));
      return votersOf(database?.members ?? []).length;
    }),
  );
  return Math.max(0, ...counts) || undefined;
}

async function refoundingByAge(
  probe: Probe,
  answers: Installations,
  { known, voters }: Omit<RefoundingContext, 'emptyHosts'>,
): Promise<Refounding | undefined> {
  const installations = [...answers].map(([name, answer]) => ({ name, answer }));
  const candidates = refoundingsAmong(installations, { known, voters, emptyHosts: [] });
  if (candidates.length === 0) return undefined;
  // A member that was started first and never reached its peers also has an older data directory, but it contains no
  // keys.
  const survivors = candidates.flatMap(candidate => candidate.survivors);
  const holdNothing = await Promise.all(survivors.map(host => holdsNothing(otherHost(probe, host), answers.get(host))));
  const empty = survivors.filter((_, i) => holdNothing[i]);
  return refoundingsAmong(installations, { known, voters, emptyHosts: empty })[0];
}

async function holdsNothing(host: Probe, installation: ValueOrReason<Installation> | undefined): Promise<boolean> {
  const dataDir = installation && valueIfRead(installation)?.dataDir;
  const database = dataDir === undefined ? undefined : valueIfRead(await readDatabaseOn(host, databaseIn(dataDir)));
  return database !== undefined && database.revision <= EMPTY_REVISION;
}

interface HostInstallation {
  readonly name: string;
  readonly answer: ValueOrReason<Installation>;
}

interface RefoundingContext {
  readonly known: KnownCluster;
  /** The size of the cluster, if it is known from its members or its data. */
  readonly voters: number | undefined;
  /** The hosts whose data are proven to hold no keys. */
  readonly emptyHosts: readonly string[];
}

/** Finds clusters that were bootstrapped again from empty data, with the ID or on the hosts of the previous cluster. */
function refoundingsAmong(
  hosts: readonly HostInstallation[],
  { known, voters, emptyHosts }: RefoundingContext,
): readonly Refounding[] {
  const clusterIdOn = ({ answer }: HostInstallation): string | undefined => valueIfRead(answer)?.data?.clusterId;
  const founders = hosts.filter(({ answer }) => valueIfRead(answer)?.data?.isFounder);
  const wasMember = (host: HostInstallation): boolean => known.hosts.some(({ name }) => name === host.name);
  return [...Map.groupBy(founders, clusterIdOn)].flatMap(([clusterId, group]) => {
    const replacesKnown = clusterId === known.seen.clusterId || group.filter(wasMember).length * 2 > known.hosts.length;
    const relatedIds = [clusterId, undefined, ...(replacesKnown ? [known.seen.clusterId] : [])];
    const related = hosts.filter(host => relatedIds.includes(clusterIdOn(host)));
    const data = related.map(
      ({ name, answer }): HostData => ({
        name,
        data: 'value' in answer ? { value: answer.value.data } : answer,
        holdsNothing: emptyHosts.includes(name),
      }),
    );
    const past = recordedHistoryOf(known);
    const sightingsMs = replacesKnown ? past.sightingsMs : [];
    return findRefounding(data, voters ?? foundingVoters(group), { ...past, sightingsMs }) ?? [];
  });
}

/** Returns the size of the `--initial-cluster` with which these hosts bootstrapped. */
function foundingVoters(founders: readonly HostInstallation[]): number {
  const settings = founders.flatMap(({ answer }) =>
    'value' in answer ? (startSettings(answer.value.settings) ?? []) : [],
  );
  return Math.max(...settings.map(one => initialNames(one).size));
}
