// A process removes its records of jobs from a host when it closes the connection, which a killed one never does. A
// resume may have no task left on that host, so the journal names the connections that each process has opened.
import type { RunEvent } from '../../core/event.ts';
import { AS_ROOT, type Inventory, type InventoryHost } from '../../core/inventory.ts';
import { within } from '../../core/limits/within.ts';
import type { Io } from '../../io/io.ts';
import { connectionKey } from '../../runner/interpreter/hosts/connections.ts';
import type { RunDeps } from '../../runner/run-deps.ts';
import { connector } from './connector.ts';

/** A connection with the inventory's login, which a later process can therefore open too. */
interface Connected {
  readonly host: string;
  readonly asRoot: boolean;
}

const VISIT_MS = 5_000;

/** Makes the end of each task name the connections that were opened since the end of the one before. */
export function withOpenedConnections(deps: RunDeps): RunDeps {
  const opened: Connected[] = [];
  return {
    ...deps,
    async connect(host, signal) {
      const connection = await deps.connect(host, signal);
      const connected = { host: host.name, asRoot: host.become !== undefined };
      const login = loginFor(connected, deps.inventory);
      if (login && connectionKey(login) === connectionKey(host)) opened.push(connected);
      return connection;
    },
    emit(event) {
      deps.emit(event.type === 'ended' && opened.length > 0 ? { ...event, connected: opened.splice(0) } : event);
    },
  };
}

/**
 * Opens and closes the connections of the run's killed processes. Call this only once the run is complete, because a
 * resume may need the records. A failure is ignored, because the next run on that host removes them too.
 */
export async function removeLeftRecords(
  io: Io,
  { run, inventory }: Pick<RunDeps, 'run' | 'inventory'>,
  earlierEvents: readonly RunEvent[],
): Promise<void> {
  const logins = neverClosed(earlierEvents).flatMap(connected => loginFor(connected, inventory) ?? []);
  const distinct = new Map(logins.map(login => [connectionKey(login), login]));
  const connect = connector(io, run);
  const givingUp = new AbortController();
  const visits = [...distinct.values()].map(async login => {
    const connection = await connect(login, givingUp.signal);
    await connection.close();
  });
  await within(io, VISIT_MS, Promise.allSettled(visits));
  givingUp.abort();
  await Promise.allSettled(visits);
}

/** Returns the connections of the processes that did not reach their last event. */
function neverClosed(events: readonly RunEvent[]): readonly Connected[] {
  const byProcess: Connected[][] = [];
  for (const event of events) {
    if (event.type === 'run-started' || event.type === 'resumed') byProcess.push([]);
    if (event.type === 'ended') byProcess.at(-1)?.push(...(event.connected ?? []));
    if (event.type === 'run-ended') byProcess.pop();
  }
  return byProcess.flat();
}

function loginFor({ host, asRoot }: Connected, inventory: Inventory): InventoryHost | undefined {
  const listed = inventory.hosts.get(host);
  return listed && asRoot ? { ...listed, become: AS_ROOT } : listed;
}
