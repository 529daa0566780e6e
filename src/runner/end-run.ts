import type { ManualTask, RunResult } from '../core/event.ts';
import { describeHalfDone, findWayBack, type HalfDone } from '../core/survey/half-done.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { TaskFault } from './interpreter/fault.ts';
import { canBeCausedByMachine, type RunSummary, withLocalProblem } from './interpreter/summarize-result.ts';
import { measureLeftFiles } from './interpreter/tasks/left-files.ts';
import { nextCommands } from './recovery/next-commands.ts';
import type { PassParts } from './recovery/pass-parts.ts';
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
import { withQuorumLossCause } from './safety/quorum-loss-cause.ts';
import type { SafetyState } from './safety/safety-state.ts';

/**
 * Emits the last event, with the result, what remains to be done, and the next commands. `resultParts` belong to the
 * pass that determines the result: the run itself, or its dry run if that left nothing to do.
 */
export async function endRun(
  parts: PassParts,
  {
    resultParts,
    summary,
    startMs,
  }: { readonly resultParts: PassParts; readonly summary: RunSummary; readonly startMs: number },
): Promise<RunOutcome> {
  const { deps, emit } = parts.pass;
  const { pass } = resultParts;
  const undo = summarizeUndo(summary.outcome, parts);
  const { outcome, fault, error: cause } = await addLikelyCause(summary, parts.safety);
  const halfDone = fault && !undo ? halfDoneBy(parts.safety) : [];
  const { next: onward, back } = fault ? nextCommands(fault, pass, { undo, halfDone }) : { next: [], back: [] };
  const { next, choices, hint } = withChoices(onward, fault, parts);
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
    ...(undo && outcome !== 'interrupted' ? {} : remainingAfter(outcome, resultParts)),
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
  { pass: { deps }, resumption: { changeLog } }: PassParts,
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
  const trouble = await deps.findLocalProblem?.();
  return withQuorumLossCause(
    trouble ? withLocalProblem(summary, trouble) : summary,
    history.lastView(deps.clusters[0].access),
  );
}

/**
 * The remaining tasks of a run that was started. Refused changes are left out, because nobody should make them by hand.
 */
function remainingAfter(
  outcome: RunResult,
  { pass: { check }, dryRun: { remaining } }: PassParts,
): { remaining?: readonly ManualTask[] } {
  return check || ['done', 'refused', 'locked'].includes(outcome) || remaining.length === 0 ? {} : { remaining };
}
