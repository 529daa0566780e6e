import type { RunEvent } from '../../core/event.ts';
import type { Waiter } from '../../host/retry.ts';
import type { RunDeps } from '../run-deps.ts';
import type { TaskFault } from './fault.ts';
import type { Connections } from './hosts/connections.ts';
import type { RunInventory } from './variables/run-inventory.ts';

/** The dependencies, the hosts, the sink of events and the means to halt, which all parts of a pass share. */
export interface RunContext {
  readonly deps: RunDeps;
  /** True in check mode and in a dry run. */
  readonly check: boolean;
  readonly connections: Connections;
  /** The inventory, including the hosts and groups that tasks have added. */
  readonly inventory: RunInventory;
  /** The hosts that failed or were unreachable. Later plays skip them. */
  readonly failedHosts: ReadonlyMap<string, TaskFault>;
  /** Throws only if the journal cannot record a `changing` event. Other failures of the journal halt the run. */
  emit(event: RunEvent): void;
  /** Halts the run if the fault concerns all hosts. The first such fault remains the reason. */
  halt(fault: TaskFault): void;
  /**
   * Returns the fault that prevents new tasks from starting, if any. `cleaning` is true for `always` sections, which
   * still run after most faults.
   */
  halted(cleaning: boolean): TaskFault | undefined;
}

/** Returns what `pause` and `retry` need for a wait outside of a module. */
export function waiterOf({ deps, connections }: RunContext, signal: AbortSignal = deps.abort): Waiter {
  return { clock: deps.clock, signal, clusterCache: connections.clusterCache };
}
