import { Unreachable } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { valuesWithin } from '../../core/limits/within.ts';
import { isDown, noteDown } from '../../host/down-hosts.ts';
import { isTimeout } from '../../host/timeouts.ts';
import type { MemberStatus } from '../model/cluster.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import type { Client } from './client.ts';
import { describeFailure, openClient, otherHost } from './client.ts';
import { readLinearizable, readStatus } from './reads.ts';
import { isElectionImpossible } from './survey/election.ts';
import { openClientOrSpare } from './survey/spare-client.ts';

/** How long to wait for an answer if members report that they have no quorum. */
const NO_QUORUM_WAIT_MS = 4000;

/** Matches etcd's errors for a missing user or a wrong password when authentication is enabled. */
export const NEEDS_LOGIN = /user name is empty|authentication failed|invalid auth token/;

const NO_LEADER = { why: 'it has no leader' };

/** The result of querying a host's own member. */
export type Attempt = { readonly host: string } & (
  | { readonly kind: 'answers'; readonly client: Client; readonly status: MemberStatus }
  /** `status` is set if etcd answers without serving reads: it is a learner, or has no quorum. */
  | {
      readonly kind: 'no-read';
      readonly client: Client;
      readonly why: string;
      readonly status?: MemberStatus | undefined;
    }
  /** `isUnmeasured` is true if one of quorate's time limits expired before etcd was queried. */
  | { readonly kind: 'no-client'; readonly why: string; readonly unreachable: boolean; readonly isUnmeasured?: boolean }
);

/** Maps each host to the query of its etcd member. */
export type Attempts = ReadonlyMap<string, Promise<Attempt>>;

/** Queries a host and records whether it answered, so that the next read does not wait for a silent host. */
export async function askHost(probe: Probe, host: string, access: ClusterAccess): Promise<Attempt> {
  const { unresponsive } = probe.clusterCache;
  const done = await attemptOn(probe, host, access);
  if (done.kind === 'no-client' && done.isUnmeasured) return done;
  if (done.kind === 'answers') unresponsive.delete(done.host);
  else unresponsive.add(done.host);
  return done;
}

/**
 * Marks these endpoints as leaderless, so that later reads do not wait for an election. Call it if the quorum is known
 * to be lost.
 */
export function noteLeaderless({ probe, endpoints }: Client): void {
  probe.clusterCache.unresponsive.add(`leader of ${endpoints.join()}`);
}

/**
 * Makes a linearizable read. If the member has no leader, an election may be under way, so the first call waits for the
 * read. Later calls fail at once until the member has had a leader again.
 */
async function readWithQuorum(client: Client, status: MemberStatus): Promise<ValueOrReason<true>> {
  const { unresponsive, lastClient } = client.probe.clusterCache;
  const key = `leader of ${client.endpoints.join()}`;
  const isLeaderless = status.leaderId === undefined;
  if (isLeaderless && unresponsive.has(key)) return NO_LEADER;
  // If this process has seen a quorum, the other voters may only be restarting.
  const mayBeLost = isLeaderless && lastClient.size === 0;
  const read = await (mayBeLost ? readUnlessElectionImpossible(client, status) : readLinearizable(client));
  if ('why' in read && !NEEDS_LOGIN.test(read.why)) unresponsive.add(key);
  else unresponsive.delete(key);
  return read;
}

/** Makes a linearizable read, but stops waiting for it once it is clear that no leader can be elected. */
function readUnlessElectionImpossible(client: Client, status: MemberStatus): Promise<ValueOrReason<true>> {
  const read = readLinearizable(client);
  const impossible = orNothing(() => isElectionImpossible(client.probe, status));
  return Promise.race([read, impossible.then(isImpossible => (isImpossible ? NO_LEADER : read))]);
}

