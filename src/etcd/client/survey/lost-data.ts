import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import type { KnownCluster } from '../../../core/survey/cluster-memory.ts';
import { type NoAnswer, type ValueOrReason, valueIfRead } from '../../model/answer.ts';
import { votersOf } from '../../model/cluster.ts';
import { EMPTY_REVISION } from '../../model/survey/clusters.ts';
import type { Installation } from '../../model/survey/host.ts';
import { initialNames } from '../../model/survey/next-start.ts';
import {
  findRefounding,
  type HostData,
  isOfRefounding,
  type Past,
  type Refounding,
  withComparisons,
} from '../../model/survey/refounding.ts';
import { reachableHosts } from '../ask-hosts.ts';
import { cacheKey, etcdctlHosts, otherHost } from '../client.ts';
import { databaseIn, readDatabaseOn } from '../stored-database.ts';
import { readKnownCluster } from './evidence.ts';
import { readPeersWithoutData } from './last-write.ts';
import { readInstallation, startSettings } from './member-data.ts';

/** Extracts the history of a cluster from this machine's record. */
export function pastOf({ seen, acceptedMs, verifiedMs = 0, restore }: KnownCluster): Past {
  const restoredMs = restore?.clusterId === seen.clusterId ? restore.atMs : 0;
  return {
    sightingsMs: seen.revision > EMPTY_REVISION ? [seen.atMs] : [],
    settledMs: Math.max(acceptedMs, verifiedMs, restoredMs),
  };
}

export interface LostData {
  readonly refounding: Refounding | undefined;
  /** The reason for each host whose data may be of another history, and could not be compared. */
  readonly uncompared: ReadonlyMap<string, string>;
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
  const reads = new Map(hosts.map(host => [host, justRead.get(host) ?? readInstallation(otherHost(probe, host))]));
  const awaited = reachableHosts(probe, hosts);
  const [known, answers] = await Promise.all([
    readKnownCluster(probe, access),
    valuesWithin(probe, LIMITS.examination.ms, reads, awaited),
  ]);
  const silenceOf = (host: string): NoAnswer =>
    awaited.includes(host)
      ? { why: `${host} could not be read in time`, isUnmeasured: true }
      : { why: `${host} does not answer`, isUnreachable: true };
  const installations = new Map(hosts.map(host => [host, answers.get(host) ?? silenceOf(host)]));
  const voters =
    (await countFoundersVoters(probe, installations, known)) ??
    probe.clusterCache.members.get(cacheKey(access))?.memberIds.length;
  const comparison = { access, installations, settledMs: pastOf(known).settledMs };
  const lacking = new Map<string, readonly string[]>();
  const uncompared = new Map<string, string>();
  for (const host of moreHosts) {
    const peers = await readPeersWithoutData(otherHost(probe, host), comparison);
    if ('why' in peers) uncompared.set(host, peers.why);
    else lacking.set(host, peers.value);
  }
  const byAge = await refoundingByAge(probe, installations, { known, voters });
  return { refounding: withComparisons(byAge, lacking), uncompared };
}

/**
 * Counts the voters of the new cluster, if `status` has recorded one. Like `status`, it reads the databases, because the
 * founders' settings also list the learners that were added since.
 */
async function countFoundersVoters(
  probe: Probe,
  installations: ReadonlyMap<string, ValueOrReason<Installation>>,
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
  answers: ReadonlyMap<string, ValueOrReason<Installation>>,
  { known, voters }: Omit<Circumstances, 'emptyHosts'>,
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

interface Circumstances {
  readonly known: KnownCluster;
  /** The size of the cluster, if it is known from its members or its data. */
  readonly voters: number | undefined;
  /** The hosts whose data are proven to hold no keys. */
  readonly emptyHosts: readonly string[];
}

/** Finds clusters that were bootstrapped again from empty data, with the ID or on the hosts of the previous cluster. */
function refoundingsAmong(
  hosts: readonly HostInstallation[],
  { known, voters, emptyHosts }: Circumstances,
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
    const past = pastOf(known);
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
