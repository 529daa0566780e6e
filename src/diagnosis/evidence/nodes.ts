// Which hosts are looked at, and what is known of them so far.

import { ETCD_GROUP } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { hostsOfAnyEtcd } from '../../platforms/clusters.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';
import { platformOf } from '../../platforms/registry.ts';
import { type Examination, examineNodes } from '../examine.ts';
import type { NodeState } from '../situation.ts';
import { inBackground } from './in-background.ts';
import { nodeState } from './node-states.ts';

/** The number of nodes to examine if nothing says which of them run etcd. */
const MANY_NODES = 32;

/** A host that has taken no connection by then is probably silent, so the questions to its member get less time. */
const USUAL_CONNECT_MS = 500;

/** Begins to examine the hosts of the probe's cluster at once. */
export class Nodes {
  /** The active head node first. */
  readonly heads: readonly string[];
  /** On BCM those that it runs etcd on; elsewhere also spare ones. */
  readonly listed: readonly string[];
  /** Those that could get a member, as far as the inventory tells. */
  readonly free: readonly string[];
  readonly #probe: Probe;
  readonly #inventory: Inventory;
  readonly #tryToConnect: (host: string) => Promise<boolean>;
  readonly #connectable = new Map<string, Promise<boolean>>();
  readonly #names: string[] = [];
  readonly #examinations: Examination[] = [];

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

  add(names: readonly string[]): void {
    const added = [...new Set(names)].filter(name => !this.#names.includes(name));
    this.#names.push(...added);
    const probeOf = (name: string): Probe => otherHost(this.#probe, name);
    this.#examinations.push(examineNodes(probeOf, added, name => this.#takesConnections(name)));
  }

  /** For those of `names` that BCM does not know to be off. */
  async wait({ statuses }: PlatformNodes, limitMs: number, names: readonly string[] = this.#names): Promise<void> {
    const maybeOn = names.filter(name => statuses.get(name) !== 'DOWN');
    await Promise.all(this.#examinations.map(examination => examination.wait(maybeOn, limitMs)));
  }

  states(site: PlatformNodes): readonly NodeState[] {
    return this.#names.map(name => nodeState(name, this.#inventory, this.#examinations, site));
  }

  /** What `read` finds on those of the hosts that are there. */
  async onEach<T>(hosts: readonly string[], read: (host: Probe) => Promise<T | undefined>): Promise<readonly T[]> {
    const found = [...new Set(hosts)].map(async host =>
      (await this.#takesConnections(host)) ? await read(otherHost(this.#probe, host)) : undefined,
    );
    return (await Promise.all(found)).filter(one => one !== undefined);
  }

  #takesConnections(host: string): Promise<boolean> {
    const answer = this.#connectable.get(host) ?? this.#connect(host);
    this.#connectable.set(host, answer);
    return answer;
  }

  async #connect(host: string): Promise<boolean> {
    const { clock, signal, clusterCache } = this.#probe;
    const answered = new AbortController();
    const late = clock.sleep(USUAL_CONNECT_MS, AbortSignal.any([signal, answered.signal]));
    void inBackground(late.then(() => clusterCache.unresponsive.add(host)));
    const isOpen = await this.#tryToConnect(host).finally(() => answered.abort());
    if (isOpen) clusterCache.unresponsive.delete(host);
    return isOpen;
  }
}
