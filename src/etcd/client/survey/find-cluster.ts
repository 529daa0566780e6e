// Finds the user's cluster among the etcd servers that answer. The result never depends on the order of their answers.

import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Advice } from '../../../core/commands/advice.ts';
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure, Unreachable } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { NotMeasured } from '../../../host/timeouts.ts';
import type { Cluster, MemberStatus } from '../../model/cluster.ts';
import { isStarted } from '../../model/cluster.ts';
import { similarity } from '../../model/survey/choose.ts';
import { describeCluster, type FoundCluster } from '../../model/survey/clusters.ts';
import { isDefaultPeerUrl } from '../../model/survey/host.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import {
  type Attempt,
  type Attempts,
  askHost,
  firstSuccessfulAttempt,
  NEEDS_LOGIN,
  type SuccessfulAttempt,
  settleWithin,
} from '../ask-hosts.ts';
import { type Client, etcdctlHosts, howToFindEtcdctl, otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import { listMembers } from '../reads.ts';
import { readEarlierReading, readKnownCluster, readSplitHosts } from './evidence.ts';
import { type ClusterView, type MemberList, observeCluster, observeListed } from './observe.ts';
import {
  chosenCluster,
  noteConflictingHosts,
  runningForeignClusters,
  type Survey,
  surveyCluster,
  twoHistoriesFailure,
  undecidedFailure,
} from './survey.ts';

/** How long to wait for the host that answered last time before querying the others too. */
const HEAD_START_MS = 1000;

/** How long to wait for conflicting answers from other hosts before a known cluster is accepted. */
const CONFLICT_WAIT_MS = 500;

/**
 * Finds the user's cluster by querying all hosts at once. If the first answer comes from the known cluster and nothing
 * contradicts it, unresponsive hosts are not waited for. Otherwise the cluster is chosen by a survey of all hosts.
 */
export async function findCluster(probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  const splitHosts = await readSplitHosts(probe, access);
  if (splitHosts.length > 0) return await findAfterSplit(probe, access, splitHosts);
  const hosts = etcdctlHosts(probe, access);
  const responsiveHosts = hosts.filter(host => !probe.clusterCache.unresponsive.has(host));
  const attempts = await askHosts(probe, access, hosts);
  const first = await firstSuccessfulAttempt(attempts, responsiveHosts, probe);
  if (!first) return await findWithoutQuorum(probe, access, attempts);

  const [view, others] = await Promise.all([
    observeThrough(first, probe, access),
    settleWithin(CONFLICT_WAIT_MS, attempts, responsiveHosts, probe),
  ]);
  if (hosts.length === 1) return view;
  noteConflicts(probe, access, attempts, view.cluster);
  if (!isContradicted(view.cluster, others) && (await isKnown(probe, access, view.cluster))) return view;

  const survey = await surveyCluster(probe, access, { attempts });
  if (chosenCluster(survey)?.hosts.includes(view.client.probe.name)) return view;
  const all = new Map(hosts.map(host => [host, attempts.get(host) ?? askHost(probe, host, access)]));
  return await readChosen(probe, access, survey, all);
}

/** While the data have two histories, the cluster that answers may be the wrong one, even if nothing contradicts it. */
async function findAfterSplit(
  probe: Probe,
  access: ClusterAccess,
  splitHosts: readonly string[],
): Promise<ClusterView> {
  const hosts = new Set([...etcdctlHosts(probe, access), ...splitHosts]);
  const attempts = new Map([...hosts].map(host => [host, askHost(probe, host, access)]));
  return await readChosen(probe, access, await surveyCluster(probe, access, { attempts }), attempts);
}

/** Reads the members through a host that serves. If a read fails there, a second host is tried, so that one cannot blind the guards. */
async function observeThrough(first: SuccessfulAttempt, probe: Probe, access: ClusterAccess): Promise<ClusterView> {
  try {
    return await observeCluster(first.client, first.status);
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'unknown-state') throw error;
    const others = etcdctlHosts(probe, access).filter(host => host !== first.host);
    const second = await firstSuccessfulAttempt(await askHosts(probe, access, others), others, probe);
    if (second?.status.clusterId !== first.status.clusterId) throw error;
    return await observeCluster(second.client, second.status);
  }
}

/**
 * Queries the host through which the cluster was last read. The other hosts are queried only if that one does not serve
 * a read in time.
 */
async function askHosts(probe: Probe, access: ClusterAccess, hosts: readonly string[]): Promise<Attempts> {
  const last = hosts.find(host => host === probe.clusterCache.lastClient.get(JSON.stringify(access)));
  const alone = new Map(last === undefined ? [] : [[last, askHost(probe, last, access)]]);
  const [again] = await settleWithin(HEAD_START_MS, alone, [...alone.keys()], probe);
  if (again?.kind === 'answers') return alone;
  return new Map(hosts.map(host => [host, alone.get(host) ?? askHost(probe, host, access)]));
}

