import { availableParallelism } from 'node:os';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import { Semaphore, withPermit } from '../../core/limits/parallel.ts';
import type { Connection } from '../../core/transport.ts';
import { isDead, isOfEarlierBoot, processName } from '../../history/lock-owner.ts';
import { clearAbandoned, type Opener } from '../../host/transports/abandoned.ts';
import { Fleet, type FleetOptions } from '../../host/transports/clustershell/fleet.ts';
import { readTopology } from '../../host/transports/clustershell/topology.ts';
import type { OpenOptions } from '../../host/transports/local.ts';
import { openConnection } from '../../host/transports/open.ts';
import { isSshPortSilent } from '../../host/transports/ssh-port.ts';
import type { Io } from '../../io/io.ts';

/**
 * Limits concurrent SSH handshakes, which are CPU-intensive. With too many at once, each takes so long that its host
 * seems unresponsive.
 */
const HANDSHAKES_PER_CORE = 4;
/** After this time, an unresponsive host gives up its handshake slot, so that other hosts can connect. */
const TURN_MS = 5_000;

interface ConnectorOptions
  extends Pick<OpenOptions, 'earlier' | 'over'>,
    Partial<Pick<FleetOptions, 'planned' | 'warn'>> {}

/**
 * Returns the function that connects a run to its hosts. Before the first connection, it removes the connections of
 * killed processes.
 */
export function connector(io: Io, run: string, { planned = [], warn = () => {}, ...more }: ConnectorOptions = {}) {
  const opener: Opener = {
    process: processName('self') ?? '',
    hasEnded: process => isDead(process) || isOfEarlierBoot(process),
  };
  const handshakes = new Semaphore(HANDSHAKES_PER_CORE * availableParallelism());
  const withHandshakePermit = <T>(work: () => Promise<T>) => withPermit(handshakes, TURN_MS, work);
  const fleet = new Fleet({ clock: io.clock, environment: io.env, opener, planned, warn });
  let cleared: Promise<void> | undefined;
  return async (host: InventoryHost, signal: AbortSignal): Promise<Connection> => {
    if (io.connect) return await io.connect(host);
    cleared ??= clearAbandoned(opener);
    await cleared;
    // A short test of the port spares the run from waiting for the timeout of ssh again.
    const { lastFailure } = host;
    if (lastFailure && (await isSshPortSilent(host, { environment: io.env }))) throw lastFailure;
    const open = () =>
      openConnection(host, run, {
        clock: io.clock,
        environment: io.env,
        signal,
        opener,
        withHandshakePermit,
        fleet,
        ...more,
      });
    // A host behind a gateway needs no handshake slot, because the gateway performs the handshake.
    return await (host.via ? open() : withHandshakePermit(open));
  };
}

/** Checks before the run that ClusterShell can reach the hosts that are configured to use it. */
export async function checkTopology(io: Io, inventory: Inventory | undefined): Promise<readonly Diagnostic[]> {
  const hosts = [...(inventory?.hosts.values() ?? [])].filter(({ via }) => via !== undefined);
  if (hosts.length === 0) return [];
  try {
    const topology = await readTopology(io.env);
    if (hosts.some(host => topology.gatewaysTo(host).length > 0)) return [];
    const message = 'no gateway in topology.conf leads to a host of the inventory, so all are reached directly';
    const hint = `add a route such as GATEWAY: ${hosts[0]?.name}; hosts with a port, an identity_file or options of ssh never use a gateway`;
    return [{ code: 'invalid-inventory', severity: 'warning', message, hint }];
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const { code, message, hint } = error;
    return [{ code, severity: 'error', message, ...(hint === undefined ? {} : { hint }) }];
  }
}
