import { seeStatus } from '../../core/commands/choice.ts';
import { AnswerLost, ChangeNotMade, Failure } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { type Store, storeIn } from '../../core/survey/cluster-cache.ts';
import { pause, retry } from '../../host/retry.ts';
import type { Cluster, Member, ObservedMember } from '../model/cluster.ts';
import { displayName, hasPeerUrl, isStarted, votersOf } from '../model/cluster.ts';
import type { Client } from './client.ts';
import { lastLine, runEtcdctl } from './client.ts';
import { readCluster } from './read-cluster.ts';
import { forgetMember } from './survey/remember.ts';

/** The timeout for a change exceeds the server's own limit of 7 s, so that its answer is not missed. */
const CHANGE_TIMEOUT_S = 10;

/**
 * etcd derives a member ID from the peer URLs and the current second, so a URL must not be added again in the second of
 * its removal. A voter that has served got its ID in an earlier second, so its removal does not count.
 */
const AFTER_REMOVE_MS = 2000;

/** When the run last removed a member that may have been added just before. */
const lastRemoval: Store<{ atMs: number }> = () => ({ atMs: Number.NEGATIVE_INFINITY });

/** The outcome of a change. After a timeout, a crash or a lost answer, it is unknown until the members are listed. */
export type ChangeResult =
  | { readonly kind: 'done' }
  | {
      readonly kind: 'refused' | 'unknown';
      readonly why: string;
      /** Set if etcdctl itself gave no answer, which says nothing about the member. */
      readonly isUnmeasured?: true;
    };

/**
 * Returns the failure of a change that a new reading shows not to have been made. It is `ChangeNotMade` if the cause
 * passes: etcd answers `unhealthy cluster` until its peers have been connected for 5 s.
 */
export function failureOfChange(
  what: string,
  { kind, why }: Exclude<ChangeResult, { kind: 'done' }>,
  note?: string,
): Failure {
  const isTransient = kind === 'unknown' || /unhealthy cluster|leader changed/.test(why);
  const choices = [seeStatus('To see the state of the cluster')];
  return new (isTransient ? ChangeNotMade : Failure)('task-failed', `${what}: ${why}`, { note, choices });
}

/**
 * Adds a learner. The member list decides the outcome, not the response: an add that timed out may have succeeded, and
 * "already exists" is a success if the entry is the intended one. Throws Failure `task-failed` if the server refuses.
 */
export async function addLearner(
  host: Host,
  access: ClusterAccess,
  {
    name,
    peerUrl,
    otherPeerUrls = [],
  }: { readonly name: string; readonly peerUrl: string; readonly otherPeerUrls?: readonly string[] },
): Promise<void> {
  const waitMs = storeIn(host.clusterCache, lastRemoval).atMs + AFTER_REMOVE_MS - host.clock.now();
  if (waitMs > 0) await pause(host, waitMs);
  const { client, cluster } = await readCluster(host, access);
  if (cluster.members.some(m => hasPeerUrl(m, peerUrl))) return;
  const words = ['member', 'add', name, '--learner', `--peer-urls=${[peerUrl, ...otherPeerUrls].join(',')}`];
  const outcome = await runChange(host, client, words, leaderEndpoints(cluster));
  if (outcome.kind === 'done' || (await membersAfter(host, access)).some(m => hasPeerUrl(m, peerUrl))) return;
  throw failureOfChange(`etcd did not add ${peerUrl}`, outcome, noteOnRefusedAdd(outcome.why));
}

function noteOnRefusedAdd(why: string): string | undefined {
  if (/too many learner/.test(why)) return 'promote or remove the existing learner first';
  return /unhealthy cluster/.test(why) ? 'every voter must have been connected for 5 s' : undefined;
}

/**
 * Removes a member through another member. If it is the leader, leadership moves first, which pauses writes for 0.1 s
 * instead of 2 s. Throws Failure `task-failed` if the server refuses.
 */
