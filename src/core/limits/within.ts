import type { Clock } from '../host.ts';
import { NOT_NEEDED } from '../timer.ts';

export interface Waiter {
  readonly clock: Clock;
  readonly signal?: AbortSignal;
}

/**
 * Returns the result of `work`, or undefined if it takes longer than `limitMs`. Throws `Cancelled` if the signal fires
 * first. The work itself is never stopped.
 */
export async function within<T>({ clock, signal }: Waiter, limitMs: number, work: Promise<T>): Promise<T | undefined> {
  const ended = new AbortController();
  const limit = clock.sleep(limitMs, signal ? AbortSignal.any([signal, ended.signal]) : ended.signal);
  try {
    return await Promise.race([work, limit.then(() => undefined)]);
  } finally {
    ended.abort(NOT_NEEDED);
  }
}

/**
 * Waits for the promises with the keys `awaited`, for at most `limitMs`, and returns all values that have arrived by
 * then, or by the time that the signal fires. The remaining work continues in the background.
 */
export async function valuesWithin<T>(
  waiter: Waiter,
  limitMs: number,
  pending: ReadonlyMap<string, Promise<T>>,
  awaited: readonly string[] = [...pending.keys()],
): Promise<ReadonlyMap<string, T>> {
  const arrived = new Map<string, T>();
  const arrivals = new Map([...pending].map(([key, work]) => [key, work.then(value => arrived.set(key, value))]));
  // Work that nobody waits for is cancelled when the command ends.
  for (const arrival of arrivals.values()) arrival.catch(() => undefined);
  try {
    await within(waiter, limitMs, Promise.all(awaited.map(key => arrivals.get(key))));
  } catch (error) {
    if (!waiter.signal?.aborted) throw error;
  }
  return new Map(arrived);
}
