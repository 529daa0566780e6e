// Protects data that exist nowhere else: those of a member that survived a data loss, and a data directory that is
// shared with another host.

import type { Advice } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import type { ClusterAccess, MembershipRisk, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { assumedData } from '../client/assumed.ts';
import { etcdctlHosts, otherHost } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { attemptToRead, databaseIn, readDatabaseOn } from '../client/stored-database.ts';
import { readKnownCluster } from '../client/survey/evidence.ts';
import type { ComparisonFailure } from '../client/survey/last-write.ts';
import { type LostData, readLostData } from '../client/survey/lost-data.ts';
import { readInstallation } from '../client/survey/member-data.ts';
import { readServing } from '../client/survey/serving.ts';
import { surveyCluster } from '../client/survey/survey.ts';
import { type Cluster, displayName, isUnstartedVoter } from '../model/cluster.ts';
import { haveDiverged } from '../model/database/compare.ts';
import { losingHosts } from '../model/histories/decide.ts';
import { clusterIdOf } from '../model/initial-ids.ts';
import type { MemberChange } from '../model/quorum-impact.ts';
import type { MemberData } from '../model/survey/host.ts';
import { describeUndated, isOfRefounding } from '../model/survey/refounding.ts';
import { mayBeOff, valueIfRead } from '../model/value-or-reason.ts';
import { unreadRefusals, unseenRefusal } from './hosts.ts';

const ADVICE: Advice = {
  note: 'only if you accept losing the earlier data, add --allow only-copy',
  choices: [seeStatus('To see how to recover them')],
};

/** The effect of each change on the only copy. */
const HARMS = {
  start: 'the newly bootstrapped members would overwrite it',
  wipe: 'this change removes that copy',
  removal: 'once its member is removed, etcd can never start with those data again',
};

interface Change {
  readonly kind: keyof typeof HARMS;
  readonly hosts: readonly string[];
  readonly access: ClusterAccess;
}

async function refusalsFor(
  probe: Probe,
  change: Change,
  { refounding, uncompared }: LostData,
): Promise<readonly Refusal[]> {
  const { founders = [], survivors = [], unreadable = [] } = refounding ?? {};
  const endangered = change.hosts.filter(host => survivors.includes(host) || unreadable.includes(host));
  if (!refounding || endangered.length === 0)
    return (await Promise.all([...uncompared].map(([host, gap]) => gapRefusals(probe, change, host, gap)))).flat();
  const cause =
    refounding.foundedMs === undefined
      ? describeUndated(refounding)
      : `${founders.join(', ')} started without data and bootstrapped the cluster again`;
  const reason = `${endangered.join(', ')} may have the only copy of the earlier data, because ${cause}; ${HARMS[change.kind]}`;
  return [{ name: 'only-copy', reason, ...ADVICE }];
}

/**
 * Refuses a change of a member whose data could not be compared. A broken host or a damaged database is also the ordinary
 * reason for a repair, so the serving cluster is asked what it knows of that member.
 */
async function gapRefusals(
  probe: Probe,
  { kind, access }: Change,
  host: string,
  gap: ComparisonFailure,
): Promise<readonly Refusal[]> {
  const question = `${host} has data that the cluster lacks`;
  const refusals = [unseenRefusal(question, gap)];
  if (!gap.isOwn) return refusals;
  if (mayBeOff(gap)) return [];
  const serving = await readServing(probe, access);
  if ('value' in serving) {
    const { id, members = [] } = serving.value?.cluster ?? {};
    const member = members.find(one => nodeOf(probe, one) === host);
    if (member?.role !== 'voter' || member.health === 'healthy') return [];
    // Either the cluster has begun without this member, or the member was added later and has no data yet.
    if (isUnstartedVoter(member)) return clusterIdOf(members.map(one => one.id)) === id ? refusals : [];
  }
  // A removal leaves the data on their disk.
  if (kind === 'removal' || gap.isDamaged || gap.isUnreachable) return [];
  return kind === 'start' ? refusals : await unreadRefusals(probe, host, question, gap);
}

/**
 * Refuses starts that would connect a member holding the old data with members of a cluster that was bootstrapped
 * again.
 */
export async function survivorStartRefusals(probe: Probe, hosts: readonly string[]): Promise<readonly Refusal[]> {
  const unchanged = hosts.filter(host => probe.hostAt(host) === host && assumedData(probe, host) === undefined);
  const reads = new Map(unchanged.map(host => [host, readInstallation(otherHost(probe, host))]));
  const stopped = new Map<string, MemberData>();
  const unread: string[] = [];
  for (const [host, read] of reads) {
    const result = await read;
    if ('why' in result && !mayBeOff(result)) unread.push(host);
    const { data, settings } = 'value' in result ? result.value : {};
    if (data && !settings?.running) stopped.set(host, data);
  }
  const hostsToStart = [...stopped.keys(), ...unread];
  if (hostsToStart.length === 0) return [];
  const { access } = probe.cluster;
  const [{ refounding, uncompared }, { loss }] = await Promise.all([
    readLostData(probe, access, hostsToStart, reads),
    readKnownCluster(probe, access),
  ]);
  const mayBeFounder = (host: string): boolean =>
    unread.includes(host) ? loss?.foundedMs !== undefined : isOfRefounding(stopped.get(host), loss?.foundedMs);
  const founders = hostsToStart.filter(mayBeFounder);
  // If the old data survive nowhere, the newly bootstrapped cluster has nothing to overwrite.
  const mayOverwrite = !refounding || refounding.survivors.length + refounding.unreadable.length > 0;
  if (founders.length > 0 && mayOverwrite) {
    const comes = founders.some(host => unread.includes(host)) ? 'cannot be read, may come' : 'comes';
    const reason = `the data on ${founders.join(', ')} ${comes} from a cluster that was bootstrapped again, and could overwrite the only copy of the earlier data`;
    return [{ name: 'only-copy', reason, ...ADVICE }];
  }
  const proven = { refounding: refounding?.isProven ? refounding : undefined, uncompared };
  return await refusalsFor(probe, { kind: 'start', hosts: hostsToStart, access }, proven);
}

/**
 * Refuses to remove or wipe a member that still holds the data from before a data loss, and to wipe a data directory
 * that a member on another host uses.
 */
export async function dataRefusals(
  risk: MembershipRisk | ServiceRisk,
  probe: Probe,
  { cluster, step }: { readonly cluster: Cluster; readonly step: MemberChange | undefined },
): Promise<readonly Refusal[]> {
  if (risk.kind === 'service') return risk.effect === 'wipe' ? await wipeRefusals(risk, probe, cluster) : [];
  const member = step?.kind === 'remove' ? cluster.members.find(({ id }) => id === step.id) : undefined;
  const host = member?.role === 'voter' ? nodeOf(probe, member) : undefined;
  if (host === undefined) return [];
  return await lossRefusals(probe, { kind: 'removal', hosts: [host], access: risk.access });
}

async function wipeRefusals(risk: ServiceRisk, probe: Probe, cluster: Cluster): Promise<readonly Refusal[]> {
  const hosts = risk.hosts.filter(host => probe.hostAt(host) === host);
  const found = await Promise.all([
    ...hosts.map(host => sharingRefusals(host, risk, probe, cluster)),
    lossRefusals(probe, { kind: 'wipe', hosts, access: risk.access }),
  ]);
  return found.flat();
}

async function lossRefusals(probe: Probe, change: Change): Promise<readonly Refusal[]> {
  // After a restore in the same dry run, the hosts no longer show the data that the cluster would have.
  const isRestored = probe.assumed.some(risk => risk.kind === 'service' && risk.effect === 'restore');
  if (isRestored) return [];
  const refusals = await refusalsFor(probe, change, await readLostData(probe, change.access, change.hosts));
  return refusals.length > 0 && (await haveLosingHistory(probe, change)) ? [] : refusals;
}

/** True if the user has chosen another history than that of these hosts. */
async function haveLosingHistory(probe: Probe, { hosts, access }: Pick<Change, 'hosts' | 'access'>): Promise<boolean> {
  const surveyed = [...new Set([...etcdctlHosts(probe, access), ...hosts])];
  const { histories } = await surveyCluster(probe, access, { hosts: surveyed });
  return hosts.every(host => losingHosts(histories).includes(host));
}

/** True if the databases in this directory disagree about a write, so that they cannot be the same file. */
async function haveOtherWrites(probe: Probe, hosts: readonly [string, string], dataDir: string): Promise<boolean> {
  const read = await Promise.all(hosts.map(host => readDatabaseOn(otherHost(probe, host), databaseIn(dataDir))));
  const [one, other] = read.map(valueIfRead);
  return (
    one !== undefined &&
    other !== undefined &&
    valueIfRead(await attemptToRead(dataDir, () => haveDiverged(one, other))) === true
  );
}

async function sharingRefusals(
  host: string,
  { path, access }: ServiceRisk,
  probe: Probe,
  cluster: Cluster,
): Promise<readonly Refusal[]> {
  const paths = path === undefined ? undefined : { dataDir: path, walDir: `${path}/member/wal` };
  const result = await readInstallation(otherHost(probe, host), paths);
  if ('why' in result) return await unreadRefusals(probe, host, `another member uses the data on ${host}`, result);
  const found = result.value;
  const owner = cluster.members.find(({ id }) => id === found.data?.memberId && cluster.id === found.data.clusterId);
  const ownersHost = owner && nodeOf(probe, owner);
  if (!owner || ownersHost === undefined || ownersHost === host) return [];
  // Members that were each restored with `--data-dir` alone have the same ID.
  if (await haveLosingHistory(probe, { hosts: [host], access })) return [];
  if (await haveOtherWrites(probe, [host, ownersHost], found.dataDir)) return [];
  const reason = `${found.dataDir} on ${host} holds the data of the member ${displayName(owner)} on ${ownersHost}, so both hosts seem to share that directory`;
  const note = `give each member a data directory on its own disk. Only if this directory is just a copy: --allow shared-data`;
  return [{ name: 'shared-data', reason, note }];
}
