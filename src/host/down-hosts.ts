// The one place that knows which hosts are down, so that a run does not wait for them again and again. Any answer from a
// host ends that.
import { Unreachable } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { type ClusterCache, type Store, storeIn } from '../core/survey/cluster-cache.ts';
import { type CacheClient, cachedResult, cacheWriter } from './read-cache.ts';

/** A login that fails sooner costs little to repeat, and may only have met a busy sshd. */
const SLOW_FAILURE_MS = 1000;

interface DownHost {
  /** The failure of the last login. */
  readonly failure?: Unreachable | undefined;
  /** True if a reading of the members has missed the host. The login of a single task proves less. */
  readonly isMissed?: true;
}

const downHosts: Store<Map<string, DownHost>> = () => new Map();

export function noteDown(cache: ClusterCache, host: string, evidence: DownHost): void {
  const hosts = storeIn(cache, downHosts);
  hosts.set(host, { ...hosts.get(host), ...evidence });
}

export const noteUp = (cache: ClusterCache, host: string): void => void storeIn(cache, downHosts).delete(host);

export const isDown = ({ clusterCache }: Pick<Probe, 'clusterCache'>, host: string): boolean =>
  storeIn(clusterCache, downHosts).get(host)?.isMissed === true;

/**
 * Calls `connect` with the failure of the host's last login, if it may be off. If the same login was slow to fail and
 * that answer still stands, this throws it at once, and the new attempt informs the next caller.
 */
export async function logIn<T>(
  client: CacheClient & Pick<Probe, 'name'>,
  key: string,
  connect: (lastFailure: Unreachable | undefined) => Promise<T>,
): Promise<T> {
  const { name: host, clock, clusterCache, readPolicy = 'anew' } = client;
  const { failure } = storeIn(clusterCache, downHosts).get(host) ?? {};
  const cachedFailure = failure && cachedResult(client, key);
  const startedMs = clock.now();
  const store = cacheWriter(clusterCache);
  const connection = connect(failure?.presence === 'unknown' ? failure : undefined);
  const note = (outcome: unknown): void => {
    const endedMs = clock.now();
    noteDown(clusterCache, host, { failure: outcome instanceof Unreachable ? outcome : undefined });
    if (outcome instanceof Unreachable && endedMs - startedMs >= SLOW_FAILURE_MS)
      store(key, { result: connection, topic: 'silence', host, readPolicy, startedMs, endedMs });
  };
  connection.then(note, note);
  await cachedFailure;
  return await connection;
}
