import { Failure, Unreachable } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { ClusterCache, Probe } from '../../core/host.ts';
import { sharedRead } from '../../host/shared-reads.ts';
import type { Cluster, Health, Member, MemberStatus, ObservedMember } from '../model/cluster.ts';
import { isStarted, votersOf } from '../model/cluster.ts';
import { agreedList } from '../model/member-list.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { type Answering, type Attempt, askHost, firstAnswer, NEEDS_LOGIN, settleWithin } from './ask-hosts.ts';
import { applyAssumedChanges } from './assumed.ts';
import type { Client } from './client.ts';
import { etcdctlHosts, otherHost, rememberMembers } from './client.ts';
import { nodeOf } from './find-member.ts';
import { askAddresses, learnAddresses } from './host-access.ts';
import { canLookAgain, lookAgain } from './look-again.ts';
import { type Answer, listMembers, readAlarms, readHealth, readStatus } from './reads.ts';
import { noteLook } from './stability.ts';

/** A cluster, and a client whose own endpoint answered. */
export interface ClusterView {
  readonly cluster: Cluster;
  readonly client: Client;
}

/** How long other hosts are waited for once one has answered: only to find out that they belong to another cluster. */
const OTHERS_MS = 500;

/** How long the host that answered the last look is asked alone. */
const ALONE_MS = 1000;

/** How long all hosts are waited for where one sees too few voters: as long as ssh takes to give up. */
const EVERY_HOST_MS = 12_000;

/**
 * The cluster as it is now; in check mode, as it would be after the changes that were assumed. Asks all candidate hosts at
 * once and uses the first that answers a linearizable read; without quorum, one that answers at all. Later reads of the run
 * ask only that host, and the others if it no longer answers.
 * A member that can't be reached counts as down. What did not answer in the last look is asked again, and not waited for
 * as long: with hosts that are off, a look takes 2 s, and 1 s from then on.
 *
 * Throws `Unreachable` where no host can be reached, Failure `no-quorum` where none knows the members, `wrong-cluster`
 * where hosts belong to different clusters, `task-failed` where etcdctl can't be used anywhere.
 */
export async function readCluster(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const look = () => readNow(probe, access);
  const key = `cluster ${JSON.stringify(access)}`;
  const { client, cluster } = await (probe.frozen ? probe.memo(key, look) : sharedRead(probe, key, SHARED_MS, look));
  return {
    client: { ...client, probe: otherHost(probe, client.probe.name) },
    cluster: applyAssumedChanges(cluster, probe),
  };
}

/** In check mode, tasks that follow each other within this time share a look. */
const SHARED_MS = 1000;

/** The last looks that a short one can confirm. */
const lastLooks = new WeakMap<ClusterCache, Map<string, ClusterView>>();

/** The cluster as it is now. If it is as before, a short look is enough. */
async function readNow(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const looks = lastLooks.get(probe.clusterCache) ?? new Map<string, ClusterView>();
  lastLooks.set(probe.clusterCache, looks);
  const key = JSON.stringify(access);
  const last = probe.frozen ? undefined : looks.get(key);
  const client = last && { ...last.client, probe: otherHost(probe, last.client.probe.name) };
  const cluster = client && (await lookAgain(client, last.cluster, () => looks.delete(key)));
  // Also if the whole look fails: each further short one would wait for members that are gone.
  looks.delete(key);
  const seen = cluster ? { client, cluster } : await readWhole(probe, access);
  if (canLookAgain(seen.cluster) && !seesTooFew(seen.cluster)) looks.set(key, seen);
  noteLook(probe, seen.cluster);
  return seen;
}

/**
 * The cluster as it is now, whatever its state. A linearizable read proves a quorum: where the host that made it sees too few voters for
 * one, it is cut off from them or does not tell the truth, and every host is asked.
 */
async function readWhole(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const seen = await readThrough(probe, access, await findClient(probe, access));
  return seesTooFew(seen.cluster) ? await readByMost(probe, access, seen) : seen;
}

/** True where there is a quorum, and too few voters for one are seen. */
export const seesTooFew = ({ linearizable, members }: Cluster): boolean =>
  linearizable && quorumStatusOf(members).spareVoters < 0;

