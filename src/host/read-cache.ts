// The read cache, which spares a run from reading the same thing twice. `cache-rules.ts` decides when an entry is valid.
import { Cancelled } from '../core/failure.ts';
import type { Out, Probe, ReadCommand } from '../core/host.ts';
import type { InventoryOutputs } from '../core/inventory.ts';
import { type ClusterCache, discardStore, type Store, storeIn } from '../core/survey/cluster-cache.ts';
import {
  atLeast,
  canReuse,
  canStore,
  isConstant,
  isFresh,
  isInvalidatedBy,
  isValid,
  type LongLivedTopic,
  type Provenance,
  type Reach,
  type RunMoment,
  type Topic,
} from './cache-rules.ts';

interface CacheEntry extends Provenance {
  readonly result: Promise<unknown>;
}

type Key = string | symbol;

interface CacheQuery {
  readonly key: Key;
  readonly topic: Topic;
  /** Set if the result depends on this host alone. */
  readonly host?: string;
}

const entries: Store<Map<Key, CacheEntry>> = () => new Map();

/** Returns a cached result if it is still valid, and otherwise calls `read`. */
export async function cachedRead<T>(
  probe: Probe,
  { key, topic, host }: CacheQuery,
  read: () => Promise<T>,
): Promise<T> {
  const { clock, readPolicy = 'anew' } = probe;
  if (typeof key === 'string' && isConstant({ topic, host }, readPolicy))
    return await longCachedRead(probe, 'constant', key, read);
  const reads = storeIn(probe.clusterCache, entries);
  const last = reads.get(key);
  if (last && canReuse(last, readPolicy, clock.now())) return await join(last, probe, read);

  const result = read();
  const entry: CacheEntry = { result, topic, host, readPolicy, startedMs: clock.now(), endedMs: undefined };
  reads.set(key, entry);
  try {
    const value = await result;
    entry.endedMs = clock.now();
    return value;
  } finally {
    const isKept = entry.endedMs !== undefined && canStore(topic, readPolicy);
    if (!isKept && reads.get(key) === entry) reads.delete(key);
  }
}

export type CacheClient = Pick<Probe, 'clock' | 'clusterCache' | 'readPolicy'>;

/** Returns a function that caches a result which was read in another way. After the next wait, it has no effect. */
export function cacheWriter(cache: ClusterCache): (key: Key, read: CacheEntry) => void {
  const reads = storeIn(cache, entries);
  return (key, read) => reads.set(key, read);
}

/** Returns a cached result if it is still valid. */
export function cachedResult(
  { clock, clusterCache, readPolicy = 'anew' }: CacheClient,
  key: Key,
): Promise<unknown> | undefined {
  const last = storeIn(clusterCache, entries).get(key);
  return last && canReuse(last, readPolicy, clock.now()) ? last.result : undefined;
}

/** Caches the results that the inventory was made from, as if a dry run had read them. */
export function seedFromInventory(cache: ClusterCache, { readAtMs, outputs }: InventoryOutputs, nowMs: number): void {
  // The user may have been asked for inputs since then.
  if (!isFresh('setup', nowMs - readAtMs)) return;
  const provenance = { topic: 'setup', host: undefined, readPolicy: 'dry-run' } as const;
  for (const [key, output] of outputs)
    cacheWriter(cache)(key, {
      ...provenance,
      startedMs: readAtMs,
      endedMs: readAtMs,
      result: Promise.resolve(output),
    });
}

const prompts: Store<{ count: number }> = () => ({ count: 0 });

interface Slot<T> {
  last?: { readonly result: Promise<T>; readonly asked: RunMoment } | undefined;
}

/**
 * Like `cachedRead`, for results that seldom change. Only probes with the same host, login and environment share one.
 * A failure is not cached.
 */
export async function longCachedRead<T>(
  probe: Probe,
  topic: LongLivedTopic,
  key: string,
  read: () => Promise<T>,
): Promise<T> {
  const { name, clock, clusterCache, readPolicy = 'anew' } = probe;
  const slot = await probe.memo<Slot<T>>(JSON.stringify([topic, key]), async () => ({}));
  const writes = clusterCache.writeCounts.get(name) ?? 0;
  const now = { atMs: clock.now(), prompts: storeIn(clusterCache, prompts).count, writes };
  if (slot.last && isValid(topic, slot.last.asked, now, readPolicy)) return await join(slot.last, probe, read);

  const entry = { result: read(), asked: now };
  slot.last = entry;
  try {
    return await entry.result;
  } catch (error) {
    if (slot.last === entry) slot.last = undefined;
    throw error;
  }
}

