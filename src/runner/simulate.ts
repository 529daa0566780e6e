import type { Plan } from '../core/plan.ts';
import type { SimulationReport } from '../core/simulation.ts';
import { assemble } from './assemble.ts';
import type { CachingConnections } from './recovery/simulation/caching-connections.ts';
import { type SimulateOptions, simulateKills } from './recovery/simulation/simulate.ts';
import type { RunDeps } from './run-deps.ts';

/** Implements `quorate plan --simulate`. Returns undefined if the user stops it. */
export function simulate(
  plan: Plan,
  deps: RunDeps,
  cache: CachingConnections,
  options: SimulateOptions,
): Promise<SimulationReport | undefined> {
  return simulateKills({ plan, deps, cache, assemble }, options);
}
