import type { Clusters } from '../../../core/cluster.ts';
import { Failure, type Unreachable } from '../../../core/failure.ts';
import type { Inventory, InventoryHost, Login } from '../../../core/inventory.ts';
import { type ClusterCache, newClusterCache } from '../../../core/survey/cluster-cache.ts';
import type { Connection } from '../../../core/transport.ts';
import { seedFromInventory } from '../../../host/read-cache.ts';
import { beginPatience } from '../../../host/stalls.ts';
import type { RunDeps } from '../../run-deps.ts';

/** The hosts of a run: one connection for each host and user, opened at first use, and the run's cache. */
export class Connections {
  readonly inventory: Inventory;
  /** The etcd clusters. Before the first task, the platform detected on the hosts may replace the inventory's guess. */
  clusters: Clusters;
  platform: RunDeps['platform'];
  readonly learnAddresses: RunDeps['learnAddresses'];
  readonly caller: RunDeps['caller'];
  readonly readDataPaths: RunDeps['readDataPaths'];
  readonly clusterCache: ClusterCache;
  /** If true, cached facts remain valid for the whole run. */
  readonly frozen: boolean;
  readonly keepsAnswers: RunDeps['keepsAnswers'];
  /** The login with which the run reads a cluster outside of any task. If undefined, the inventory's login is used. */
  defaultLogin: Login | undefined;
  /** True once the run has found that its login needs sudo to read etcd, although no task asks for `become`. */
  checksUseSudo = false;
  /** The sudo password for each host, as set by play variables. */
  readonly becomePasswords = new Map<string, string>();
  readonly #connect: (host: InventoryHost, signal: AbortSignal) => Promise<Connection>;
  readonly #process: string;
  readonly #open = new Map<string, Promise<Connection>>();
  readonly #established = new Map<Connection, string>();
  /** Hosts that tasks have added. */
  readonly #added = new Map<string, InventoryHost>();
  readonly #closing = new AbortController();
  /** The number of jobs of each host. */
  readonly #jobs = new Map<string, number>();
  #usesGateways: boolean;

  /**
   * `connect` must stop connecting when its signal fires. `process` distinguishes the jobs of this process from those
   * of other processes of the run; it must be safe as a part of a file name.
   */
  constructor(
    site: Pick<
      RunDeps,
      'inventory' | 'clusters' | 'platform' | 'learnAddresses' | 'readDataPaths' | 'caller' | 'memory' | 'keepsAnswers'
    > &
      Partial<Pick<RunDeps, 'clock'>>,
    process: string,
    connect: (host: InventoryHost, signal: AbortSignal) => Promise<Connection>,
    isFrozen = false,
  ) {
    this.frozen = isFrozen;
    this.keepsAnswers = isFrozen || site.keepsAnswers;
    this.#process = process;
    this.inventory = site.inventory;
    this.clusters = site.clusters;
    this.platform = site.platform;
    this.learnAddresses = site.learnAddresses;
    this.caller = site.caller;
    this.readDataPaths = site.readDataPaths;
    this.clusterCache = newClusterCache(site.memory);
    const { answers } = site.inventory;
    if (answers && site.clock) seedFromInventory(this.clusterCache, answers, site.clock.now());
    this.#connect = connect;
    this.#usesGateways = site.inventory.hosts.values().some(({ via }) => via !== undefined);
  }

  /** True if some hosts are reached through gateways. */
  get usesGateways(): boolean {
    return this.#usesGateways;
  }

