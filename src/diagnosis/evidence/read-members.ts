import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing, rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { hostOfMember } from '../../core/survey/placement.ts';
import { noteLeaderless } from '../../etcd/client/ask-hosts.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { type ClusterView, readCluster } from '../../etcd/client/read-cluster.ts';
import { listMembers, readStatus } from '../../etcd/client/reads.ts';
import { observeCluster } from '../../etcd/client/survey/observe.ts';
import { placeMembers } from '../../etcd/client/survey/placement.ts';
import { membersInLogs } from '../checks/presumed.ts';
import { runningLoneFounder } from '../checks/split/lone-founder.ts';
import type { NodeState } from '../situation.ts';
import type { Memory } from './memory.ts';

/** The cluster as its members report it, or the failure that prevented reading it. */
export type ClusterReading = ClusterView | { readonly failure: Failure };

/**
 * Reads the cluster's members. `via` limits the hosts that are asked; by default, all hosts of the probe's cluster are
 * used.
 */
export async function readMembers(probe: Probe, via: readonly string[] = []): Promise<ClusterReading> {
  try {
    return await readCluster(probe, { ...probe.cluster.access, ...(via.length > 0 && { via }) });
  } catch (failure) {
    rethrowUnlessFailure(failure);
    return { failure };
  }
}

/** The timeout for requesting the member list from a member without a leader. etcd 3.5 never answers such a request. */
const LIST_WITHOUT_LEADER_S = 1;

/**
 * Reads the cluster from the remaining members on `hosts` when etcd is known to be down on most other hosts. It avoids
 * waiting for requests that need a quorum. Returns undefined if a member has a leader, or if none answers.
 */
export async function readLastMembers(probe: Probe, hosts: readonly string[]): Promise<ClusterReading | undefined> {
  const access = { ...probe.cluster.access, via: hosts };
  return await orNothing(async () => {
    const clients = await Promise.all(hosts.map(host => openClient(otherHost(probe, host), access)));
    const told = await Promise.all(clients.map(client => readStatus(client, client.endpoints)));
    const isLeaderless = (one: (typeof told)[number]): boolean => 'value' in one && one.value.leaderId === undefined;
    if (!told.every(isLeaderless)) return undefined;
    for (const client of clients) noteLeaderless(client);
    const timeoutS = LIST_WITHOUT_LEADER_S;
    const lists = await Promise.all(clients.map(client => listMembers(client, { timeoutS })));
    const client = clients.find((_, i) => 'value' in (lists[i] ?? {}));
    if (!client) return { failure: new Failure('no-quorum', `etcd on ${hosts.join(', ')} has no leader`) };
    const view = await observeCluster(client);
    await placeMembers(client.probe, probe.cluster.access, view.cluster.members);
    return view;
  });
}

/**
 * Reads the members, ignoring a node that has begun an empty cluster of its own. `early` is the read that began before the
 * nodes were examined.
 */
export async function readAgreedMembers(
  probe: Probe,
  nodes: readonly NodeState[],
  listed: readonly string[],
  early: Promise<ClusterReading>,
): Promise<ClusterReading> {
  const namesOf = (isMeant: (node: NodeState) => unknown): readonly string[] =>
    nodes.filter(isMeant).map(({ name }) => name);
  // Do not ask a member that has formed its own cluster, because it would answer instead of the others. If no node is
  // set up to run etcd, ask the nodes that hold data.
  const founder = runningLoneFounder(nodes);
  const mayRun = ({ report }: NodeState) =>
    listed.length > 0 ? !report || report.unit.exists || report.unit.hasProcess : report?.data.owner;
  const via = namesOf(node => node !== founder && mayRun(node));
  const running = namesOf(({ name, report }) => via.includes(name) && report?.unit.state === 'active');
  const ended = namesOf(
    ({ name, report, isSlow, loginProblem }) =>
      via.includes(name) && (report ? !running.includes(name) : !isSlow && !loginProblem),
  );
  const last = ended.length > via.length / 2 && running.length > 0 ? await readLastMembers(probe, running) : undefined;
  const seen = last ?? (await (founder || listed.length === 0 ? readMembers(probe, via) : early));
  // Retry if running members did not answer, because a busy machine can make them miss the timeout.
  const isInDoubt =
    'failure' in seen
      ? running.length > via.length / 2
      : seen.cluster.members.some(
          member => !member.status && !member.isClosed && running.includes(nodeOf(probe, member) ?? ''),
        );
  return isInDoubt ? await readMembers(probe, via) : seen;
}

/**
 * Returns the members named in the logs of the cluster's nodes, or else the members seen at the previous status check.
 */
export function lastKnownMembers(
  nodes: readonly NodeState[],
  memory: Memory,
  probe: Probe,
): readonly { node: string | undefined }[] {
  const { clusterId } = memory.seen;
  const ofCluster = nodes.filter(({ report }) => clusterId === '' || report?.data.owner?.clusterId === clusterId);
  const named = membersInLogs(ofCluster).map(({ id, peerUrls }) => hostOfMember(probe, id, peerUrls));
  return (named.length > 0 ? named : memory.hosts.map(({ name }) => probe.hostAt(name))).map(node => ({ node }));
}
