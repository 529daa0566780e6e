// Once a run has begun to make changes, it outlasts a stall of a program or of a host's logins. Every command of the
// run passes through here, so that no module, guard or wait has to know of stalls: to them, the answer is only late.
import { AnswerLost, Unreachable } from '../core/failure.ts';
import type { Progress } from '../core/host.ts';
import type { Login } from '../core/inventory.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { type ClusterCache, type Store, storeIn } from '../core/survey/cluster-cache.ts';
import { retry, type Waiter } from './retry.ts';
import { activityOf, isTimeout } from './timeouts.ts';

/** The delay grows, because sshd may lock out a client whose logins fail in quick succession. */
const RETRIES = { retries: Infinity, delayMs: 1000, factor: 1.5, maxDelayMs: 5000 };

interface Stalls {
  /** Set by the first change. It fires when the run is aborted or over. */
  until?: AbortSignal;
  /** When each host, and each program on it, stopped answering. */
  readonly sinceMs: Map<string, number>;
  /** When a command last failed during a stall that the run outlasts. */
  lastMs: number;
  /** The number of such failures. */
  count: number;
  /** The hosts that have answered in this run, and the logins that have worked there. */
  readonly answered: Set<string>;
  /** The hosts that the run reboots or switches off, and whether each has gone down yet. */
  readonly outages: Map<string, 'expected' | 'down'>;
  /** The urgent work that is under way. */
  readonly urgencies: Set<{ readonly neededHosts: readonly string[] }>;
  /** The hosts for which urgent work has not waited. */
  readonly passedOver: Set<string>;
}

const stalls: Store<Stalls> = () => ({
  sinceMs: new Map(),
  lastMs: -Infinity,
  count: 0,
  answered: new Set(),
  outages: new Map(),
  urgencies: new Set(),
  passedOver: new Set(),
});

/** Makes the run outlast stalls from now on. */
export function beginPatience(cache: ClusterCache, until: AbortSignal): void {
  storeIn(cache, stalls).until = until;
}

/** Returns the length of a stall that the run outlasts now. */
export const patienceMs = (cache: ClusterCache): number =>
  storeIn(cache, stalls).until?.aborted === false ? LIMITS.passingStall.ms : 0;

export const hasStalledSince = (cache: ClusterCache, sinceMs: number): boolean =>
  storeIn(cache, stalls).lastMs >= sinceMs;

export const countStalls = (cache: ClusterCache): number => storeIn(cache, stalls).count;

/** Notes that these hosts are about to go down on purpose, which is not a stall. */
export function expectOutage(cache: ClusterCache, hosts: readonly string[]): void {
  for (const host of hosts) storeIn(cache, stalls).outages.set(host, 'expected');
}

/** Makes guards and proofs wait only for these hosts, until the returned function is called. */
export function beginUrgency(cache: ClusterCache, neededHosts: readonly string[]): () => void {
  const { urgencies } = storeIn(cache, stalls);
  const urgency = { neededHosts };
  urgencies.add(urgency);
  return () => void urgencies.delete(urgency);
}

/** Returns true if urgent work must do without this host, and notes that it has. */
export function passOverIfUrgent(cache: ClusterCache, host: string): boolean {
  const { urgencies, passedOver } = storeIn(cache, stalls);
  if (urgencies.size === 0 || urgencies.values().some(({ neededHosts }) => neededHosts.includes(host))) return false;
  passedOver.add(host);
  return true;
}

/** Returns the hosts that urgent work has passed over since the last call. */
export function takePassedOverHosts(cache: ClusterCache): readonly string[] {
  const { passedOver } = storeIn(cache, stalls);
  const hosts = [...passedOver];
  passedOver.clear();
  return hosts;
}

interface Request {
  readonly host: string;
  readonly login: Login | undefined;
  readonly program: string;
  /** False for a change, which is sent again only if it is known not to have reached the host. */
  readonly isRepeatable: boolean;
  /** A limit that the user has set, after which nothing is repeated. */
  readonly userLimitMs?: number | undefined;
  /** Returns true if the caller does not want to wait for a host that seems to be off. */
  mayBeDown(): boolean;
  progress(progress: Progress): void;
}

/**
 * Repeats `send` while it meets a stall, until an attempt that began after the run's patience has failed too. A host or
 * a program that had stopped answering before the first change, or has used up that time, gets none until it answers.
 * Neither does a host to which the run has never logged in.
 */
export function outlastStall<T>(
  { clusterCache, ...waiter }: Required<Waiter>,
  { host, login, program, isRepeatable, userLimitMs = Infinity, mayBeDown, progress }: Request,
  send: (attempt: number) => Promise<T>,
): Promise<T> {
  const state = storeIn(clusterCache, stalls);
  const { clock } = waiter;
  const subjects = [host, `${program} on ${host}`];
  const loginKey = [host, login?.address, login?.port, login?.user].join();
  const isPatient = patienceMs(clusterCache) > 0;
  const beganMs = clock.now();
  let sentMs = beganMs;
  const mayBeStall = (error: Error): boolean => {
    if (!(error instanceof Unreachable)) return isTimeout(error) || error instanceof AnswerLost;
    if (isTimeout(error)) return state.answered.has(host);
    if (!state.outages.has(host)) return state.answered.has(loginKey) && !mayBeDown();
    state.outages.set(host, 'down');
    return false;
  };
  const shouldRetry = (error: Error): boolean => {
    if (!mayBeStall(error)) return false;
    const earlier = subjects.flatMap(subject => state.sinceMs.get(subject) ?? []);
    const sinceMs = Math.min(isPatient ? beganMs : -Infinity, ...earlier);
    for (const subject of subjects) state.sinceMs.set(subject, sinceMs);
    if (sentMs - sinceMs >= patienceMs(clusterCache)) return false;
    state.lastMs = clock.now();
    state.count += 1;
    return (isRepeatable || error instanceof Unreachable) && clock.now() - sinceMs < userLimitMs;
  };
  const onWait = (): void =>
    progress({ text: `${host} has not answered in time while quorate was ${activityOf(program)}; trying again` });
  return retry(waiter, { ...RETRIES, shouldRetry, onWait }, async attempt => {
    sentMs = clock.now();
    const result = await send(attempt);
    for (const subject of subjects) state.sinceMs.delete(subject);
    state.answered.add(host).add(loginKey);
    if (state.outages.get(host) === 'down') state.outages.delete(host);
    return result;
  });
}