  /** Makes commands retry after a stall, until the run is aborted or these connections are closed. */
  beginPatience(abort: AbortSignal): void {
    beginPatience(this.clusterCache, AbortSignal.any([abort, this.#closing.signal]));
  }

  addHost(host: InventoryHost): void {
    this.#added.set(host.name, host);
    this.#usesGateways ||= host.via !== undefined;
  }

  /** Looks up a host by name. Throws Failure `no-hosts` if it is not in the inventory. */
  inventoryHost(name: string): InventoryHost {
    const host = this.#added.get(name) ?? this.inventory.hosts.get(name);
    if (host) return host;
    throw new Failure('no-hosts', `${name} is not in the inventory (${this.inventory.origin})`, {
      choices: [{ purpose: 'To list its hosts', command: 'quorate inventory' }],
    });
  }

  hostAt(nameOrAddress: string): string | undefined {
    const { hosts } = this.inventory;
    if (hosts.has(nameOrAddress)) return nameOrAddress;
    const listed = [...hosts.values()].find(host => host.address === nameOrAddress)?.name;
    return listed ?? this.clusterCache.addresses.get(nameOrAddress);
  }

  /**
   * Returns the connection to a host, and opens it at first use. Failures are not cached, so an unreachable host is
   * tried again.
   */
  to(name: string, login?: Login, lastFailure?: Unreachable): Promise<Connection> {
    const { isDirect, settingsOf = name, ...as } = login ?? {};
    const becomePassword = this.becomePasswords.get(name);
    const known = {
      ...this.inventoryHost(settingsOf),
      name,
      ...(becomePassword === undefined ? {} : { becomePassword }),
    };
    const { unsupportedConnection } = known;
    if (unsupportedConnection !== undefined && login?.connection === undefined) {
      const message = `${name} cannot be reached: quorate has no connection \`${unsupportedConnection}\``;
      return Promise.reject(new Failure('unreachable', message));
    }
    const { via, ...direct } = { ...known, ...as };
    const host = via && !isDirect ? { ...direct, via } : direct;
    return cacheUnlessFailed(this.#open, connectionKey(host), async () => {
      const connection = await this.#connect(lastFailure ? { ...host, lastFailure } : host, this.#closing.signal);
      this.#established.set(connection, name);
      return connection;
    });
  }

  /**
   * Returns a job ID that is unique per host and run, and safe as a file name. Hosts with the same history get the same
   * ID, so one request can serve them all. Mutating jobs are marked, as in `p0.t3.do-…`.
   */
  nextJob(host: string, task: string, changes = false): string {
    const count = (this.#jobs.get(host) ?? 0) + 1;
    this.#jobs.set(host, count);
    // The ID of a task grows with each include around it, and a file name has at most 255 bytes.
    return `${task.slice(0, 150)}${changes ? '.do' : ''}-${this.#process}-${count}`;
  }

  /**
   * Closes the established connections first, and cancels pending connection attempts last, because killing a running
   * job may need a new connection. The unsettled hosts keep their job records for the next resume.
   */
  async close(isUnsettled: (host: string) => boolean = () => false): Promise<void> {
    const closeEstablished = async () => {
      const all = [...this.#established];
      this.#established.clear();
      await Promise.allSettled(all.map(async ([one, host]) => await one.close({ keepsRecords: isUnsettled(host) })));
    };
    await closeEstablished();
    this.#closing.abort();
    await Promise.allSettled(this.#open.values());
    await closeEstablished();
  }
}

/** Returns a key that is equal for connections to the same host with the same user and method. */
export function connectionKey(host: InventoryHost): string {
  const {
    name,
    connection,
    address,
    user,
    port,
    identityFile,
    become,
    via,
    sshArgs,
    sshCommonArgs,
    sshExtraArgs,
    checksHostKey,
  } = host;
  const sshSettings =
    connection === 'ssh'
      ? [address, user, port, identityFile, via, sshArgs, sshCommonArgs, sshExtraArgs, checksHostKey]
      : [];
  return JSON.stringify([name, connection, become, ...sshSettings]);
}

function cacheUnlessFailed<T>(cache: Map<string, Promise<T>>, key: string, create: () => Promise<T>): Promise<T> {
  const cached = cache.get(key);
  if (cached) return cached;
  const created = create();
  cache.set(key, created);
  created.catch(() => {
    if (cache.get(key) === created) cache.delete(key);
  });
  return created;
}
