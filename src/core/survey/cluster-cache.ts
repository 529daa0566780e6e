import type { ClusterMemory } from './cluster-memory.ts';

/**
 * The earlier answers that a probe takes. Each policy also takes those of the policies before it, and
 * `host/freshness.ts` has the rules.
 * - `anew`: only a read that runs at the same moment. Guards and locks have this policy.
 * - `recent`: a reading of the members that has just ended. Tasks have this policy.
 * - `setup`: answers about files and settings from earlier tasks of the real run.
 * - `planned-setup`: such answers from the dry run too. No change may rest on them.
 * - `dry-run`: any answer that still stands, because nothing is changed.
 * - `frozen`: answers about the cluster of any age, because the hosts of a simulation never change.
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

/** The owner of everything that a run remembers of its hosts and clusters. All of its probes share one. */
export class ClusterCache {
  /** The members last seen for each `ClusterAccess`. */
  readonly members = new Map<string, SeenMembers>();
  /** The hosts on which another cluster was seen to serve, by `ClusterAccess`. */
  readonly rivalHosts = new Map<string, ReadonlySet<string>>();
  /** The hosts on which members or their data were found, by member ID. */
  readonly memberHosts = new Map<string, string>();
  /** The record of the target cluster, which persists between commands. */
  readonly memory: ClusterMemory | undefined;
  /** Endpoints that did not answer last time. They are tried again, with a shorter timeout. */
  readonly unresponsive = new Set<string>();
  /** The host through which a cluster was last read, by `ClusterAccess`. It is tried first, alone. */
  readonly lastClient = new Map<string, string>();
  /**
   * The ID of the cluster that was last read through each `ClusterAccess`. Different access settings may lead to the
   * same cluster.
   */
  readonly clusterIds = new Map<string, string>();
  /** Maps the addresses that etcd advertises to hosts. The inventory may list different addresses. */
  readonly addresses = new Map<string, string>();
  /** The hosts on which API servers may run, by the name of their etcd cluster, as its platform last reported them. */
  readonly apiHosts = new Map<string, readonly string[]>();
  /** By host: the command that sets for etcdctl what its missing environment module would have set. */
  readonly moduleSubstitutes = new Map<string, string>();
  /** When the run last changed the member on each host, its files or its process. */
  readonly changedAtMs = new Map<string, number>();
  /** Grows whenever a command or a write of the run begins or ends on a host. */
  readonly writeCounts = new Map<string, number>();
  readonly #stores = new Map<Store<unknown> | string, unknown>();

  constructor(memory?: ClusterMemory) {
    this.memory = memory;
  }

  /** Returns this run's value of a store. */
  of<T>(store: Store<T>): T {
    return this.#entry(store, store);
  }

  /** Empties a store. A read that is still running cannot put its outdated answer into the new one. */
  discard(store: Store<unknown>): void {
    this.#stores.delete(store);
  }

  /** Computes a value that cannot change during the run only once. A failure is not kept. */
  constant<T>(key: string, compute: () => Promise<T>): Promise<T> {
    return this.#entry(key, () => {
      const value = compute();
      value.catch(() => this.#stores.delete(key));
      return value;
    });
  }

  #entry<T>(key: Store<T> | string, create: () => T): T {
    if (!this.#stores.has(key)) this.#stores.set(key, create());
    // Each key is always used with the same type.
    return this.#stores.get(key) as T;
  }
}
