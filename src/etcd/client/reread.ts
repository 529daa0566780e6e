import { isDeepStrictEqual } from 'node:util';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type Json, mapIn } from '../../core/value.ts';
import { CLUSTER_LOOK, readCommand } from '../../host/read-command.ts';
import { type Cluster, isStarted, type Member, type ObservedMember, votersOf } from '../model/cluster.ts';
import type { Client } from './client.ts';
import { listIn, parseEtcdJson, textIn } from './json.ts';
import { alarmsIn, isHealthy, memberIn, statusIn } from './reads.ts';
import { isStillDown } from './survey/down-member.ts';

const TIMEOUT_S = 1;

/**
 * True if a quick reread is possible: the cluster has a quorum, and each member is either healthy or completely
 * unresponsive.
 */
export const canReread = ({ linearizable, members }: Cluster): boolean =>
  linearizable && members.every(({ health, status }) => health === 'healthy' || status === undefined);

/**
 * Quickly rereads a cluster: it sends all queries at once from one host, which is much faster than a full read. It
 * follows a member that is added, started or promoted, and the removal of one that was no healthy voter. After any
 * other change of the members or their health it returns undefined. `onOutdated` is called if a member that was down
 * answers, even after this returns.
 */
export async function rereadCluster(
  client: Client,
  last: Cluster,
  onOutdated: () => void,
): Promise<Cluster | undefined> {
  const { clock } = client.probe;
  const startMs = clock.now();
  const cluster = await rereadHealthyMembers(client, last);
  if (!cluster) return undefined;

  const down = cluster.members.filter(member => !isUp(member) && isStarted(member));
  const wasDown = (member: Member): boolean => last.members.some(known => !isUp(known) && isListedAlike(known, member));
  const hasStayed = (voter: Member): boolean => cluster.members.some(member => isListedAlike(member, voter));
  if (!down.every(wasDown) || !votersOf(last.members).filter(isUp).every(hasStayed)) return undefined;
  const tookMs = clock.now() - startMs;
  const stillDown = await Promise.all(down.map(member => isStillDown(client, member, tookMs, onOutdated)));
  return stillDown.includes(false) ? undefined : cluster;
}

/**
 * Rereads the members that were healthy and those that have joined since, and takes the others to be down still.
 * Returns undefined if the cluster cannot be read in this way.
 */
export async function rereadHealthyMembers(client: Client, last: Cluster): Promise<Cluster | undefined> {
  const first = await queryMembers(client, last, last.members.filter(isUp));
  // A member that has just started or got its vote was not asked all that its new role needs.
  const isUnasked = (member: ObservedMember): boolean =>
    !isUp(member) && isStarted(member) && !last.members.some(known => isListedAlike(known, member));
  const asked = first?.members.filter(member => isUp(member) || isUnasked(member)) ?? [];
  return first?.members.some(isUnasked) ? await queryMembers(client, last, asked) : first;
}

/** True if both readings list the same members, with the same roles and URLs. */
export const hasSameMembers = (a: Cluster, b: Cluster): boolean =>
  isDeepStrictEqual(a.members.map(asListed), b.members.map(asListed));

/** Lists the members and queries those in `asked`. Returns undefined unless the voters that answer agree on a leader. */
async function queryMembers(client: Client, last: Cluster, asked: readonly Member[]): Promise<Cluster | undefined> {
  const responses = await askAll(client, asked);
  const list = responses.find(({ members }) => members !== undefined);
  // If there are no alarms, etcd 3.4 prints {}.
  const alarms = responses.find(response => response !== list && !response.Status && !response.endpoint);
  const statuses = responses.flatMap(({ Status }) => (Status === undefined ? [] : [statusIn(Status)]));
  const healthy = new Set(responses.filter(isHealthy).map(({ endpoint }) => textIn(endpoint)));
  const members = listIn(list?.members).map((value): ObservedMember => {
    const member = memberIn(value);
    const down = last.members.find(known => !isUp(known) && isListedAlike(known, member));
    if (down) return down;
    if (!isStarted(member)) return { ...member, health: member.role === 'learner' ? 'unknown' : 'unhealthy' };
    const status = statuses.find(({ memberId, clusterId }) => memberId === member.id && clusterId === last.id);
    const reads = member.role === 'learner' || healthy.has(member.clientUrls[0] ?? '');
    return status && reads ? { ...member, health: 'healthy', status } : { ...member, health: 'unhealthy' };
  });
  const [leaderId, ...others] = new Set(votersOf(members.filter(isUp)).map(({ status }) => status?.leaderId));
  const hasLeader = leaderId !== undefined && others.length === 0 && members.some(({ id }) => id === leaderId);
  if (!alarms || !hasLeader) return undefined;
  return { id: last.id, members, leaderId, alarms: alarmsIn(alarms), linearizable: true };
}

const isUp = ({ health }: ObservedMember): boolean => health === 'healthy';

const asListed = ({ id, name, role, peerUrls, clientUrls }: Member): Member => ({
  id,
  name,
  role,
  peerUrls,
  clientUrls,
});

export const isListedAlike = (a: Member, b: Member): boolean => isDeepStrictEqual(asListed(a), asListed(b));

/**
 * Runs all queries in one command and returns their JSON results as a flat list, which is empty if the command fails.
 */
async function askAll(client: Client, members: readonly Member[]): Promise<readonly Readonly<Record<string, Json>>[]> {
  const { cacert, cert, key } = client.tls;
  const tls = Object.entries({ cacert, cert, key }).flatMap(([name, path]) => (path ? [`--${name}=${path}`] : []));
  const etcdctl = [client.etcdctl, ...tls, `--command-timeout=${TIMEOUT_S}s`, '--write-out=json'];
  const urls = [members, votersOf(members)].map(some => some.map(({ clientUrls }) => clientUrls[0]).join(','));
  const argv = ['sh', '-c', CLUSTER_LOOK, 'look', client.endpoints.join(','), ...urls, ...etcdctl];
  const command = readCommand(argv, { environment: { ...client.login }, timeoutMs: LIMITS.read.ms });
  const out = await orNothing(() => client.probe.read(command));
  const lines = out?.stdout.split('\n') ?? [];
  return lines.flatMap(line => parseEtcdJson(line) ?? []).map(mapIn);
}
