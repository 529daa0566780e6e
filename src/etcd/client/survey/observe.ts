// Reads the state of whichever cluster a given client is connected to.

import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Alarm, Cluster, Health, Member, MemberStatus, ObservedMember } from '../../model/cluster.ts';
import { isStarted, votersOf } from '../../model/cluster.ts';
import type { ValueOrReason } from '../../model/value-or-reason.ts';
import type { Client } from '../client.ts';
import { listMembers, readAlarms, readHealth, readStatus, requireMeasured } from '../reads.ts';

/** A cluster, and a client whose own endpoint answered. */
export interface ClusterView {
  readonly cluster: Cluster;
  readonly client: Client;
  /** The cluster without the changes that a dry run assumes. */
  readonly asRead?: Cluster;
}

/**
 * Lists the members through a client and reads their state. Pass the status of the client's own member as `own` if that
 * member has just served a linearizable read. Throws Failure `unknown-state` if the members or the alarms then cannot
 * be listed, or if a read times out on the client's host. Without `own`, a missing list is a Failure `no-quorum`.
 */
export async function observeCluster(client: Client, own?: MemberStatus): Promise<ClusterView> {
  const listed = await listMembers(client);
  requireMeasured(client, listed);
  if ('why' in listed)
    throw new Failure(
      own ? 'unknown-state' : 'no-quorum',
      `${client.probe.name}: the members of etcd cannot be listed: ${listed.why}`,
      {
        note: 'bring the voters that do not answer back first',
      },
    );
  return await observeListed(client, listed.value, { own, linearizable: own !== undefined });
}

export interface MemberList {
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/** The answers that the client's own member has just given. */
interface LocalReadings {
  readonly own: MemberStatus | undefined;
  readonly linearizable: boolean;
}

/** Reads the state of members that the client has just listed. */
export async function observeListed(
  client: Client,
  { clusterId, members }: MemberList,
  { own, linearizable }: LocalReadings,
): Promise<ClusterView> {
  const [observed, alarms] = await Promise.all([
    observeMembers(client, members, { clusterId, own, linearizable }),
    // Listing the alarms needs a quorum.
    linearizable ? requireAlarms(client) : [],
  ]);
  return { client, cluster: withAgreedLeader({ id: clusterId, members: observed, alarms, linearizable }) };
}

async function requireAlarms(client: Client): Promise<readonly Alarm[]> {
  const alarms = await readAlarms(client);
  if ('value' in alarms) return alarms.value;
  throw new Failure('unknown-state', `${client.probe.name}: the alarms of etcd cannot be read: ${alarms.why}`, {
    choices: [seeStatus('To see the state of the cluster')],
  });
}

async function observeMembers(
  client: Client,
  members: readonly Member[],
  { clusterId, own, linearizable }: LocalReadings & { readonly clusterId: string },
): Promise<readonly ObservedMember[]> {
  const ask = async (m: Member): Promise<ValueOrReason<MemberStatus> | undefined> => {
    if (!isStarted(m)) return undefined;
    return own?.memberId === m.id ? { value: own } : await readStatus(client, m.clientUrls);
  };
  const results = await Promise.all(members.map(ask));
  for (const result of results) requireMeasured(client, result);
  const statuses = results.map(result => (result && 'value' in result ? result.value : undefined));
  // Skip voters that returned no status, because they would only time out again.
  const voters = members.filter((m, i) => m.role === 'voter' && statuses[i] !== undefined);
  const answering = await readHealth(client, linearizable ? voters.flatMap(m => m.clientUrls) : []);
  return members.map((member, i) => {
    const status = statuses[i];
    const reads = !linearizable || member.role === 'learner' || member.clientUrls.some(url => answering.includes(url));
    const health = healthOf(member, status, { clusterId, reads });
    if (status) return { ...member, health, status };
    const result = results[i];
    return { ...member, health, ...(result && 'why' in result && result.isClosed ? { isClosed: true } : {}) };
  });
}

function healthOf(
  member: Member,
  status: MemberStatus | undefined,
  o: { readonly clusterId: string; readonly reads: boolean },
): Health {
  if (!isStarted(member)) return member.role === 'learner' ? 'unknown' : 'unhealthy';
  const isExpectedMember = status?.memberId === member.id && status.clusterId === o.clusterId;
  return isExpectedMember && o.reads ? 'healthy' : 'unhealthy';
}

/** Sets the leader that all healthy voters name, or none if they disagree. */
export function withAgreedLeader({ leaderId: _, ...cluster }: Cluster): Cluster {
  const healthy = votersOf(cluster.members).filter(m => m.health === 'healthy');
  const named = new Set(healthy.map(m => m.status?.leaderId));
  const leader = cluster.members.find(({ id }) => named.has(id));
  return leader && named.size === 1 ? { ...cluster, leaderId: leader.id } : cluster;
}