/**
 * Records the hosts on which an etcd outside this cluster is serving, even if they answer late, so that the run can
 * check them before it ends.
 */
function noteConflicts(probe: Probe, access: ClusterAccess, attempts: Attempts, { id, members }: Cluster): void {
  const note = (outcome: Attempt): void => {
    if (outcome.kind !== 'answers') return;
    const isMember = outcome.status.clusterId === id && members.some(member => member.id === outcome.status.memberId);
    if (!isMember) noteConflictingHosts(probe, access, [outcome.host]);
  };
  for (const attempt of attempts.values()) attempt.then(note, () => undefined);
}

/** True if an etcd that is not a member of this cluster has answered on one of the hosts or at a member's URL. */
function isContradicted({ id, members, leaderId }: Cluster, attempts: readonly Attempt[]): boolean {
  const onHosts = attempts.flatMap(attempt => (attempt.kind === 'no-client' ? [] : (attempt.status ?? [])));
  const atUrls = members.flatMap(({ status }) => status ?? []);
  const isListed = (memberId: string): boolean => members.some(member => member.id === memberId);
  const isForeign = [...onHosts, ...atUrls].some(status => status.clusterId !== id || !isListed(status.memberId));
  // Disagreement about the leader usually means an election. But it can also mean that a member has formed its own
  // cluster, which keeps the member ID and the cluster ID.
  return isForeign || (leaderId === undefined && atUrls.every(status => status.leaderId !== undefined));
}

/**
 * True if this is the cluster that was last observed. Without an earlier observation, true if it has members on most
 * hosts of the inventory.
 */
async function isKnown(probe: Probe, access: ClusterAccess, { id, members }: Cluster): Promise<boolean> {
  const [earlier, { restore }] = await Promise.all([
    readEarlierReading(probe, access),
    readKnownCluster(probe, access),
  ]);
  if (restore && restore.clusterId !== id) return false;
  const memberIds = members.map(member => member.id);
  const isUnconfigured = members.flatMap(({ peerUrls }) => peerUrls).every(isDefaultPeerUrl);
  if (isUnconfigured) return false;
  if (earlier) return earlier.clusterId === id && similarity(memberIds, earlier.memberIds) >= 0.5;
  // An initial member that has never run in this cluster may be running the real one.
  if (members.some(member => isStarted(member) && member.clientUrls.length === 0)) return false;
  const hosts = etcdctlHosts(probe, access);
  return members.filter(member => hosts.includes(nodeOf(probe, member) ?? '')).length * 2 > hosts.length;
}

async function findWithoutQuorum(probe: Probe, access: ClusterAccess, attempts: Attempts): Promise<ClusterView> {
  const outcomes = await settleWithin(0, attempts, [...attempts.keys()], probe);
  requireEvidence(outcomes);
  const clusterIds = new Set(
    outcomes.flatMap(outcome => (outcome.kind === 'no-read' ? (outcome.status?.clusterId ?? []) : [])),
  );
  if (clusterIds.size > 1)
    return await readChosen(probe, access, await surveyCluster(probe, access, { attempts }), attempts);
  const view = await observeWithoutQuorum(outcomes);
  if (view) return view;
  throw noResponseFailure(probe, outcomes, accessAdvice(probe, access));
}

/** Throws `NotMeasured` if the members that were not measured outnumber those that have failed to serve. */
function requireEvidence(outcomes: readonly Attempt[]): void {
  const unmeasured = outcomes
    .filter(outcome => outcome.kind === 'no-client')
    .filter(({ isUnmeasured }) => isUnmeasured);
  const failing = outcomes.filter(outcome => outcome.kind === 'no-read' && !outcome.client.isSpare);
  const isAnyReached = outcomes.some(outcome => outcome.kind !== 'no-client' || !outcome.unreachable);
  if (isAnyReached && unmeasured.length > failing.length) throw new NotMeasured(unmeasured);
}

/** Reads the cluster that a survey has chosen, through its own hosts. */
async function readChosen(
  probe: Probe,
  access: ClusterAccess,
  survey: Survey,
  attempts: Attempts,
): Promise<ClusterView> {
  if (survey.choice.kind === 'undecided') {
    const { candidates } = survey.choice;
    if (await isHalfRestored(probe, access, candidates)) throw withForeignClusters(undefined, []);
    throw twoHistoriesFailure(survey) ?? undecidedFailure(candidates);
  }
  const hosts = chosenCluster(survey)?.hosts ?? [];
  const foreignClusters = runningForeignClusters(survey);
  const outcomes = await settleWithin(0, attempts, hosts, probe);
  const chosenOutcomes = outcomes.filter(({ host }) => hosts.includes(host));
  const serving = chosenOutcomes.find(outcome => outcome.kind === 'answers');
  const view = serving
    ? await observeCluster(serving.client, serving.status)
    : await observeWithoutQuorum(chosenOutcomes);
  if (view) return view;
  const others = outcomes.filter(
    ({ host }) => !foreignClusters.some(foreignCluster => foreignCluster.hosts.includes(host)),
  );
  throw withForeignClusters(
    others.length > 0 ? noResponseFailure(probe, others, accessAdvice(probe, access)) : undefined,
    foreignClusters,
  );
}

