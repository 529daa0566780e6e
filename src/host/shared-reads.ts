// Lets the tasks of a run share the results of reads from hosts, as long as the run has changed nothing.
import { Cancelled } from '../core/failure.ts';
import type { ClusterCache, Out, Probe, ReadCommand } from '../core/host.ts';

interface Read {
  readonly answer: Promise<unknown>;
  /** The time until which other callers may reuse the result. */
  readonly untilMs: number;
  readonly isFinished: boolean;
}

type Key = string | symbol;

/** Reads that begin within this time of each other count as simultaneous. */
const SIMULTANEOUS_MS = 20;

const readsOfRuns = new WeakMap<ClusterCache, Map<Key, Read>>();

/**
 * Runs `read` once for all simultaneous callers with the same `key`. In check mode, later tasks reuse the result for
 * `maxAgeMs`. In a real run, a task never gets the result of a read that had finished before the call.
 */
export async function sharedRead<T>(probe: Probe, key: Key, maxAgeMs: number, read: () => Promise<T>): Promise<T> {
  const { clock, check, clusterCache } = probe;
  const reads = readsOfRuns.get(clusterCache) ?? new Map<Key, Read>();
  readsOfRuns.set(clusterCache, reads);
  const last = reads.get(key);
  if (last && clock.now() < last.untilMs && (check || !last.isFinished)) return await join(last, probe, read);

  const answer = read();
  reads.set(key, { answer, untilMs: clock.now() + SIMULTANEOUS_MS, isFinished: false });
  const value = await answer.finally(() => reads.delete(key));
  if (check) reads.set(key, { answer, untilMs: clock.now() + maxAgeMs, isFinished: true });
  return value;
}

/** Runs `read` once for all callers with the same `key` until it has finished. Do not use this for what a guard judges. */
export async function joinedRead<T>(probe: Probe, key: Key, read: () => Promise<T>): Promise<T> {
  const reads = readsOfRuns.get(probe.clusterCache) ?? new Map<Key, Read>();
  readsOfRuns.set(probe.clusterCache, reads);
  const last = reads.get(key);
  if (last) return await join(last, probe, read);
  const answer = read();
  reads.set(key, { answer, untilMs: Number.POSITIVE_INFINITY, isFinished: false });
  return await answer.finally(() => reads.delete(key));
}

/** Runs a command through `sharedRead`. Only probes with the same host, login and environment share its output. */
export async function sharedOutput(probe: Probe, command: ReadCommand, maxAgeMs: number): Promise<Out> {
  const key = await probe.memo(JSON.stringify(command), async () => Symbol());
  return await sharedRead(probe, key, maxAgeMs, () => probe.read(command));
}

/**
 * Like `sharedRead`, but the first caller in the real run may also reuse the dry run's result, if the run has neither
 * prompted nor taken the etcd lock since. Do not use this for anything on which a guard relies.
 */
export async function inheritedRead<T>(probe: Probe, key: Key, maxAgeMs: number, read: () => Promise<T>): Promise<T> {
  const reads = readsOfRuns.get(probe.clusterCache);
  const last = reads?.get(key);
  if (probe.check || !last || probe.clock.now() >= last.untilMs) return await sharedRead(probe, key, maxAgeMs, read);
  reads?.delete(key);
  return await join(last, probe, read);
}

/** Waits for a read that another task started. If that task is cancelled but this one is not, the read is repeated. */
async function join<T>({ answer }: Read, { signal }: Probe, read: () => Promise<T>): Promise<T> {
  try {
    // Each key is always used with the same type.
    return (await answer) as T;
  } catch (error) {
    if (error instanceof Cancelled && !signal.aborted) return await read();
    throw error;
  }
}

/** Discards the shared read results. Call this whenever a host is changed, and after a prompt. */
export function forgetSharedReads(cache: ClusterCache): void {
  readsOfRuns.delete(cache);
}
