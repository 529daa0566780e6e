// A process removes its records of jobs from a host when it closes the connection, which a killed one never does. A
// resume may have no task left on that host, so the run's folder lists the connections that were opened.
import { appendFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { digest } from '../../core/digest.ts';
import { AS_ROOT, type InventoryHost } from '../../core/inventory.ts';
import { within } from '../../core/limits/within.ts';
import type { Plan } from '../../core/plan.ts';
import { stateDirectory } from '../../history/state.ts';
import type { Io } from '../../io/io.ts';
import { connectionKey } from '../../runner/interpreter/hosts/connections.ts';
import { run } from '../../runner/run.ts';
import type { RunDeps, RunOutcome } from '../../runner/run-deps.ts';
import { connector } from './connector.ts';

/** The name ends with the version of the format. Each line is a digest, because a login may contain secrets. */
const LIST_FILE = 'connections.1';
const VISIT_MS = 5_000;

const lineOf = (host: InventoryHost): string => digest('sha256', connectionKey(host)).toString('hex');

/**
 * Runs a plan. If the run is then complete, it also removes the records that its killed processes have left. A failure
 * to do so is ignored, because the next run on that host removes them too.
 */
export async function runTidily(io: Io, plan: Plan, deps: RunDeps): Promise<RunOutcome> {
  if (deps.options.check) return await run(plan, deps);
  const path = join(stateDirectory(io), 'runs', deps.run, LIST_FILE);
  const listed = await readFile(path, 'utf8').catch(() => '');
  const unvisited = new Set(listed.split('\n').filter(line => line !== ''));
  const connect: RunDeps['connect'] = async (host, signal) => {
    unvisited.delete(lineOf(host));
    const connection = await deps.connect(host, signal);
    addToList(path, host);
    return connection;
  };

  const result = await run(plan, { ...deps, connect });
  if (unvisited.size > 0) {
    // A later resume may still need the records.
    if (result.outcome !== 'done') return result;
    await visit(io, deps, unvisited);
  }
  await rm(path, { force: true }).catch(() => undefined);
  return result;
}

function addToList(path: string, host: InventoryHost): void {
  try {
    appendFileSync(path, `${lineOf(host)}\n`, { mode: 0o600 });
  } catch {
    // The journal reports a state directory that cannot be written.
  }
}

/** Opens and closes the listed connections, as far as they have the inventory's login, with or without sudo to root. */
async function visit(io: Io, deps: RunDeps, lines: ReadonlySet<string>): Promise<void> {
  const logins = [...deps.inventory.hosts.values()].flatMap(host => [host, { ...host, become: AS_ROOT }]);
  // The run's own connector may emit warnings, and nothing may follow the last event.
  const connect = connector(io, deps.run);
  const givingUp = new AbortController();
  const visits = logins
    .filter(host => lines.has(lineOf(host)))
    .map(async host => {
      const connection = await connect(host, givingUp.signal);
      await connection.close();
    });
  await within(io, VISIT_MS, Promise.allSettled(visits));
  givingUp.abort();
  await Promise.allSettled(visits);
}