export async function removeMember(host: Host, access: ClusterAccess, id: string): Promise<void> {
  const { client, cluster } = await readCluster(host, access);
  const target = cluster.members.find(m => m.id === id);
  if (!target) return;
  const others = votersOf(cluster.members).filter(m => m.id !== id && m.health === 'healthy');
  const [successor] = others;
  if (cluster.leaderId === id && successor) await moveLeader(host, access, client, { from: target, to: successor });
  const otherEndpoints = others.flatMap(m => m.clientUrls);
  const endpoints = otherEndpoints.length > 0 ? otherEndpoints : client.endpoints;
  const outcome = await runChange(host, client, ['member', 'remove', id], endpoints);
  // etcd can answer `server stopped` or `member not found` even though the removal succeeded, so check the member list.
  if (outcome.kind !== 'done' && (await membersAfter(host, access)).some(m => m.id === id))
    throw failureOfChange(`etcd did not remove ${displayName(target)}`, outcome);
  await forgetMember(host, access, cluster, target);
  if (target.role === 'learner' || !isStarted(target)) storeIn(host.clusterCache, lastRemoval).atMs = host.clock.now();
}

/** Makes a member the leader, unless it already is. Throws the same errors as `moveLeader`. */
export async function transferLeadership(host: Host, access: ClusterAccess, toId: string): Promise<void> {
  const { client, cluster } = await readCluster(host, access);
  const from = cluster.members.find(m => m.id === cluster.leaderId);
  const to = cluster.members.find(m => m.id === toId);
  if (from && to && from !== to) await moveLeader(host, access, client, { from, to });
}

/**
 * Sends `move-leader` to the leader, the only member whose answer counts. Success depends on who leads afterwards.
 * Throws Failure `task-failed` if the old leader still leads.
 */
export async function moveLeader(
  host: Host,
  access: ClusterAccess,
  client: Client,
  { from, to }: { readonly from: ObservedMember; readonly to: ObservedMember },
): Promise<void> {
  const outcome = await runChange(host, client, ['move-leader', to.id], from.clientUrls);
  if (outcome.kind === 'done') return;
  const { cluster } = await readCluster(host, access);
  if (cluster.leaderId === from.id)
    throw failureOfChange(`leadership was not moved from ${displayName(from)} to ${displayName(to)}`, outcome);
}

/**
 * Runs one mutating etcdctl command on the client's host. If the response is lost, it returns the outcome `unknown`
 * instead of throwing.
 */
export async function runChange(
  host: Host,
  client: Client,
  words: readonly string[],
  endpoints: readonly string[],
): Promise<ChangeResult> {
  try {
    const out = await runEtcdctl(host, client, words, { endpoints, timeoutS: CHANGE_TIMEOUT_S });
    if (out.code === 0) return { kind: 'done' };
    const why = lastLine(out.stderr);
    const unknown = out.code !== 1 || /timed out|deadline exceeded|server stopped|connection|transport/i.test(why);
    return { kind: unknown ? 'unknown' : 'refused', why };
  } catch (error) {
    const lost = error instanceof AnswerLost || (error instanceof Failure && error.code === 'timed-out');
    if (lost) return { kind: 'unknown', why: error.message, isUnmeasured: true };
    throw error;
  }
}

/**
 * Tests that a member accepts writes, by deleting a key that never exists. Raft commits that like any write, but no key
 * changes, and neither does the revision.
 */
export async function writeThrough(host: Host, client: Client, { clientUrls }: Member): Promise<ChangeResult> {
  return await runChange(host, client, ['del', 'quorate/written-through'], clientUrls);
}

/** Lists the members after a change whose outcome is unknown. It retries while the cluster elects a leader. */
export async function membersAfter(host: Host, access: ClusterAccess): Promise<readonly Member[]> {
  const shouldRetry = (error: Error): boolean => error instanceof Failure && error.code === 'no-quorum';
  const { cluster } = await retry(host, { retries: 20, delayMs: 1000, shouldRetry }, () => readCluster(host, access));
  return cluster.members;
}

/**
 * Returns the leader's URLs. Requests to the leader need no forwarding, which 3.4 to 3.6 get wrong with authentication
 * (etcd-io/etcd #20757).
 */
export function leaderEndpoints(cluster: Cluster): readonly string[] {
  const leader = cluster.members.find(m => m.id === cluster.leaderId);
  const healthy = votersOf(cluster.members).filter(m => m.health === 'healthy');
  return (leader ?? healthy[0])?.clientUrls ?? [];
}