/**
 * True if a restore is partway done, so that some hosts have the old cluster's data and some the new one's. Neither
 * cluster has a quorum then.
 */
async function isHalfRestored(
  probe: Probe,
  access: ClusterAccess,
  clusters: readonly FoundCluster[],
): Promise<boolean> {
  const { restore } = await readKnownCluster(probe, access);
  const isStopped = clusters.every(({ servingHosts }) => servingHosts.length === 0);
  return isStopped && clusters.some(({ id }) => id === restore?.clusterId);
}

function withForeignClusters(failure: Failure | undefined, foreignClusters: readonly FoundCluster[]): Failure {
  const found = foreignClusters.map(
    foreignCluster => `${describeCluster(foreignCluster)} is not the one that is meant`,
  );
  const message = [failure?.message ?? 'no member of etcd answers', ...found].join('; ');
  return new Failure('no-quorum', message, { choices: [seeStatus('To see the state of these clusters')] });
}

/** The timeout for `member list` on a member without a leader, which answers within milliseconds or not at all. */
const LIST_WITHOUT_LEADER_S = 1;

/**
 * Reads a cluster that has no quorum, which works because etcd 3.4 still lists its members then. Returns undefined if
 * no member returns the list.
 */
async function observeWithoutQuorum(outcomes: readonly Attempt[]): Promise<ClusterView | undefined> {
  const answering = outcomes.filter(outcome => outcome.kind === 'no-read').filter(({ status }) => status !== undefined);
  const lists = await Promise.all(answering.map(({ client, status }) => listWithoutQuorum(client, status)));
  const first = lists.findIndex(list => list !== undefined);
  const [outcome, list] = [answering[first], lists[first]];
  return outcome && list && (await observeListed(outcome.client, list, { own: outcome.status, linearizable: false }));
}

/**
 * Lists the members of a cluster without quorum. After etcd 3.4 the request times out, so a failed one is not repeated
 * until the member has a leader.
 */
async function listWithoutQuorum(client: Client, status: MemberStatus | undefined): Promise<MemberList | undefined> {
  if (status?.leaderId !== undefined) return valueIfRead(await listMembers(client));
  const { unresponsive } = client.probe.clusterCache;
  const key = `member list of ${client.probe.name} without a leader`;
  if (unresponsive.has(key)) return undefined;
  const list = valueIfRead(await listMembers(client, { timeoutS: LIST_WITHOUT_LEADER_S }));
  if (!list && !status?.version.startsWith('3.4.')) unresponsive.add(key);
  return list;
}

function noResponseFailure(probe: Probe, attempts: readonly Attempt[], advice: Advice): Failure {
  const hosts = attempts.map(a => a.host);
  const whys = attempts.map(a => (a.kind === 'answers' ? '' : `${a.host}: ${a.why}`)).join('; ');
  if (attempts.every(a => a.kind === 'no-client' && a.unreachable)) {
    const reasons = [...new Set(attempts.map(a => (a.kind === 'answers' ? '' : a.why)))];
    return new Unreachable(hosts.join(', '), reasons.length === 1 ? reasons.join() : whys);
  }
  if (NEEDS_LOGIN.test(whys))
    return new Failure('task-failed', `etcd does not accept the login: ${whys}`, {
      note: 'set etcdctl_user and etcdctl_password for the group etcd in the inventory',
    });
  if (attempts.every(a => a.kind === 'no-client'))
    return new Failure('task-failed', `etcdctl cannot be used: ${whys}`, advice);
  return new Failure('no-quorum', `no member of etcd answers: ${whys}`, {
    choices: [
      {
        purpose: 'Check etcd on its nodes',
        command: onNode(otherHost(probe, hosts[0] ?? probe.name), probe.platform.etcd.commands.status),
      },
    ],
  });
}

function accessAdvice(probe: Probe, access: ClusterAccess): Advice {
  const [first] = etcdctlHosts(probe, access);
  if (access.group !== undefined)
    return {
      note: `list the hosts of the members in the group ${access.group}; the inventory variables etcdctl_path and etcdctl_endpoints replace what is discovered`,
    };
  if (!access.via && !access.endpoints && probe.group('etcd').length === 0)
    return { note: `only ${first} was asked: name the nodes of etcd as the group etcd in the inventory, or in via` };
  return howToFindEtcdctl(first ?? probe.name);
}
