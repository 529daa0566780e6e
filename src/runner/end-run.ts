import type { ManualTask, RunResult, UndoSummary } from '../core/event.ts';
import { findWayBack, type HalfDone } from '../core/survey/half-done.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { canBeCausedByMachine, type RunSummary, withTrouble } from './interpreter/summarize-result.ts';
import { measureLeftFiles } from './interpreter/tasks/left-files.ts';
import type { Assembly } from './recovery/assembly.ts';
import { summarizeUndo } from './recovery/undo/take-back.ts';
import { commandToUndo, describeWayBack } from './recovery/way-back.ts';
import type { RunDeps, RunOutcome } from './run-deps.ts';
import type { SafetyState } from './safety/safety-state.ts';
import { withoutQuorum } from './safety/without-quorum.ts';

/**
 * Emits the last event, with the result, what remains to be done, and the next commands. `decisive` is the pass that
 * determines the result: the run itself, or its dry run if that left nothing to do.
 */
export async function endRun(
  own: Assembly,
  {
    decisive,
    summary,
    startMs,
  }: { readonly decisive: Assembly; readonly summary: RunSummary; readonly startMs: number },
): Promise<RunOutcome> {
  const { deps, emit } = own.pass;
  const { pass } = decisive;
  const undo = summarizeUndo(summary.outcome, own);
  const explained = await addLikelyCause(summary, own.safety);
  const { outcome, error, next } = undo ? explained : withWayBack(explained, own.safety);
  const durationMs = deps.clock.now() - startMs;
  const leftFiles = await measureLeftFiles(pass);
  const { left: waiting } = pass.notifiedHandlers;
  emit({
    type: 'run-ended',
    outcome,
    durationMs,
    totals: pass.progress.totals.get(),
    next: undo ? nextAfterUndo(undo, { outcome, next }, deps) : next,
    ...withoutUndefined({ details: deps.resume === undefined ? undefined : deps.suggestions.details, error, undo }),
    ...(undo && outcome !== 'interrupted' ? {} : remainingAfter(outcome, decisive)),
    ...withoutUndefined({
      left: leftFiles.length === 0 ? undefined : leftFiles,
      waiting: waiting.length === 0 || pass.check ? undefined : waiting,
    }),
  });
  return { outcome };
}

/** A run that has been taken back is not resumed, because it would fail in the same way. */
function nextAfterUndo(
  { done, command }: UndoSummary,
  { outcome, next }: RunSummary,
  deps: RunDeps,
): readonly string[] {
  const namesUndo = command !== undefined && next.some(line => line.startsWith(command));
  if (outcome === 'done' || outcome === 'defect' || outcome === 'locked' || namesUndo) return next;
  if (outcome === 'interrupted') return done.length > 0 ? [deps.suggestions.status, ...next] : next;
  return command === undefined ? [deps.suggestions.status] : [deps.suggestions.status, command];
}

/** Says how to take back what a run without `undo` sections has left half done. */
function withWayBack(summary: RunSummary, { deps, history, connections }: SafetyState): RunSummary {
  const { error, next } = summary;
  const [{ access }] = deps.clusters;
  if (!error || history.memberDifferencesAt(access).length > 0) return summary;
  // The members that a run has stopped may be the reason why the cluster cannot be read any more.
  const { latest } = history.at(access) ?? {};
  const [steps = []] = [latest, history.lastView(access)]
    .map(view => findWayBack(history.changes, view, connections))
    .filter(found => found.length > 0);
  const commandOf = (step: HalfDone): string => commandToUndo(step, deps);
  if (steps.length === 0 || steps.some(step => next.includes(commandOf(step)))) return summary;
  const hint = [error.hint, describeWayBack(steps, commandOf)].filter(Boolean).join('; ');
  return { ...summary, error: { ...error, hint } };
}

async function addLikelyCause(summary: RunSummary, { deps, history }: SafetyState): Promise<RunSummary> {
  if (!canBeCausedByMachine(summary.outcome)) return summary;
  const trouble = await deps.ownTrouble?.();
  return withoutQuorum(trouble ? withTrouble(summary, trouble) : summary, history.lastView(deps.clusters[0].access));
}

/**
 * The remaining tasks of a run that was started. Refused changes are left out, because nobody should make them by hand.
 */
function remainingAfter(
  outcome: RunResult,
  { pass: { check }, dryRun: { remaining } }: Assembly,
): { remaining?: readonly ManualTask[] } {
  return check || ['done', 'refused', 'locked'].includes(outcome) || remaining.length === 0 ? {} : { remaining };
}
