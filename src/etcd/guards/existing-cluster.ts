// Distinguishes the first start of a new installation from a start that would replace or compete with an existing
// cluster.
import type { Probe } from '../../core/host.ts';
import { addressesIn } from '../../core/survey/placement.ts';
import { etcdctlHosts } from '../client/client.ts';
import { readKnownCluster } from '../client/survey/evidence.ts';
import { surveyHosts } from '../client/survey/survey.ts';
import { isStarted, type Member } from '../model/cluster.ts';
import { initialMember } from '../model/initial-ids.ts';
import type { EtcdSettings } from '../model/settings.ts';
import { isUnconfigured, ownerOn, revisionOn, type SurveyedHost } from '../model/survey/host.ts';
import { bootstrapIds, initialCluster } from '../model/survey/next-start.ts';
import { valueIfRead } from '../model/value-or-reason.ts';
import type { DataOwner } from '../model/wal.ts';

/**
 * Describes, in a clause, the evidence of an existing cluster that etcd on `host` should belong to. Returns undefined
 * if there is none, or if that cluster is still bootstrapping and is waiting for this member.
 */
export async function existingCluster(
  probe: Probe,
  host: string,
  settings: EtcdSettings | undefined,
): Promise<string | undefined> {
  const cluster = probe.clusters.findLast(({ group }) => probe.group(group).includes(host));
  const { access } = cluster ?? probe.cluster;
  // A host without settings gets them from the platform of the run's cluster.
  const isOfCluster = cluster !== undefined || settings === undefined;
  const candidates = new Set([...(isOfCluster ? etcdctlHosts(probe, access) : []), ...peerHosts(probe, settings)]);
  const others = await surveyHosts(probe, access, { hosts: [...candidates].filter(other => other !== host) });
  const withMember = others.filter(other => ownerOn(other) !== undefined && !isUnconfigured(other));
  const ids = settings && bootstrapIds(settings);
  const awaiting = withMember.filter(other => ids !== undefined && awaits(other, ids));
  const established = withMember.filter(other => !awaiting.includes(other));
  if (established.length > 0) return `the cluster has data on ${namesOf(established)}`;

  const { seen } = await readKnownCluster(probe, access);
  const isAwaitedByQuorum = awaiting.some(({ members }) => 'value' in members);
  if (isAwaitedByQuorum) return undefined;
  if (isOfCluster && seen.clusterId !== '')
    return `the cluster was seen at revision ${seen.revision} on ${new Date(seen.atMs).toISOString().slice(0, 10)}`;
  const unreadable = others.filter(other => 'why' in other.installation && !withMember.includes(other));
  return unreadable.length > 0 ? `${namesOf(unreadable)} cannot be read and may have the cluster's data` : undefined;
}

const namesOf = (hosts: readonly SurveyedHost[]): string => hosts.map(({ name }) => name).join(', ');

/** The inventory hosts that `--initial-cluster` names. */
function peerHosts(probe: Probe, settings: EtcdSettings | undefined): readonly string[] {
  const urls = settings ? initialCluster(settings).map(entry => initialMember(entry).peerUrl) : [];
  return addressesIn(urls).flatMap(address => probe.hostAt(address) ?? []);
}

/**
 * True if the member on `host` belongs to the cluster that `founder` would bootstrap, and its member list shows that
 * `founder` has never run.
 */
function awaits(host: SurveyedHost, founder: DataOwner): boolean {
  const members = valueIfRead(host.members) ?? valueIfRead(host.database)?.members;
  if (ownerOn(host)?.clusterId !== founder.clusterId || !members) return false;
  // etcd 3.5.1 to 3.5.19 store no client URLs in the database, and after an update only some members have them. So
  // only the writes show whether the members of a stored list have run.
  if ('why' in host.members) return (revisionOn(host) ?? 0) <= 1;
  // An initial member has its name from the beginning, but publishes its client URLs only when it has joined.
  const hasRun = (member: Member): boolean => isStarted(member) && member.clientUrls.length > 0;
  return members.some(member => member.id === founder.memberId && !hasRun(member));
}
