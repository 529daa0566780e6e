import type { Probe } from '../host.ts';

/**
 * Waits for the promises with the keys `awaited`, for at most `limitMs`, and returns all values that have arrived by
 * then. The remaining work continues in the background.
 */
export async function valuesWithin<T>(
  { clock, signal }: Pick<Probe, 'clock' | 'signal'>,
  limitMs: number,
  pending: ReadonlyMap<string, Promise<T>>,
  awaited: readonly string[] = [...pending.keys()],
): Promise<ReadonlyMap<string, T>> {
  const arrived = new Map<string, T>();
  const arrivals = new Map([...pending].map(([key, work]) => [key, work.then(value => arrived.set(key, value))]));
  // Work that nobody waits for is cancelled when the command ends.
  for (const arrival of arrivals.values()) arrival.catch(() => undefined);
  const enough = new AbortController();
  const limit = clock.sleep(limitMs, AbortSignal.any([signal, enough.signal])).catch(() => undefined);
  await Promise.race([Promise.all(awaited.map(key => arrivals.get(key))), limit]).finally(() => enough.abort());
  return new Map(arrived);
}
