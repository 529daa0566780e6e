// The read cache, which spares a run from reading the same thing twice. `cache-rules.ts` decides when an entry is valid.
import { Cancelled } from '../core/failure.ts';
import type { Out, Probe, ReadCommand } from '../core/host.ts';
import type { InventoryAnswers } from '../core/inventory.ts';
import { type ClusterCache, discardStore, type Store, storeIn } from '../core/survey/cluster-cache.ts';
import {
  atLeast,
  isConstant,
  isFresh,
  isOutdatedBy,
  type LastingTopic,
  mayLeave,
  mayTake,
  type Provenance,
  type Reach,
  type RunMoment,
  stillStands,
  type Topic,
} from './freshness.ts';

interface Read extends Provenance {
  readonly answer: Promise<unknown>;
}

type Key = string | symbol;

interface Question {
  readonly key: Key;
  readonly topic: Topic;
  /** Set if the result depends on this host alone. */
  readonly host?: string;
}

const answers: Store<Map<Key, Read>> = () => new Map();

/** Returns a cached result if it is still valid, and otherwise calls `read`. */
export async function sharedRead<T>(probe: Probe, { key, topic, host }: Question, read: () => Promise<T>): Promise<T> {
  const { clock, readPolicy = 'anew' } = probe;
  if (typeof key === 'string' && isConstant({ topic, host }, readPolicy))
    return await lastingRead(probe, 'constant', key, read);
  const reads = storeIn(probe.clusterCache, answers);
  const last = reads.get(key);
  if (last && mayTake(last, readPolicy, clock.now())) return await join(last, probe, read);

  const answer = read();
  const own: Read = { answer, topic, host, readPolicy, startedMs: clock.now(), endedMs: undefined };
  reads.set(key, own);
  try {
    const value = await answer;
    own.endedMs = clock.now();
    return value;
  } finally {
    const isKept = own.endedMs !== undefined && mayLeave(topic, readPolicy);
    if (!isKept && reads.get(key) === own) reads.delete(key);
  }
}

export type Asker = Pick<Probe, 'clock' | 'clusterCache' | 'readPolicy'>;

/** Returns a function that caches a result which was read in another way. After the next wait, it has no effect. */
export function answerKeeper(cache: ClusterCache): (key: Key, read: Read) => void {
  const reads = storeIn(cache, answers);
  return (key, read) => reads.set(key, read);
}

/** Returns a cached result if it is still valid. */
export function standingAnswer(
  { clock, clusterCache, readPolicy = 'anew' }: Asker,
  key: Key,
): Promise<unknown> | undefined {
  const last = storeIn(clusterCache, answers).get(key);
  return last && mayTake(last, readPolicy, clock.now()) ? last.answer : undefined;
}

/** Caches the results that the inventory was made from, as if a dry run had read them. */
export function inheritAnswers(cache: ClusterCache, { readAtMs, outputs }: InventoryAnswers, nowMs: number): void {
  // The user may have been asked for inputs since then.
  if (!isFresh('setup', nowMs - readAtMs)) return;
  const provenance = { topic: 'setup', host: undefined, readPolicy: 'dry-run' } as const;
  for (const [key, output] of outputs)
    answerKeeper(cache)(key, {
      ...provenance,
      startedMs: readAtMs,
      endedMs: readAtMs,
      answer: Promise.resolve(output),
    });
}

const prompts: Store<{ count: number }> = () => ({ count: 0 });

interface Slot<T> {
  last?: { readonly answer: Promise<T>; readonly asked: RunMoment } | undefined;
}

/**
 * Like `sharedRead`, for results that seldom change. Only probes with the same host, login and environment share one.
 * A failure is not cached.
 */
export async function lastingRead<T>(
  probe: Probe,
  topic: LastingTopic,
  key: string,
  read: () => Promise<T>,
): Promise<T> {
  const { name, clock, clusterCache, readPolicy = 'anew' } = probe;
  const slot = await probe.memo<Slot<T>>(JSON.stringify([topic, key]), async () => ({}));
  const writes = clusterCache.writeCounts.get(name) ?? 0;
  const now = { atMs: clock.now(), prompts: storeIn(clusterCache, prompts).count, writes };
  if (slot.last && stillStands(topic, slot.last.asked, now, readPolicy)) return await join(slot.last, probe, read);

  const own = { answer: read(), asked: now };
  slot.last = own;
  try {
    return await own.answer;
  } catch (error) {
    if (slot.last === own) slot.last = undefined;
    throw error;
  }
}

