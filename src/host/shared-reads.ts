// Decides when one read from a host may answer several questions. All answers are dropped as soon as the run changes
// something, waits for something or prompts the user.
import { Cancelled } from '../core/failure.ts';
import type { ClusterCache, Out, Probe, ReadCommand } from '../core/host.ts';

interface Read {
  readonly answer: Promise<unknown>;
  /** The position among the run's reads. Unlike a time, it orders reads that begin in the same millisecond. */
  readonly serial: number;
  readonly startedMs: number;
  endedMs?: number;
  /** True for the state of etcd itself, which even taking the lock changes. */
  readonly isLive: boolean;
  /** True for an answer of the dry run that the real run may use, and for a newer one that has taken its place. */
  isHandedOver: boolean;
}

type Key = string | symbol;

interface Sharing {
  /** How long the tasks of a dry run share an answer. */
  readonly maxAgeMs: number;
  readonly isLive: boolean;
  /** For how long after its start a read that is still running takes further callers. */
  readonly joinsWithinMs?: number;
}

/** Reads that begin within this time of each other count as simultaneous. */
const SIMULTANEOUS_MS = 20;

/** A reading of a cluster that ended this recently is as good as a new one, except for a guard. */
const RECENT_MS = 250;

/** How long a check may rely on the files and the settings that were read before it. */
const CHECKED_MS = 10_000;

const readsOfRuns = new WeakMap<ClusterCache, Map<Key, Read>>();
let lastSerial = 0;

/**
 * Reads the state of a cluster once for all simultaneous callers with the same `key`. In check mode, later tasks reuse
 * the result for `maxAgeMs`. In a real run, only a probe that `takesRecentReadings` gets or leaves a finished result.
 */
export function sharedRead<T>(probe: Probe, key: Key, maxAgeMs: number, read: () => Promise<T>): Promise<T> {
  return share(probe, key, { maxAgeMs, isLive: true }, read);
}

/** Runs `read` once for all callers with the same `key` until it has finished. Do not use this for what a guard judges. */
export function joinedRead<T>(probe: Probe, key: Key, read: () => Promise<T>): Promise<T> {
  return share(probe, key, { maxAgeMs: 0, isLive: false, joinsWithinMs: Number.POSITIVE_INFINITY }, read);
}

/** Runs a command once for all simultaneous callers, and in check mode once within `maxAgeMs`. */
export async function sharedOutput(probe: Probe, command: ReadCommand, maxAgeMs: number): Promise<Out> {
  if (probe.reuse) return await probe.read(command);
  return await share(probe, await keyOn(probe, command), { maxAgeMs, isLive: false }, () => probe.read(command));
}

/**
 * Returns a probe for one observation, which asks no host the same question twice. In check mode it also takes the
 * answers of earlier tasks, and with `takesDryRun` those that the dry run has handed over.
 */
export function reusingReads(probe: Probe, { takesDryRun }: { readonly takesDryRun: boolean }): Probe {
  const afterSerial = lastSerial;
  const sharing = { maxAgeMs: CHECKED_MS, isLive: false };
  const wrap = (direct: Probe): Probe => {
    const reusing: Probe = {
      ...direct,
      reuse: { afterSerial, takesDryRun, direct },
      read: async command => await share(reusing, await keyOn(direct, command), sharing, () => direct.read(command)),
      readFile: async path => await share(reusing, await keyOn(direct, path), sharing, () => direct.readFile(path)),
      peer: (host, options) => wrap(direct.peer(host, options)),
    };
    return reusing;
  };
  return wrap(probe);
}

/** Returns a probe for questions whose answers may change during one observation. */
export const withoutReuse = (probe: Probe): Probe =>
  probe.reuse ? { ...probe.reuse.direct, assumed: probe.assumed } : probe;

/** Lets the checks of the real run use what the dry run has read so far, except for the state of etcd. */
export function handOverReads(cache: ClusterCache): void {
  for (const read of readsOf(cache).values()) if (!read.isLive) read.isHandedOver = true;
}

/** Drops all answers. Call this whenever a host is changed, and after a wait or a prompt. */
export function forgetSharedReads(cache: ClusterCache): void {
  readsOfRuns.delete(cache);
}

/** Drops only the readings of clusters, as after a write that changes nothing but quorate's own keys in etcd. */
export function forgetLiveReads(cache: ClusterCache): void {
  const reads = readsOf(cache);
  for (const [key, { isLive }] of reads) if (isLive) reads.delete(key);
}

function readsOf(cache: ClusterCache): Map<Key, Read> {
  const reads = readsOfRuns.get(cache) ?? new Map<Key, Read>();
  readsOfRuns.set(cache, reads);
  return reads;
}

/** Only probes with the same host, login and environment get the same key. */
const keyOn = (probe: Probe, question: ReadCommand | string): Promise<symbol> =>
  probe.memo(JSON.stringify(question), async () => Symbol());

async function share<T>(probe: Probe, key: Key, sharing: Sharing, read: () => Promise<T>): Promise<T> {
  const { clock, check, reuse, takesRecentReadings } = probe;
  const { isLive } = sharing;
  const reads = readsOf(probe.clusterCache);
  const last = reads.get(key);
  if (last && mayAnswer(last, probe, sharing)) return await join(last, probe, read);

  const answer = read();
  const isHandedOver = last?.isHandedOver ?? false;
  lastSerial += 1;
  const own: Read = { answer, serial: lastSerial, startedMs: clock.now(), isLive, isHandedOver };
  reads.set(key, own);
  let isKept = false;
  try {
    const value = await answer;
    own.endedMs = clock.now();
    isKept = check || isHandedOver || (isLive ? takesRecentReadings === true : reuse !== undefined);
    return value;
  } finally {
    if (!isKept && reads.get(key) === own) reads.delete(key);
  }
}

function mayAnswer(read: Read, probe: Probe, { maxAgeMs, joinsWithinMs = SIMULTANEOUS_MS }: Sharing): boolean {
  const { clock, check, reuse, takesRecentReadings } = probe;
  const { serial, startedMs, endedMs, isLive, isHandedOver } = read;
  const nowMs = clock.now();
  if (endedMs === undefined && nowMs - startedMs < joinsWithinMs) return true;
  const ageMs = nowMs - (endedMs ?? startedMs);
  if (check) return ageMs < maxAgeMs;
  if (isLive) return takesRecentReadings === true && ageMs < RECENT_MS;
  if (!reuse || ageMs >= maxAgeMs) return false;
  return serial > reuse.afterSerial || (reuse.takesDryRun && isHandedOver);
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
