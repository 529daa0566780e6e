import { isShippedStep } from '../../core/event.ts';
import { Unknown } from '../../core/value.ts';
import type { DryRun, Prediction, ValidTask } from '../interpreter/parts.ts';
import type { ModuleOutcome } from '../interpreter/result.ts';
import { isBlind, type RunContext } from '../interpreter/run-context.ts';
import { describeResult } from '../interpreter/tasks/attempt-context.ts';

export function predictionOf(run: RunContext, dryRun: DryRun): Prediction {
  const { kind, connections } = run;

  function predict(valid: ValidTask, apply: () => Promise<ModuleOutcome>): Promise<ModuleOutcome> {
    if (kind.predicts && !isSameInCheckMode(valid)) dryRun.noteDifference();
    return apply();
  }

  /** Treats as unknown each result that the real run may not get. */
  async function predictBlindly(valid: ValidTask, apply: () => Promise<ModuleOutcome>): Promise<ModuleOutcome> {
    const { task, where } = valid;
    const { module } = task;
    const unknown: ModuleOutcome = { kind: 'unknown', because: new Unknown(describeResult(where)), changes: [] };
    // This throws for a mistyped `delegate_to`, which a blind pass must find too.
    if (module.kind !== 'control') connections.inventoryHost(where.on);
    // The run will gather these facts anew, so it does not matter if they are lost.
    if (kind.name === 'lost-values' && module.kind === 'observe' && module.setsFacts) valid.forgetFacts();
    if (mayDiffer(valid)) return unknown;
    const outcome = await predict(valid, apply);
    // A module that can make changes may return other fields in check mode.
    const canChange = module.kind === 'act' || module.kind === 'converge';
    return canChange && outcome.kind === 'done' && !outcome.assumed ? unknown : outcome;
  }

  function mayDiffer({ task: { module }, params, evidence }: ValidTask): boolean {
    if (module.kind === 'control') return module.control(params).some(({ kind }) => kind === 'ask' || kind === 'job');
    // A skipped snapshot is no change of the cluster, but its file is missing.
    const missesSnapshot = evidence.length > 0 && module.kind === 'observe' && !module.foresees;
    return dryRun.hasSkippedChanges || missesSnapshot || kind.name === 'lost-values';
  }

  function checkMode(): boolean | Unknown {
    if (kind.name === 'lost-values') return false;
    dryRun.noteDifference();
    dryRun.noteDivergence();
    return kind.name === 'blind' ? new Unknown('check mode') : kind.predicts;
  }

  return { outcomeOf: isBlind(run) ? predictBlindly : predict, checkMode };
}

/** True if the task is known to do the same in check mode as in a real run, provided that it finds nothing to change. */
function isSameInCheckMode({ task: { module, poll }, where, params }: ValidTask): boolean {
  if (poll) return false;
  if (module.kind === 'control') return !module.awaitsOthers;
  // Shipped steps shorten only their waits for the effects of changes.
  if (isShippedStep(where)) return true;
  const isForeign = module.file !== undefined || (module.kind === 'act' && module.isOfAnsible);
  return !isForeign && !module.waitsLessInCheckMode?.(params);
}