/** As most hosts see it: by the list that most of them give, and with each voter healthy that answers on its own host. */
async function readByMost(probe: Probe, access: ClusterAccess, first: ClusterView): Promise<ClusterView> {
  const hosts = etcdctlHosts(probe, access);
  const attempts = new Map(hosts.map(host => [host, askHost(probe, host, access)]));
  const ends = await settleWithin(EVERY_HOST_MS, attempts, hosts, probe);
  const answering = ends.filter(a => a.kind === 'answers');
  const lists = await Promise.all(answering.map(({ client }) => listMembers(client)));
  const told = answering.flatMap((answer, i) => {
    const list = lists[i];
    return list && 'value' in list ? [{ answer, by: answer.status.memberId, ...list.value }] : [];
  });
  const most = agreedList(told);
  if (!most) return first;
  const { client, status } = most.answer;
  const seen = await readThrough(probe, access, { client, own: status });
  probe.clusterCache.lastClient.set(JSON.stringify(access), most.answer.host);
  const members = seen.cluster.members.map((member): ObservedMember => {
    const own = told.find(({ by, clusterId }) => by === member.id && clusterId === seen.cluster.id);
    return own && member.health !== 'healthy' ? { ...member, health: 'healthy', status: own.answer.status } : member;
  });
  const leaderId = agreedLeader(members, members);
  const { leaderId: _, ...cluster } = seen.cluster;
  return { client, cluster: { ...cluster, members, ...(leaderId === undefined ? {} : { leaderId }) } };
}

/** The cluster as one client sees it. Throws Failure `no-quorum` where it can't list the members. */
export async function readThrough(
  probe: Probe,
  access: ClusterAccess,
  { client, own, others }: Found,
): Promise<ClusterView> {
  const linearizable = own !== undefined;
  const listed = await listMembers(client);
  if ('why' in listed)
    throw new Failure('no-quorum', `${client.probe.name}: the members of etcd cannot be listed: ${listed.why}`, {
      hint: 'bring the voters that do not answer back first',
    });
  const { clusterId, members } = listed.value;
  const [observed, alarms] = await Promise.all([
    observeMembers(client, members, { clusterId, own }),
    // Without quorum nobody tells them.
    linearizable ? readAlarms(client) : { value: [] },
    others,
  ]);
  if (access.endpoints === undefined) await locateMembers(client, access, members);
  rememberMembers(probe, access, members);
  probe.clusterCache.clusterIds.set(JSON.stringify(access), clusterId);
  const leaderId = agreedLeader(observed, members);
  const cluster: Cluster = {
    id: clusterId,
    members: observed,
    ...(leaderId === undefined ? {} : { leaderId }),
    alarms: 'value' in alarms ? alarms.value : [],
    linearizable,
  };
  return { client, cluster };
}

/** How long hosts are waited for to tell the address of their etcd. */
const LOCATE_MS = 3000;

/** Once in a run, and only if the inventory does not have the address of each member. */
async function locateMembers({ probe }: Client, access: ClusterAccess, members: readonly Member[]): Promise<void> {
  const isLocated = () => members.every(member => nodeOf(probe, member) !== undefined);
  if (isLocated()) return;
  await probe.memo(`addresses of ${access.group ?? access.module}`, async () => {
    await probe.learnAddresses?.();
    if (isLocated()) return;
    const hosts = etcdctlHosts(probe, access);
    if (access.group === undefined) return await askAddresses(probe, hosts, LOCATE_MS);
    await learnAddresses(
      probe,
      hosts.map(host => otherHost(probe, host)),
    );
    if (!isLocated())
      await settleWithin(LOCATE_MS, new Map(hosts.map(host => [host, askHost(probe, host, access)])), hosts, probe);
  });
}

interface Found {
  readonly client: Client;
  /** What the client's own member said of itself, just now: it answered a linearizable read. Absent without quorum. */
  readonly own?: MemberStatus;
  /** Rejects with `wrong-cluster` where another host answers in time, and for another cluster. */
  readonly others?: Promise<void>;
}

async function findClient(probe: Probe, access: ClusterAccess): Promise<Found> {
  const hosts = etcdctlHosts(probe, access);
  const { unresponsive, lastClient } = probe.clusterCache;
  const ask = (host: string) => askHost(probe, host, access);
  const key = JSON.stringify(access);
  const last = hosts.find(host => host === lastClient.get(key));
  const alone = new Map(last === undefined ? [] : [[last, ask(last)]]);
  const [again] = await settleWithin(ALONE_MS, alone, [...alone.keys()], probe);
  if (again?.kind === 'answers') return { client: again.client, own: again.status };
  const lively = hosts.filter(host => !unresponsive.has(host));
  const attempts = new Map(hosts.map(host => [host, alone.get(host) ?? ask(host)]));
  const first = await firstAnswer(attempts, lively, probe);
  if (first) {
    lastClient.set(key, first.host);
    const others = settleWithin(OTHERS_MS, attempts, lively, probe).then(ends => sameCluster(first, ends));
    // It is waited for later.
    others.catch(() => undefined);
    return { client: first.client, own: first.status, others };
  }
  const done = await settleWithin(0, attempts, hosts, probe);
  // 3.4 lists its members without quorum too. A client that lists them is better than one that does not.
  const unread = done.filter(a => a.kind === 'no-read').filter(a => a.answers);
  const lists = await Promise.all(unread.map(({ client }) => listMembers(client)));
  const listing = unread.find((_, i) => 'value' in (lists[i] ?? {}));
  if (listing) return { client: listing.client };
  throw noneAnswers(done, whereToAsk(probe, access));
}

