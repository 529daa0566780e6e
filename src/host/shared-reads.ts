// Caches reads during a dry run, in which successive tasks make the same queries and nothing changes the results.
import type { ClusterCache, Probe } from '../core/host.ts';

interface Read {
  readonly atMs: number;
  readonly value: unknown;
}

const readsOfRuns = new WeakMap<ClusterCache, Map<string, Read>>();

/**
 * In check mode, tasks share the answer to the question `key` for `maxAgeMs`, unless the run changes something meanwhile. A real task always
 * gets a new answer.
 */
export async function sharedRead<T>(probe: Probe, key: string, maxAgeMs: number, read: () => Promise<T>): Promise<T> {
  if (!probe.check) return await read();
  const reads = readsOfRuns.get(probe.clusterCache) ?? new Map<string, Read>();
  readsOfRuns.set(probe.clusterCache, reads);
  const last = reads.get(key);
  // Each key is always used with the same type.
  if (last && probe.clock.now() - last.atMs < maxAgeMs) return last.value as T;
  const value = await read();
  reads.set(key, { atMs: probe.clock.now(), value });
  return value;
}

/** Call this whenever a host is changed. */
export function forgetSharedReads(cache: ClusterCache): void {
  readsOfRuns.delete(cache);
}