async function attemptOn(probe: Probe, host: string, access: ClusterAccess): Promise<Attempt> {
  try {
    // The nodes that a restore names need not be members yet.
    const open = access.via ? openClientOrSpare : openClient;
    const client = await open(otherHost(probe, host), access);
    if (client.isSpare)
      return { host, kind: 'no-read', client, why: `it runs no etcd, and has no module ${access.module}` };
    if (client.endpoints.length === 0) return { host, kind: 'no-client', why: 'it has no etcd', unreachable: false };
    let why = '';
    let reported: MemberStatus | undefined;
    for (const endpoint of client.endpoints) {
      const endpointClient = { ...client, endpoints: [endpoint] };
      const status = await readStatus(endpointClient, endpointClient.endpoints);
      if ('value' in status && status.value.role === 'learner')
        return { host, kind: 'no-read', client: endpointClient, why: 'it is a learner', status: status.value };
      if ('value' in status) reported = status.value;
      else if (status.lacksProgram) return { host, kind: 'no-client', why: status.why, unreachable: false };
      const read = 'value' in status ? await readWithQuorum(endpointClient, status.value) : status;
      if ('value' in status && 'value' in read)
        return { host, kind: 'answers', client: endpointClient, status: status.value };
      if ('why' in read) why = read.why;
      if ('why' in read && read.isUnmeasured)
        return { host, kind: 'no-client', why, unreachable: false, isUnmeasured: true };
      // An authentication error does not show whether there is a quorum.
      if (NEEDS_LOGIN.test(why)) return { host, kind: 'no-client', why, unreachable: false };
    }
    return { host, kind: 'no-read', client, why, status: reported };
  } catch (error) {
    // A host that is busy, or that rejects the login, is not down.
    if (error instanceof Unreachable && error.presence === 'unknown')
      noteDown(probe.clusterCache, host, { isMissed: true });
    // Strip the host name from the reason, because it is reported separately.
    const why = describeFailure(error);
    const prefix = `${host}: `;
    return {
      host,
      kind: 'no-client',
      why: why.startsWith(prefix) ? why.slice(prefix.length) : why,
      unreachable: error instanceof Unreachable,
      isUnmeasured: isTimeout(error),
    };
  }
}

export type SuccessfulAttempt = Extract<Attempt, { kind: 'answers' }>;

/**
 * Returns the first successful attempt, or undefined once all have failed or most hosts report no quorum. One such
 * report is not enough, because that host may be cut off. `responsiveHosts` lists the hosts that answered the last
 * read.
 */
export async function firstSuccessfulAttempt(
  attempts: Attempts,
  responsiveHosts: readonly string[],
  probe: Probe,
): Promise<SuccessfulAttempt | undefined> {
  const finished = new AbortController();
  const late = probe.clock
    .sleep(NO_QUORUM_WAIT_MS, AbortSignal.any([probe.signal, finished.signal]))
    .then(() => untilMostReportNoQuorum(attempts, responsiveHosts))
    .then(() => undefined);
  late.catch(() => undefined);
  try {
    return await Promise.race([firstOf('answers', attempts), late]);
  } finally {
    finished.abort();
  }
}

/** Resolves once most hosts have reported no quorum, or the queries to all `responsiveHosts` hosts have finished. */
async function untilMostReportNoQuorum(attempts: Attempts, responsiveHosts: readonly string[]): Promise<void> {
  const enough = Promise.withResolvers<void>();
  let noQuorumCount = 0;
  const results = [...attempts].map(async ([host, attempt]) => {
    if ((await attempt).kind === 'no-read') noQuorumCount += 1;
    if (noQuorumCount > attempts.size / 2) enough.resolve();
    return host;
  });
  // Avoid an unhandled rejection if a query that is no longer awaited gets cancelled.
  Promise.all(results).catch(() => undefined);
  const awaited = results.filter((_, i) => responsiveHosts.includes([...attempts.keys()][i] ?? ''));
  // If no host answered last time, the first answer now is enough.
  const first = awaited.length > 0 ? Promise.all(awaited) : firstOf('no-read', attempts);
  await Promise.race([enough.promise, first]);
}

/** Returns the first attempt that ends with the given kind, or undefined if none does. */
function firstOf<K extends Attempt['kind']>(
  kind: K,
  attempts: Attempts,
): Promise<Extract<Attempt, { kind: K }> | undefined> {
  const hasKind = (attempt: Attempt): attempt is Extract<Attempt, { kind: K }> => attempt.kind === kind;
  const wanted = [...attempts.values()].map(async attempt => {
    const done = await attempt;
    if (!hasKind(done)) throw new Error(done.kind);
    return done;
  });
  return Promise.any(wanted).catch(async (): Promise<undefined> => {
    // If an attempt was cancelled, this rethrows the cancellation.
    await Promise.all(attempts.values());
    return undefined;
  });
}

/** Filters out the hosts that this process has failed to log in to, so that reads do not wait for them. */
export function reachableHosts(probe: Probe, hosts: readonly string[]): readonly string[] {
  return hosts.filter(host => !isDown(probe, host));
}

/** Returns the result of each attempt once the hosts in `waitedFor` have finished, or after `limitMs` at the latest. */
export async function settleWithin(
  limitMs: number,
  attempts: Attempts,
  waitedFor: readonly string[],
  probe: Probe,
): Promise<readonly Attempt[]> {
  const results = await valuesWithin(probe, limitMs, attempts, waitedFor);
  const pending = { kind: 'no-client', why: 'it does not answer', unreachable: true } as const;
  return [...attempts.keys()].map(host => results.get(host) ?? { host, ...pending });
}
