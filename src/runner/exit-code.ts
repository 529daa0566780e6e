import { exit } from '../core/commands/exit-codes.ts';
import type { RunResult } from '../core/event.ts';
import type { SimulationFinding } from '../core/simulation.ts';

/** The exit status of quorate for the result of a run. */
export function exitCode(result: RunResult): number {
  return exit[result];
}

/**
 * Returns the exit status of a simulation: `refused` if a resume would be refused, and `failed` for any other finding.
 */
export function simulationExitCode(findings: readonly SimulationFinding[]): number {
  if (findings.length === 0) return exit.done;
  return findings.some(({ outcome }) => outcome === 'refused') ? exit.refused : exit.failed;
}
