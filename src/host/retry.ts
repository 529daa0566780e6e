// Helpers for retrying and polling, both built on p-retry.
import pRetry from 'p-retry';
import { Cancelled } from '../core/failure.ts';
import type { Clock } from '../core/host.ts';
import type { ClusterCache } from '../core/survey/cluster-cache.ts';
import { forgetSharedReads } from './shared-reads.ts';

export interface Waiter {
  readonly clock: Clock;
  /** Ends a wait between two attempts with `Cancelled`. It never discards the result of an attempt. */
  readonly signal: AbortSignal;
  /** If given, nothing that was read before a wait is reused after it. */
  readonly clusterCache?: ClusterCache;
}

/** Waits for something to happen on the hosts. */
export async function pause({ clock, signal, clusterCache }: Waiter, ms: number): Promise<void> {
  await clock.sleep(ms, signal);
  if (clusterCache) forgetSharedReads(clusterCache);
}

export interface RetryOptions {
  readonly retries: number;
  /** The delay before the first retry. Each later delay is `factor` times the previous one. */
  readonly delayMs: number;
  readonly factor?: number;
  /** The longest delay. By default there is no limit. */
  readonly mostDelayMs?: number;
  shouldRetry(error: Error): boolean;
  onWait?(error: Error, attempt: number, waitMs: number): void;
}

/**
 * Calls `attempt` with the attempt number, starting at 1, until it succeeds. If the retries run out, it throws the last
 * error.
 */
export async function retry<T>(
  { clock, signal, clusterCache }: Waiter,
  { retries, delayMs, factor = 1, mostDelayMs = Infinity, shouldRetry, onWait }: RetryOptions,
  attempt: (number: number) => Promise<T>,
): Promise<T> {
  const waiting = new AbortController();
  const cancel = (): void => waiting.abort(new Cancelled('the wait was ended'));
  const run = (number: number): Promise<T> => {
    signal.removeEventListener('abort', cancel);
    if (number > 1 && clusterCache) forgetSharedReads(clusterCache);
    return attempt(number);
  };
  return await pRetry(run, {
    retries,
    factor,
    minTimeout: clock.isReal ? Math.max(0, delayMs) : 0,
    maxTimeout: mostDelayMs,
    signal: waiting.signal,
    async shouldRetry({ error, attemptNumber, retryDelay }) {
      if (!shouldRetry(error)) return false;
      // p-retry uses only real timers, so a simulated clock must be advanced explicitly.
      const waitMs = clock.isReal ? retryDelay : Math.min(delayMs * factor ** (attemptNumber - 1), mostDelayMs);
      onWait?.(error, attemptNumber, waitMs);
      if (!clock.isReal) await clock.sleep(waitMs, signal);
      else if (signal.aborted) cancel();
      else signal.addEventListener('abort', cancel, { once: true });
      return true;
    },
  });
}

/** The callback of `poll` returns this to be called again. */
export const AGAIN = Symbol('again');

/** The callback returns this instead if it knows when the next call is due, such as at the end of a period. */
export class AgainIn {
  readonly ms: number;

  constructor(ms: number) {
    this.ms = Math.max(0, Math.ceil(ms));
  }
}

type Look<T> = () => Promise<T | typeof AGAIN | AgainIn>;

const FIRST_WAIT_MS = 100;

const NOT_YET = new Error('the awaited state is not reached yet');

/**
 * Calls `look` every `everyMs` until it throws or returns something other than `AGAIN`. It must enforce its own time
 * limit by throwing.
 */
export function poll<T>(waiter: Waiter, everyMs: number, look: Look<T>): Promise<T> {
  return pollWith(waiter, { delayMs: everyMs }, look);
}

/**
 * Like `poll`, for a state that is often reached within moments. The first wait is short, and each one doubles until it
 * is `everyMs`.
 */
export function pollEagerly<T>(waiter: Waiter, everyMs: number, look: Look<T>): Promise<T> {
  return pollWith(waiter, { delayMs: FIRST_WAIT_MS, factor: 2, mostDelayMs: everyMs }, look);
}

async function pollWith<T>(
  waiter: Waiter,
  delays: Pick<RetryOptions, 'delayMs' | 'factor' | 'mostDelayMs'>,
  look: Look<T>,
): Promise<T> {
  const options = { ...delays, retries: Infinity, shouldRetry: (error: Error) => error === NOT_YET };
  return await retry(waiter, options, async () => {
    let found = await look();
    for (; found instanceof AgainIn; found = await look()) await pause(waiter, found.ms);
    if (found === AGAIN) throw NOT_YET;
    return found;
  });
}

/**
 * Runs the check `ask` up to `times` times. Returns undefined as soon as the check passes, or else the message of its
 * last failure.
 */
export async function lastObjection(
  waiter: Waiter,
  { times, everyMs }: { readonly times: number; readonly everyMs: number },
  ask: () => Promise<string | undefined>,
): Promise<string | undefined> {
  let asked = 0;
  return await poll(waiter, everyMs, async () => {
    const objection = await ask();
    asked += 1;
    return objection === undefined || asked === times ? objection : AGAIN;
  });
}
