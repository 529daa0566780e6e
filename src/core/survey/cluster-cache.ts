import type { ClusterMemory } from './cluster-memory.ts';

/**
 * Decides which cached reads a probe reuses. `host/cache-rules.ts` has the table.
 * - `anew` is for guards and locks.
 * - `recent` is for tasks.
 * - `setup` is for tasks that only check files and settings.
 * - `planned-setup` also reuses what the dry run has read, so no change may rest on it.
 * - `dry-run` is for check mode, which changes nothing.
 * - `frozen` is for simulations, whose hosts never change.
 */
export type ReadPolicy = 'anew' | 'recent' | 'setup' | 'planned-setup' | 'dry-run' | 'frozen';

/** The members of a cluster when this process last read them. */
export interface SeenMembers {
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  readonly hosts: readonly string[];
  readonly atMs: number;
}

/** Declares something that one file remembers for each run. It creates the empty value, and is also its key. */
export type Store<T> = () => T;

/**
 * The owner of everything that a run remembers of its hosts and clusters. All of its probes share one. A program may build
 * one for a probe of its own, so anything new must be a `Store`, and not a required field.
 */
export interface ClusterCache {
  /** The members last seen for each `ClusterAccess`. */
  readonly members: Map<string, SeenMembers>;
  /** The hosts on which another cluster was seen to serve, by `ClusterAccess`. */
  readonly rivalHosts: Map<string, ReadonlySet<string>>;
  /** The hosts on which members or their data were found, by member ID. */
  readonly memberHosts: Map<string, string>;
  /** The record of the target cluster, which persists between commands. */
  readonly memory: ClusterMemory | undefined;
  /** Endpoints that did not answer last time. They are tried again, with a shorter timeout. */
  readonly unresponsive: Set<string>;
  /** The host through which a cluster was last read, by `ClusterAccess`. It is tried first, alone. */
  readonly lastClient: Map<string, string>;
  /**
   * The ID of the cluster that was last read through each `ClusterAccess`. Different access settings may lead to the
   * same cluster.
   */
  readonly clusterIds: Map<string, string>;
  /** Maps the addresses that etcd advertises to hosts. The inventory may list different addresses. */
  readonly addresses: Map<string, string>;
  /** When the run last changed the member on each host, its files or its process. */
  readonly changedAtMs: Map<string, number>;
  /** Grows whenever a command or a write of the run begins or ends on a host. */
  readonly writeCounts: Map<string, number>;
  /** The values of all stores that the run has used. */
  stores?: Map<Store<unknown>, unknown>;
}

export function newClusterCache(memory?: ClusterMemory): ClusterCache {
  return {
    members: new Map(),
    rivalHosts: new Map(),
    memberHosts: new Map(),
    memory,
    unresponsive: new Set(),
    lastClient: new Map(),
    clusterIds: new Map(),
    addresses: new Map(),
    changedAtMs: new Map(),
    writeCounts: new Map(),
  };
}

/** Returns this run's value of a store. */
export function storeIn<T>(cache: ClusterCache, store: Store<T>): T {
  cache.stores ??= new Map();
  if (!cache.stores.has(store)) cache.stores.set(store, store());
  // The store itself has created the value.
  return cache.stores.get(store) as T;
}

/** Empties a store. A read that is still running cannot put its outdated result into the new one. */
export function discardStore(cache: ClusterCache, store: Store<unknown>): void {
  cache.stores?.delete(store);
}

const constants: Store<Map<string, Promise<unknown>>> = () => new Map();

/** Computes a value that cannot change during the run only once. A failure is not kept. */
export function computeOnce<T>(cache: ClusterCache, key: string, compute: () => Promise<T>): Promise<T> {
  const known = storeIn(cache, constants);
  // Each key is always used with the same type.
  if (known.has(key)) return known.get(key) as Promise<T>;
  const value = compute();
  known.set(key, value);
  value.catch(() => known.delete(key));
  return value;
}