/** Runs `read` once for all callers with the same `key` until it has finished. Do not use this for what a guard judges. */
export function coalescedRead<T>(probe: Probe, key: Key, read: () => Promise<T>): Promise<T> {
  const last = storeIn(probe.clusterCache, entries).get(key);
  const isRunning = last !== undefined && last.endedMs === undefined;
  return isRunning ? join(last, probe, read) : cachedRead(probe, { key, topic: 'data' }, read);
}

/** Runs a command on the probe's host, unless its last output is still valid. */
export async function cachedOutput(probe: Probe, topic: Topic, command: ReadCommand): Promise<Out> {
  return await cachedRead(probe, await cacheQueryFor(probe, topic, command), () =>
    withoutReadCache(probe).read(command),
  );
}

/**
 * Returns a probe that treats everything that it reads as part of the hosts' set-up, and reuses the results of earlier
 * tasks. In a real run, it reuses those of the dry run only with `takesDryRun`.
 */
export function withReadCache(direct: Probe, { takesDryRun }: { readonly takesDryRun: boolean }): Probe {
  const ask = async <T>(subject: ReadCommand | string, read: () => Promise<T>): Promise<T> =>
    await cachedRead(reusing, await cacheQueryFor(direct, 'setup', subject), read);
  const reusing: Probe = {
    ...direct,
    readPolicy: atLeast(direct.readPolicy ?? 'anew', takesDryRun ? 'planned-setup' : 'setup'),
    reuse: { direct, takesDryRun },
    read: command => ask(command, () => direct.read(command)),
    readFile: path => ask(path, () => direct.readFile(path)),
    peer: (host, options) => withReadCache(direct.peer(host, options), { takesDryRun }),
  };
  return reusing;
}

/** Returns a probe for reads whose results change by themselves. */
export const withoutReadCache = (probe: Probe): Probe =>
  probe.reuse ? { ...probe.reuse.direct, assumed: probe.assumed } : probe;

/** Invalidates the results that a command on `host` may outdate. Call this when the command begins, and when it ends. */
export function noteChange(cache: ClusterCache, host: string, reach: Reach): void {
  cache.writeCounts.set(host, (cache.writeCounts.get(host) ?? 0) + 1);
  invalidateWhere(cache, read => isInvalidatedBy(read, host, reach));
}

/** Invalidates all results but the constant ones, because the user may have changed anything during a prompt. */
export function notePrompt(cache: ClusterCache): void {
  storeIn(cache, prompts).count += 1;
  invalidateReads(cache);
}

export const countPrompts = (cache: ClusterCache): number => storeIn(cache, prompts).count;

/** Invalidates all results but the long-lived ones. Call this after a wait. */
export function invalidateReads(cache: ClusterCache): void {
  discardStore(cache, entries);
}

/** Invalidates only the readings of the members. */
export function invalidateMemberReads(cache: ClusterCache): void {
  invalidateWhere(cache, ({ topic }) => topic === 'members');
}

function invalidateWhere(cache: ClusterCache, isOutdated: (read: CacheEntry) => boolean): void {
  const reads = storeIn(cache, entries);
  for (const [key, read] of reads) if (isOutdated(read)) reads.delete(key);
}

/** Only probes with the same host, login and environment get the same key. */
export async function cacheQueryFor(probe: Probe, topic: Topic, subject: ReadCommand | string): Promise<CacheQuery> {
  const key = await probe.memo(JSON.stringify([topic, subject]), async () => Symbol());
  return { key, topic, host: probe.name };
}

/** Waits for a read that another task started. If that task is cancelled but this one is not, the read is repeated. */
async function join<T>({ result }: Pick<CacheEntry, 'result'>, { signal }: Probe, read: () => Promise<T>): Promise<T> {
  try {
    // Each key is always used with the same type.
    return (await result) as T;
  } catch (error) {
    if (error instanceof Cancelled && !signal.aborted) return await read();
    throw error;
  }
}
