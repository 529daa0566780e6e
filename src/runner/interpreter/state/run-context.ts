import type { RunEvent } from '../../../core/event.ts';
import type { RunDeps } from '../../run-deps.ts';
import type { ClusterHistory } from '../../safety/cluster-history.ts';
import type { Fault } from '../fault.ts';
import type { Connections } from '../hosts/connections.ts';
import type { RunInventory } from '../variables/run-inventory.ts';

/** The part of `RunState` that is needed to watch clusters: to read their members, report them, and halt the run. */
export interface RunContext {
  readonly deps: RunDeps;
  readonly connections: Connections;
  readonly inventory: RunInventory;
  readonly history: ClusterHistory;
  readonly check: boolean;
  readonly allowed: readonly string[];
  readonly failedHosts: ReadonlyMap<string, Fault>;
  emit(event: RunEvent): void;
  halt(fault: Fault): void;
  halted(cleaning: boolean): Fault | undefined;
}
