import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { StatusReport } from '../../diagnosis/report.ts';
import type { Io } from '../../io/io.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import { loadInventory } from './hosts.ts';

type Advice = StatusReport['advice'];

const isAboutPassiveHead = ({ code }: Diagnostic): boolean => code === 'passive-head-node';

/** Returns the active head node if the diagnostics of the inventory say that this machine is the passive one. */
export function activeHeadElsewhere({ groups }: Inventory, diagnostics: readonly Diagnostic[]): string | undefined {
  return diagnostics.some(isAboutPassiveHead) ? groups.get('headnode')?.[0] : undefined;
}

/**
 * Prints a notice if this is the passive head node. It explains why no runs are found, since BCM mounts the shared
 * storage only on the active one.
 */
export async function printIfPassive(io: Io): Promise<void> {
  const { diagnostics } = await loadInventory(io, undefined);
  await printDiagnostics(io, diagnostics.filter(isAboutPassiveHead));
}

/**
 * Adapts the advice so that its command works on the passive head node. BCM accepts changes only on `active`. If that
 * node is unreachable, nothing can be changed until another head node becomes active.
 */
export function adviceOnPassiveHead(advice: Advice, active: string, answers: boolean): Advice {
  const { command, reason } = advice;
  if (!answers) {
    const why = `${active}, the active head node, does not answer: if it is off, make this one active`;
    return { command: 'cmha makeactive', reason: `${why}. Then: ${reason}` };
  }
  if (command === null || !/\bquorate\b/.test(command)) return advice;
  return { ...advice, command: shellCommand(['ssh', '-t', active, command]) };
}
