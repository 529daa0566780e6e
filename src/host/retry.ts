// Repeats an attempt with p-retry, on the real clock or a simulated one.
import pRetry from 'p-retry';
import { Cancelled, ChangeNotMade } from '../core/failure.ts';
import type { Clock } from '../core/host.ts';
import type { ClusterCache } from '../core/survey/cluster-cache.ts';
import { invalidateReads } from './read-cache.ts';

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
  if (clusterCache) invalidateReads(clusterCache);
}

export interface RetryOptions {
  readonly retries: number;
  /** The delay before the first retry. Each later delay is `factor` times the previous one. */
  readonly delayMs: number;
  readonly factor?: number;
  /** The longest delay. By default there is no limit. */
  readonly maxDelayMs?: number;
  shouldRetry(error: Error): boolean;
  onWait?(error: Error, attempt: number, waitMs: number): void;
}

/** These retries outlast the 5 s for which etcd refuses changes of members after a peer has connected. */
export const WHILE_NOT_MADE: RetryOptions = {
  retries: 5,
  delayMs: 2000,
  shouldRetry: error => error instanceof ChangeNotMade,
};

/** A change for `sendUntilMade`. Both functions return undefined as long as the change is still needed. */
export interface RepeatableChange<T> {
  send(): Promise<{ readonly result: T } | undefined>;
  /** `wasRejected` is true after `ChangeNotMade`. A change that lacks this function is not sent again after that. */
  readonly observeAgain?: ((wasRejected: boolean) => Promise<{ readonly result: T } | undefined>) | undefined;
}

/** Sends a change until it is made. It is never sent again before the state has been observed anew. */
export function sendUntilMade<T>(waiter: Waiter, { send, observeAgain }: RepeatableChange<T>): Promise<T> {
  const options = observeAgain ? WHILE_NOT_MADE : { ...WHILE_NOT_MADE, retries: 0 };
  return retry(waiter, options, async number => {
    let made = number > 1 ? await observeAgain?.(true) : undefined;
    while (!made) made = (await send()) ?? (await observeAgain?.(false));
    return made.result;
  });
}

/**
 * Calls `attempt` with the attempt number, starting at 1, until it succeeds. If the retries run out, it throws the last
 * error.
 */
export function retry<T>(
  { clock, signal, clusterCache }: Waiter,
  { retries, delayMs, factor = 1, maxDelayMs = Infinity, shouldRetry, onWait }: RetryOptions,
  attempt: (number: number) => Promise<T>,
): Promise<T> {
  const waiting = new AbortController();
  const cancel = (): void => waiting.abort(new Cancelled('the wait was ended'));
  const run = (number: number): Promise<T> => {
    signal.removeEventListener('abort', cancel);
    if (number > 1 && clusterCache) invalidateReads(clusterCache);
    return attempt(number);
  };
  return pRetry(run, {
    retries,
    factor,
    minTimeout: clock.isReal ? Math.max(0, delayMs) : 0,
    maxTimeout: maxDelayMs,
    signal: waiting.signal,
    async shouldRetry({ error, attemptNumber, retryDelay }) {
      if (!shouldRetry(error)) return false;
      // p-retry uses only real timers, so a simulated clock must be advanced explicitly.
      const waitMs = clock.isReal ? retryDelay : Math.min(delayMs * factor ** (attemptNumber - 1), maxDelayMs);
      onWait?.(error, attemptNumber, waitMs);
      if (!clock.isReal) await clock.sleep(waitMs, signal);
      else if (signal.aborted) cancel();
      else signal.addEventListener('abort', cancel, { once: true });
      return true;
    },
  });
}