async function observeMembers(
  client: Client,
  members: readonly Member[],
  { clusterId, own }: { clusterId: string; own: MemberStatus | undefined },
): Promise<readonly ObservedMember[]> {
  const linearizable = own !== undefined;
  const ask = async (m: Member): Promise<Answer<MemberStatus> | undefined> => {
    if (!isStarted(m)) return undefined;
    return own?.memberId === m.id ? { value: own } : await readStatus(client, m.clientUrls);
  };
  const answers = await Promise.all(members.map(ask));
  const statuses = answers.map(answer => (answer && 'value' in answer ? answer.value : undefined));
  // One that says nothing of itself would only be waited for once more.
  const voters = members.filter((m, i) => m.role === 'voter' && statuses[i] !== undefined);
  const answering = await readHealth(client, linearizable ? voters.flatMap(m => m.clientUrls) : []);
  return members.map((member, i) => {
    const status = statuses[i];
    const reads = !linearizable || member.role === 'learner' || member.clientUrls.some(url => answering.includes(url));
    const health = healthOf(member, status, { clusterId, reads });
    if (status) return { ...member, health, status };
    const answer = answers[i];
    return { ...member, health, ...(answer && 'why' in answer && answer.isClosed ? { isClosed: true } : {}) };
  });
}

function healthOf(
  member: Member,
  status: MemberStatus | undefined,
  o: { readonly clusterId: string; readonly reads: boolean },
): Health {
  if (!isStarted(member)) return member.role === 'learner' ? 'unknown' : 'unhealthy';
  const itself = status?.memberId === member.id && status.clusterId === o.clusterId;
  return itself && o.reads ? 'healthy' : 'unhealthy';
}

/** The member that all healthy voters take for their leader. */
function agreedLeader(observed: readonly ObservedMember[], members: readonly Member[]): string | undefined {
  const healthy = votersOf(observed).filter(m => m.health === 'healthy');
  const named = new Set(healthy.map(m => m.status?.leaderId));
  const [leaderId] = named;
  return named.size === 1 && members.some(m => m.id === leaderId) ? leaderId : undefined;
}

/** Throws Failure `wrong-cluster`. */
function sameCluster(one: Answering, ends: readonly Attempt[]): void {
  const answering = ends.filter(a => a.kind === 'answers');
  const other = answering.find(a => a.status.clusterId !== one.status.clusterId);
  if (other) throw twoClusters(one, other);
}

function twoClusters(one: Answering, other: Answering): Failure {
  const [a, b] = [one.client.probe.name, other.client.probe.name];
  const [oneId, otherId] = [one.status.clusterId, other.status.clusterId];
  return new Failure('wrong-cluster', `${a} belongs to the cluster ${oneId} and ${b} to another, ${otherId}`, {
    hint: `stop etcd on the host that belongs to the wrong cluster, or name the hosts to ask with via`,
  });
}

function noneAnswers(attempts: readonly Attempt[], hint: string): Failure {
  const hosts = attempts.map(a => a.host);
  const whys = attempts.map(a => (a.kind === 'answers' ? '' : `${a.host}: ${a.why}`)).join('; ');
  if (attempts.every(a => a.kind === 'no-client' && a.unreachable)) {
    const reasons = [...new Set(attempts.map(a => (a.kind === 'answers' ? '' : a.why)))];
    return new Unreachable(hosts.join(', '), reasons.length === 1 ? reasons.join() : whys);
  }
  if (NEEDS_LOGIN.test(whys))
    return new Failure('task-failed', `etcd does not accept the login: ${whys}`, {
      hint: 'set etcdctl_user and etcdctl_password for the group etcd in the inventory',
    });
  if (attempts.every(a => a.kind === 'no-client'))
    return new Failure('task-failed', `etcdctl cannot be used: ${whys}`, { hint });
  return new Failure('no-quorum', `no member of etcd answers: ${whys}`, {
    hint: `check etcd on its nodes: ssh ${hosts[0]} systemctl status etcd`,
  });
}

function whereToAsk(probe: Probe, access: ClusterAccess): string {
  const [first] = etcdctlHosts(probe, access);
  if (access.group !== undefined)
    return `list the hosts of the members in the group ${access.group}; the inventory variables etcdctl_path and etcdctl_endpoints replace what is discovered`;
  if (!access.via && !access.endpoints && probe.group('etcd').length === 0)
    return `only ${first} was asked: name the nodes of etcd as the group etcd in the inventory, or in via`;
  return `to list the modules: ssh ${first} bash -lc 'module avail etcd'; or give endpoints, cacert, cert and key`;
}
