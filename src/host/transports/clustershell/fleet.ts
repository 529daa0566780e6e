import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../core/host.ts';
import type { InventoryHost } from '../../../core/inventory.ts';
import { connectionFolder, type Opener } from '../abandoned.ts';
import { shellAs } from '../become.ts';
import type { Child, Environment } from '../child.ts';
import type { Driver } from '../driver.ts';
import { Carrier, type CarrierOptions } from './carrier.ts';
import { readTopology, type Topology } from './topology.ts';

/** Hosts that ask for a connection within this time share a `clush` process. */
const GATHER_MS = 20;
/** A gateway process has three pipes to each host, and usually may open 1,024 files. */
const MAX_HOSTS_PER_CARRIER = 256;

export interface FleetOptions {
  readonly clock: Clock;
  readonly environment: Environment;
  readonly opener?: Opener;
  /**
   * The hosts that the run will need. They are connected in advance, together with the first host that is requested.
   */
  readonly planned: readonly InventoryHost[];
  /** Reports a gateway that is not used any longer. */
  readonly warn: (message: string) => void;
}

/** A driver shell on a host, and the `clush` process that carries its connection. */
export interface GatewayShell {
  readonly shell: Child;
  readonly carrier: Pick<Carrier, 'isBroken'>;
}

/** The connections that can share a carrier: through the same gateway, as the same user. */
interface Route extends Pick<CarrierOptions, 'driver' | 'command' | 'user'> {
  readonly gateway: string;
  readonly carriers: Set<Carrier>;
  /** The hosts for which a connection over this route has been requested. */
  readonly requested: Set<string>;
  /** The carrier that is about to start, and still takes more hosts. */
  next?: { readonly addresses: Set<string>; readonly started: Promise<void> };
}

/**
 * Manages a run's connections to the hosts behind gateways. It starts one `clush` process per gateway, and more if
 * further connections are needed.
 */
export class Fleet {
  readonly #options: FleetOptions;
  readonly #routes = new Map<string, Route>();
  readonly #gatewayOf = new Map<string, string>();
  /** The number of hosts that each gateway serves. */
  readonly #load = new Map<string, number>();
  readonly #lost = new Set<string>();
  #topology: Promise<Topology> | undefined;

  constructor(options: FleetOptions) {
    this.#options = options;
  }

  /**
   * Opens a driver on the host through a gateway, or returns undefined if no gateway leads there. Throws Failure
   * `invalid-inventory`.
   */
  async open(host: InventoryHost, driver: Driver): Promise<GatewayShell | undefined> {
    this.#topology ??= readTopology(this.#options.environment);
    const topology = await this.#topology;
    for (;;) {
      const gateway = this.#gatewayFor(host, topology);
      if (gateway === undefined) return undefined;
      const route = this.#routeFor(gateway, host, driver);
      route.requested.add(host.address);
      for (const carrier of route.carriers) {
        const shell = carrier.take(host.address);
        if (shell) return { shell, carrier };
      }
      route.next ??= { addresses: new Set(), started: this.#startCarrier(route, topology) };
      route.next.addresses.add(host.address);
      await route.next.started;
    }
  }

  #routeFor(gateway: string, { user, become }: InventoryHost, driver: Driver): Route {
    const command = shellAs(become ? { become } : {}, driver.command);
    const key = JSON.stringify([gateway, user, command]);
    return this.#routes.getOrInsertComputed(key, () => ({
      gateway,
      user,
      command,
      driver,
      carriers: new Set(),
      requested: new Set(),
    }));
  }

  /** Starts a `clush` process for the waiting hosts. Hosts beyond its capacity request another one. */
  async #startCarrier(route: Route, topology: Topology): Promise<void> {
    const { clock, environment, opener } = this.#options;
    const { gateway, carriers, driver, command, user } = route;
    try {
      await clock.sleep(GATHER_MS, new AbortController().signal);
      const folder = await connectionFolder(gateway, opener);
      const wanted = new Set([...(route.next?.addresses ?? []), ...this.#expectedOn(route, topology)]);
      const addresses = [...wanted].slice(0, MAX_HOSTS_PER_CARRIER);
      const file = join(folder, 'topology.conf');
      await writeFile(file, `[routes]\n${topology.root}: ${gateway}\n${gateway}: ${addresses.join(',')}\n`);
      const carrier = new Carrier({
        topology: file,
        addresses,
        driver,
        command,
        user,
        clock,
        environment,
        isGatewayAnswering: () => this.#isAnswering(gateway),
        onBreak: why => this.#giveUp(gateway, why),
      });
      carriers.add(carrier);
      void carrier.ended.then(async () => {
        carriers.delete(carrier);
        await rm(folder, { recursive: true, force: true }).catch(() => {});
      });
    } finally {
      delete route.next;
    }
  }

  /**
   * Returns the hosts that will probably need this route later, as with `serial`. Connecting them now saves a `clush`
   * process for each.
   */
  #expectedOn({ gateway, user, requested, carriers }: Route, topology: Topology): readonly string[] {
    return this.#options.planned
      .filter(host => host.via !== undefined && host.user === user && this.#gatewayFor(host, topology) === gateway)
      .map(({ address }) => address)
      .filter(address => !requested.has(address) && !carriers.values().some(carrier => carrier.offers(address)));
  }

  #isAnswering(gateway: string): boolean {
    const routes = this.#routes.values().filter(route => route.gateway === gateway);
    return routes.flatMap(({ carriers }) => carriers).some(carrier => carrier.isAnswering);
  }

  #giveUp(gateway: string, why: string): void {
    if (this.#lost.has(gateway)) return;
    this.#lost.add(gateway);
    this.#options.warn(`the gateway ${gateway} is lost (${why}); its hosts are reached through others, or directly`);
  }

  /** Returns the host's previous gateway, or else the gateway with the fewest hosts. */
  #gatewayFor(host: InventoryHost, topology: Topology): string | undefined {
    const usable = topology.gatewaysTo(host).filter(gateway => !this.#lost.has(gateway));
    const known = this.#gatewayOf.get(host.name);
    if (known !== undefined && usable.includes(known)) return known;
    const loadOf = (gateway: string) => this.#load.get(gateway) ?? 0;
    const [best] = usable.toSorted((a, b) => loadOf(a) - loadOf(b));
    if (best === undefined) return undefined;
    this.#gatewayOf.set(host.name, best);
    this.#load.set(best, loadOf(best) + 1);
    return best;
  }
}
