import { type WrittenChoice, withoutRepeats, writeChoice } from '../core/commands/choice.ts';
import type { ManualTask, RunResult, UndoSummary, Where } from '../core/event.ts';
import { describeHalfDone, findWayBack, type HalfDone } from '../core/survey/half-done.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { TaskFault } from './interpreter/fault.ts';
import type { Pass } from './interpreter/state/pass.ts';
import { canBeCausedByMachine, type RunSummary, withLocalProblem } from './interpreter/summarize-result.ts';
import { measureLeftFiles } from './interpreter/tasks/left-files.ts';
import { nextChoices } from './recovery/next-commands.ts';
import type { PassParts } from './recovery/pass-parts.ts';
import { type Choices, choicesFor } from './recovery/resume/choices.ts';
import { answersOf, ChangesInDoubt, describeDoubts, openDoubts } from './recovery/resume/doubted-changes.ts';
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
  const { hint, ...advised } = fault ? adviceAfter(fault, cause?.hint, { parts, pass, undo }) : { next: [], hint: '' };
  const error = cause && hint ? { ...cause, hint } : cause;
  const durationMs = deps.clock.now() - startMs;
  const leftFiles = await measureLeftFiles(pass);
  const { left: waiting } = pass.notifiedHandlers;
  emit({
    type: 'run-ended',
    outcome,
    durationMs,
    totals: pass.progress.totals.get(),
    ...withoutUndefined(advised),
    ...withoutUndefined({ details: deps.resume === undefined ? undefined : deps.suggestions.details, error, undo }),
    ...(undo && outcome !== 'interrupted' ? {} : remainingAfter(outcome, resultParts)),
    ...withoutUndefined({
      left: leftFiles.length === 0 ? undefined : leftFiles,
      waiting: waiting.length === 0 || pass.kind.predicts ? undefined : waiting,
    }),
  });
  return { outcome };
}

/** Returns the advice as data, and in the fields that had it before there was `advice`. */
function adviceAfter(
  fault: TaskFault,
  causeHint: string | undefined,
  { parts, pass, undo }: { readonly parts: PassParts; readonly pass: Pass; readonly undo: UndoSummary | undefined },
) {
  const halfDone = undo ? [] : halfDoneBy(parts.safety);
  const record = parts.safety.history.at(pass.deps.clusters[0].access);
  const hasQuorum = !record || (record.latest?.quorumStatus.spareVoters ?? -1) >= 0;
  const { ofFailure, back, ...found } = nextChoices(fault, pass, { undo, halfDone, hasQuorum });
  const { next, choices, hint = found.hint } = withChoices(found.next, fault, parts);
  const leftOver = back.length > 0 ? halfDone : [];
  const { advice, hint: ownHint } = fault.failure;
  // A likely cause on this machine has added to the hint, so the failure's own advice is no longer all of it.
  const note = advice && causeHint === ownHint ? advice.note : causeHint;
  // The members show an addition, but not why a service is down.
  const stopped = describeHalfDone(leftOver.filter(({ member }) => member === undefined));
  const resumes = (choices ?? []).map(({ condition, command }) =>
    writeChoice({ purpose: condition, command, continuesRun: true }),
  );
  return {
    hint: [causeHint, describeHalfDone(leftOver), hint].filter(Boolean).join('; '),
    next: next.map(({ command }) => command),
    choices,
    back: back.length === 0 ? undefined : back.map(({ command }) => command),
    advice: withoutUndefined({
      note: [note, stopped, hint].filter(Boolean).join('. ') || undefined,
      choices: withoutRepeats([...ofFailure, ...next, ...resumes, ...back]),
    }),
  };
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
 * `--assume-done` instead. A resume that has lost a hidden value or list may leave only a new run.
 */
function withChoices(
  next: readonly WrittenChoice[],
  fault: TaskFault,
  { pass, resumption: { changeLog } }: PassParts,
): { readonly next: readonly WrittenChoice[]; readonly choices?: Choices; readonly hint?: string } {
  const { deps } = pass;
  const { resume } = deps;
  if (resume === undefined) return { next };
  const { changes } = changeLog;
  const run = { changes, unsettled: unsettledChanges(pass), resume, again: deps.suggestions.again };
  if (fault.failure instanceof ChangesInDoubt) return { next, choices: choicesFor(run, answersOf(deps)) };
  if (fault.failure.code === 'outcome-unknown' && next.length === 0) {
    const condition = 'only if the present values are right for all tasks, run the whole playbook again';
    return { next, choices: [{ condition, command: run.again }] };
  }
  const doubts = openDoubts(changes);
  const command = next.find(choice => choice.command.includes(resume))?.command;
  // The command that repeats a hidden task has the answers already.
  if (doubts.length === 0 || command === undefined || fault.failure.code === 'outcome-unknown') return { next };
  return {
    next: next.filter(choice => choice.command !== command),
    choices: choicesFor({ ...run, resume: command }, {}),
    hint: describeDoubts(doubts),
  };
}

/** Returns the changes that were cut off, so that a resume may have to ask for their outcome. */
function unsettledChanges({ deps, progress, failedHosts }: Pass): readonly Where[] {
  const wasCutOff = ({ host }: Where): boolean =>
    deps.abort.aborted || ['answer-lost', 'timed-out'].includes(failedHosts.get(host)?.failure.code ?? '');
  const earlier = deps.recordedRun?.interrupted.map(({ where }) => where) ?? [];
  return [...earlier, ...[...progress.unfinishedChanges, ...progress.partialChanges].filter(wasCutOff)];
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
  { pass: { kind }, dryRun: { remaining } }: PassParts,
): { remaining?: readonly ManualTask[] } {
  return kind.predicts || ['done', 'refused', 'locked'].includes(outcome) || remaining.length === 0
    ? {}
    : { remaining };
}
