// Tracks the hosts being examined and the results so far.

import { ETCD_GROUP } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { Database } from '../../etcd/model/database/database.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { type Examination, examineNodes } from '../../facts/host/examine.ts';
import { hostsOfAnyEtcd } from '../../platforms/clusters.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';
import { platformOf } from '../../platforms/registry.ts';
import { isExamined } from '../checks/check.ts';
import { nodesOf } from '../finding.ts';
import type { NodeState, PlacedCluster } from '../situation.ts';
import { inBackground } from './in-background.ts';
import { nodeState } from './node-states.ts';

/** The maximum number of nodes to examine if it is unknown which of them run etcd. */
const MANY_NODES = 32;

/**
 * A host that has not accepted a connection within this time is probably down, so requests to its member get a shorter
 * timeout.
 */
const USUAL_CONNECT_MS = 500;

/** Examines the hosts of the probe's cluster. The examination starts as soon as an instance is created. */
export class Nodes {
  /** The head nodes, with the active one first. */
  readonly heads: readonly string[];
  /**
   * The hosts listed for the cluster. On BCM, these are the nodes that run etcd; on other platforms, the list also
   * includes spare hosts.
   */
  readonly listed: readonly string[];
  /** The hosts that could take a new member, according to the inventory. */
  readonly free: readonly string[];
  readonly #probe: Probe;
  readonly #inventory: Inventory;
  readonly #tryToConnect: (host: string) => Promise<boolean>;
  readonly #connectable = new Map<string, Promise<boolean>>();
  /** The hosts that have accepted a connection. */
  readonly #connected = new Set<string>();
  readonly #names: string[] = [];
  readonly #examinations: Examination[] = [];
  readonly #databases = new Map<string, Database | undefined>();
  readonly #databaseReads = new Map<string, Promise<void>>();

  constructor(probe: Probe, inventory: Inventory, takesConnections: (host: string) => Promise<boolean>) {
    this.#probe = probe;
    this.#inventory = inventory;
    this.#tryToConnect = takesConnections;
    this.heads = ['headnode', 'passive_headnode'].flatMap(group => probe.group(group));
    this.listed = probe.group(ETCD_GROUP);
    const taken = new Set([...this.heads, ...hostsOfAnyEtcd(inventory)]);
    const others = [...inventory.hosts.values()].filter(({ name, isImplicit }) => !taken.has(name) && !isImplicit);
    this.free = platformOf(probe.cluster).traits.has_head_node ? others.map(({ name }) => name) : this.listed;
    this.add(this.listed.length > 0 ? this.listed : [...this.free.slice(0, MANY_NODES), ...this.heads]);
  }

  /** Examines the other nodes too if all listed ones are empty, because the members may have lost their role. */
  addFreeIfAllAreEmpty(site: PlatformNodes): void {
    const areEmpty = this.states(site).every(({ report }) => report !== undefined && !report.data.owner);
    if (areEmpty) this.add(this.free.slice(0, MANY_NODES));
  }

  add(names: readonly string[]): void {
    const added = [...new Set(names)].filter(name => !this.#names.includes(name));
    this.#names.push(...added);
    const probeOf = (name: string): Probe => otherHost(this.#probe, name);
    // A client that is opened together with the examination shares its reading of the settings.
    for (const name of added.filter(one => this.listed.includes(one)))
      void inBackground(openClient(probeOf(name), this.#probe.cluster.access));
    this.#examinations.push(examineNodes(probeOf, added, name => this.#takesConnections(name)));
  }

  /** BCM also lists a node as DOWN if it has only lost contact with the CMDaemon there. */
  #isOff(name: string, { statuses }: PlatformNodes): boolean {
    return statuses.get(name) === 'DOWN' && !this.#connected.has(name);
  }

  /** Waits for the examination of the named nodes, except those that are off. */
  async wait(site: PlatformNodes, limitMs: number, names: readonly string[] = this.#names): Promise<void> {
    const { unresponsive } = this.#probe.clusterCache;
    const undecided = names.filter(name => this.#isOff(name, site) && !unresponsive.has(name));
    if (undecided.length > 0)
      await within(this.#probe, USUAL_CONNECT_MS, Promise.all(undecided.map(name => this.#takesConnections(name))));
    const maybeOn = names.filter(name => !this.#isOff(name, site));
    await Promise.all(this.#examinations.map(examination => examination.wait(maybeOn, limitMs)));
  }

  states(site: PlatformNodes): readonly NodeState[] {
    return this.#names.map(name => ({
      ...nodeState(name, this.#inventory, this.#examinations, { ...site, isOff: this.#isOff(name, site) }),
      database: this.#databases.get(name),
    }));
  }

  /** Reads each node's database, unless every node with data, and each of `formerHosts`, is a healthy member of `cluster`. */
  async readDatabases(
    site: PlatformNodes,
    cluster: PlacedCluster | undefined,
    formerHosts: readonly string[] = [],
  ): Promise<void> {
    const holders = this.states(site)
      .filter(isExamined)
      .filter(({ report }) => report.data.owner);
    const healthy = nodesOf(cluster?.members.filter(({ health }) => health === 'healthy') ?? []);
    if ([...holders.map(({ name }) => name), ...formerHosts].every(name => healthy.includes(name))) return;
    for (const { name, report } of holders.filter(one => !this.#databaseReads.has(one.name)))
      this.#databaseReads.set(name, this.#readDatabase(name, report.data.directory));
    await Promise.all(this.#databaseReads.values());
  }

  async #readDatabase(name: string, directory: string): Promise<void> {
    const reading = readDatabaseOn(otherHost(this.#probe, name), databaseIn(directory));
    const database = await within(this.#probe, LIMITS.database.ms, reading);
    this.#databases.set(name, database && valueIfRead(database));
  }

  /** The databases that `readDatabases` has opened. */
  get databases(): ReadonlyMap<string, Database | undefined> {
    return this.#databases;
  }

  /** Calls `read` on each reachable host and returns the results that are not undefined. */
  async onEach<T>(hosts: readonly string[], read: (host: Probe) => Promise<T | undefined>): Promise<readonly T[]> {
    const found = [...new Set(hosts)].map(async host =>
      (await this.#takesConnections(host)) ? await read(otherHost(this.#probe, host)) : undefined,
    );
    return (await Promise.all(found)).filter(one => one !== undefined);
  }

  #takesConnections(host: string): Promise<boolean> {
    return this.#connectable.getOrInsertComputed(host, () => this.#connect(host));
  }

  async #connect(host: string): Promise<boolean> {
    const { clock, signal, clusterCache } = this.#probe;
    const answered = new AbortController();
    const late = clock.sleep(USUAL_CONNECT_MS, AbortSignal.any([signal, answered.signal]));
    void inBackground(late.then(() => clusterCache.unresponsive.add(host)));
    const isOpen = await this.#tryToConnect(host).finally(() => answered.abort());
    if (!isOpen) return false;
    clusterCache.unresponsive.delete(host);
    this.#connected.add(host);
    return true;
  }
}
