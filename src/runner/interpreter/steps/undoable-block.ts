import type { Block } from '../../../core/plan.ts';
import type { Value } from '../../../core/value.ts';
import type { Undoable } from '../../recovery/undo/undo-log.ts';
import { proveTouchedMembers } from '../../safety/proof/prove-members.ts';
import { type Fault, type Faults, faultOf } from '../fault.ts';
import { Batch } from '../state/batch.ts';
import type { HostContext, RunSteps, StepContext } from '../state/host-context.ts';
import type { RunState } from '../state/pass.ts';
import { stepName } from '../variables/step-name.ts';

interface BlockRun {
  readonly block: Block;
  readonly contexts: readonly HostContext[];
  readonly stepContext: StepContext;
  readonly runSteps: RunSteps;
}

/**
 * Runs a block that has an `undo` section, by calling `runSections`, and registers that section for each host. The
 * block has succeeded only when the members that it touched are proven.
 */
export async function runUndoable(blockRun: BlockRun, runSections: () => Promise<Faults>): Promise<Faults> {
  const { block, contexts, stepContext } = blockRun;
  const { runState, within } = stepContext;
  const { undo, resumeState } = runState;
  if (runState.check || undo.isTakingBack) return await runSections();

  const resultsAtEnd = new Map<string, ReadonlyMap<string, Value>>();
  const undoables = contexts.map(
    (context): Undoable => ({
      block: { step: block.id, name: stepName(block, 'a block', context.names), host: context.host, within },
      takeBack: () => runUndoSection(blockRun, context, resultsAtEnd.get(context.host) ?? new Map()),
      progress: 'running',
      wasTried: false,
    }),
  );
  undo.entered.push(...undoables);
  const faults = await runSections();
  const isChangedNow = ({ block }: Undoable): boolean => undo.isArmed(block) && resumeState.isLive(block.host);
  const harm = faults.size === 0 && !undo.isReplaying && undoables.some(isChangedNow) && (await proofFault(runState));
  for (const undoable of undoables) {
    const { host } = undoable.block;
    if (harm) faults.set(host, harm);
    undoable.progress = faults.has(host) ? 'failed' : 'completed';
    resultsAtEnd.set(host, new Map(runState.hostVarsOf(host)));
  }
  return faults;
}

/** Runs the `undo` section with the results that the block ended with, which later tasks may have replaced. */
async function runUndoSection(
  { block, stepContext, runSteps }: BlockRun,
  context: HostContext,
  results: ReadonlyMap<string, Value>,
): Promise<Fault | undefined> {
  const { runState, play, within, forks } = stepContext;
  const { host } = context;
  const live = runState.hostVarsOf(host);
  const later = new Map(live);
  for (const [name, value] of results) live.set(name, value);
  const batch = new Batch(play, [host], true);
  const phase = runState.deps.isShipped?.(block.span.source) ? { phase: 'Take the changes back' } : {};
  const inside = { runState, play, within, forks, batch, ...phase, conditions: [], rescued: false, cleaning: true };
  const faults = await runSteps(block.undo, [context], inside);
  for (const [name, value] of later) live.set(name, value);
  return faults.get(host) ?? (await proofFault(runState));
}

async function proofFault(runState: RunState): Promise<Fault | undefined> {
  try {
    await proveTouchedMembers(runState);
    return undefined;
  } catch (error) {
    const fault = faultOf(error);
    runState.halt(fault);
    return fault;
  }
}
