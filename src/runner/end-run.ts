import type { ManualTask, RunResult } from '../core/event.ts';
import { describeHalfDone, findWayBack, type HalfDone } from '../core/survey/half-done.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { TaskFault } from './interpreter/fault.ts';
import { canBeCausedByMachine, type RunSummary, withTrouble } from './interpreter/summarize-result.ts';
import { measureLeftFiles } from './interpreter/tasks/left-files.ts';
import type { Assembly } from './recovery/assembly.ts';
import { nextCommands } from './recovery/next-commands.ts';
import {
  answersOf,
  ChangesInDoubt,
  type Choices,
  choicesFor,
  describeDoubts,
  openDoubts,
} from './recovery/resume/doubted-changes.ts';
import { summarizeUndo } from './recovery/undo/take-back.ts';
import type { RunOutcome } from './run-deps.ts';
import type { SafetyState } from './safety/safety-state.ts';
import { withoutQuorum } from './safety/without-quorum.ts';

/**
 * Emits the last event, with the result, what remains to be done, and the next commands. `resultParts` belong to the
 * pass that determines the result: the run itself, or its dry run if that left nothing to do.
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
  const { outcome, fault, error: cause } = await addLikelyCause(summary, own.safety);
  const halfDone = fault && !undo ? halfDoneBy(own.safety) : [];
  const { next: onward, back } = fault ? nextCommands(fault, pass, { undo, halfDone }) : { next: [], back: [] };
  const { next, choices, hint } = withChoices(onward, fault, own);
  const hints = [cause?.hint, back.length > 0 && !undo && describeHalfDone(halfDone), hint].filter(Boolean);
  const error = cause && hints.length > 0 ? { ...cause, hint: hints.join('; ') } : cause;
  const durationMs = deps.clock.now() - startMs;
  const leftFiles = await measureLeftFiles(pass);
  const { left: waiting } = pass.notifiedHandlers;
  emit({
    type: 'run-ended',
    outcome,
    durationMs,
    totals: pass.progress.totals.get(),
    next,
    ...withoutUndefined({ details: deps.resume === undefined ? undefined : deps.suggestions.details, error, undo }),
    ...(undo && outcome !== 'interrupted' ? {} : remainingAfter(outcome, decisive)),
    ...withoutUndefined({
      choices,
      back: back.length === 0 ? undefined : back,
      left: leftFiles.length === 0 ? undefined : leftFiles,
      waiting: waiting.length === 0 || pass.check ? undefined : waiting,
    }),
  });
  return { outcome };
}

/** Returns what a run without `undo` sections has left half done, unless others have changed the members since. */
function halfDoneBy({ deps, history, connections }: SafetyState): readonly HalfDone[] {
  const [{ access }] = deps.clusters;
  if (history.memberDifferencesAt(access).length > 0) return [];
  // The members that a run has stopped may be the reason why the cluster cannot be read any more.
  const views = [history.at(access)?.latest, history.lastView(access)];
  return views.map(view => findWayBack(history.changes, view, connections)).find(steps => steps.length > 0) ?? [];
}

/**
 * If a plain resume would stop at changes that may have been reversed, suggests commands with `--repeat` or
 * `--assume-done` instead.
 */
function withChoices(
  next: readonly string[],
  fault: TaskFault | undefined,
  { pass: { deps }, resumption: { changeLog } }: Assembly,
): { readonly next: readonly string[]; readonly choices?: Choices; readonly hint?: string } {
  const { resume } = deps;
  if (!fault || resume === undefined) return { next };
  if (fault.failure instanceof ChangesInDoubt) {
    const answers = answersOf(deps);
    return { next, choices: choicesFor(openDoubts(changeLog.changes, answers), resume, answers) };
  }
  const doubts = openDoubts(changeLog.changes);
  const command = next.find(line => line.includes(resume));
  // The command that repeats a hidden task has the answers already.
  if (doubts.length === 0 || command === undefined || fault.failure.code === 'outcome-unknown') return { next };
  return {
    next: next.filter(line => line !== command),
    choices: choicesFor(doubts, command, {}),
    hint: describeDoubts(doubts),
  };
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