/** Runs `read` once for all callers with the same `key` until it has finished. Do not use this for what a guard judges. */
export function joinedRead<T>(probe: Probe, key: Key, read: () => Promise<T>): Promise<T> {
  const last = storeIn(probe.clusterCache, answers).get(key);
  const isRunning = last !== undefined && last.endedMs === undefined;
  return isRunning ? join(last, probe, read) : sharedRead(probe, { key, topic: 'data' }, read);
}

/** Runs a command on the probe's host, unless its last output is still valid. */
export async function sharedOutput(probe: Probe, topic: Topic, command: ReadCommand): Promise<Out> {
  return await sharedRead(probe, await questionTo(probe, topic, command), () => withoutReuse(probe).read(command));
}

/**
 * Returns a probe that treats everything that it reads as part of the hosts' set-up, and reuses the results of earlier
 * tasks. In a real run, it reuses those of the dry run only with `takesDryRun`.
 */
export function reusingReads(direct: Probe, { takesDryRun }: { readonly takesDryRun: boolean }): Probe {
  const ask = async <T>(subject: ReadCommand | string, read: () => Promise<T>): Promise<T> =>
    await sharedRead(reusing, await questionTo(direct, 'setup', subject), read);
  const reusing: Probe = {
    ...direct,
    readPolicy: atLeast(direct.readPolicy ?? 'anew', takesDryRun ? 'planned-setup' : 'setup'),
    reuse: { direct, takesDryRun },
    read: command => ask(command, () => direct.read(command)),
    readFile: path => ask(path, () => direct.readFile(path)),
    peer: (host, options) => reusingReads(direct.peer(host, options), { takesDryRun }),
  };
  return reusing;
}

/** Returns a probe for reads whose results change by themselves. */
export const withoutReuse = (probe: Probe): Probe =>
  probe.reuse ? { ...probe.reuse.direct, assumed: probe.assumed } : probe;

/** Invalidates the results that a command on `host` may outdate. Call this when the command begins, and when it ends. */
export function noteChange(cache: ClusterCache, host: string, reach: Reach): void {
  cache.writeCounts.set(host, (cache.writeCounts.get(host) ?? 0) + 1);
  forgetWhere(cache, read => isOutdatedBy(read, host, reach));
}

/** Invalidates all results but the constant ones, because the user may have changed anything during a prompt. */
export function notePrompt(cache: ClusterCache): void {
  storeIn(cache, prompts).count += 1;
  forgetSharedReads(cache);
}

/** Invalidates all results but the long-lived ones. Call this after a wait. */
export function forgetSharedReads(cache: ClusterCache): void {
  discardStore(cache, answers);
}

/** Invalidates only the readings of the members. */
export function forgetLiveReads(cache: ClusterCache): void {
  forgetWhere(cache, ({ topic }) => topic === 'members');
}

function forgetWhere(cache: ClusterCache, isOutdated: (read: Read) => boolean): void {
  const reads = storeIn(cache, answers);
  for (const [key, read] of reads) if (isOutdated(read)) reads.delete(key);
}

/** Only probes with the same host, login and environment get the same key. */
export async function questionTo(probe: Probe, topic: Topic, subject: ReadCommand | string): Promise<Question> {
  const key = await probe.memo(JSON.stringify([topic, subject]), async () => Symbol());
  return { key, topic, host: probe.name };
}

/** Waits for a read that another task started. If that task is cancelled but this one is not, the read is repeated. */
async function join<T>({ answer }: Pick<Read, 'answer'>, { signal }: Probe, read: () => Promise<T>): Promise<T> {
  try {
    // Each key is always used with the same type.
    return (await answer) as T;
  } catch (error) {
    if (error instanceof Cancelled && !signal.aborted) return await read();
    throw error;
  }
}
