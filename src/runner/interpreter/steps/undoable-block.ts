import type { Block } from '../../../core/plan.ts';
import type { Value } from '../../../core/value.ts';
import type { Faults, TaskFault } from '../fault.ts';
import type { UndoSection } from '../parts.ts';
import { Batch } from '../state/batch.ts';
import type { HostContext, RunSteps, StepContext } from '../state/host-context.ts';
import { stepName } from '../variables/step-name.ts';

interface BlockRun {
  readonly block: Block;
  readonly contexts: readonly HostContext[];
  readonly stepContext: StepContext;
  readonly runSteps: RunSteps;
}

/** Runs a block that has an `undo` section, by calling `runSections`, and hands over that section for each host. */
export async function runUndoable(blockRun: BlockRun, runSections: () => Promise<Faults>): Promise<Faults> {
  const { block, contexts, stepContext } = blockRun;
  const { pass, within, isUndo } = stepContext;
  if (isUndo) return await runSections();

  const resultsAtEnd = new Map<string, ReadonlyMap<string, Value>>();
  const sections = contexts.map(
    (context): UndoSection => ({
      block: { step: block.id, name: stepName(block, 'a block', context.names), host: context.host, within },
      takeBack: () => runUndoSection(blockRun, context, resultsAtEnd.get(context.host) ?? new Map()),
    }),
  );
  const faults = await pass.undo.runBlock(sections, runSections);
  for (const { host } of contexts) resultsAtEnd.set(host, new Map(pass.variables.hostVarsOf(host)));
  return faults;
}

/** Runs the `undo` section with the results that the block ended with, which later tasks may have replaced. */
async function runUndoSection(
  { block, stepContext, runSteps }: BlockRun,
  context: HostContext,
  results: ReadonlyMap<string, Value>,
): Promise<TaskFault | undefined> {
  const { pass, play, within, forks } = stepContext;
  const { host } = context;
  const live = pass.variables.hostVarsOf(host);
  const later = new Map(live);
  for (const [name, value] of results) live.set(name, value);
  const batch = new Batch(play, [host], true);
  const phase = pass.deps.isShipped?.(block.span.source) ? { phase: 'Take the changes back' } : {};
  const inside = { pass, play, within, forks, batch, ...phase, conditions: [], rescued: false, cleaning: true };
  const faults = await runSteps(block.undo, [context], { ...inside, isUndo: true });
  for (const [name, value] of later) live.set(name, value);
  return faults.get(host);
}
