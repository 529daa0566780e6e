import { hintOf, joinAdvice, writeAdvice } from '../core/commands/advice.ts';
import { withoutRepeats } from '../core/commands/choice.ts';
import type { ManualTask, RunResult, UndoSummary } from '../core/event.ts';
import type { Trouble } from '../core/failure.ts';
import type { Plan } from '../core/plan.ts';
import { describeHalfDone, findWayBack, type HalfDone } from '../core/survey/half-done.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { type TaskFault, withAcceptance } from './interpreter/fault.ts';
import type { Pass } from './interpreter/state/pass.ts';
import { canBeCausedByMachine, type RunSummary, withLocalProblem } from './interpreter/summarize-result.ts';
import { measureLeftFiles } from './interpreter/tasks/left-files.ts';
import { nextChoices } from './recovery/next-commands.ts';
import type { PassParts } from './recovery/pass-parts.ts';
import { LookupChanged } from './recovery/resume/advice/after-stale-results.ts';
import { resumeChoices } from './recovery/resume/advice/resume-choices.ts';
import { withAnswers } from './recovery/resume/advice/way.ts';
import { stillOwed, unrunHandlers } from './recovery/resume/unrun-handlers.ts';
import { summarizeUndo } from './recovery/undo/take-back.ts';
import { callerOfRun, type RunOutcome } from './run-deps.ts';
import { withQuorumLossCause } from './safety/quorum-loss-cause.ts';
import type { SafetyState } from './safety/safety-state.ts';

/**
 * Emits the last event, with the result, what remains to be done, and the next commands. `resultParts` belong to the
 * pass that determines the result: the run itself, or its dry run if that left nothing to do.
 */
export async function endRun(
  plan: Plan,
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
  const { outcome, fault, error: cause, localProblem } = await addLikelyCause(summary, parts.safety);
  const { hint, ...advised } = fault ? adviceAfter(fault, localProblem, { parts, pass, undo }) : { next: [], hint: '' };
  const error = cause && hint ? { ...cause, hint } : cause;
  const durationMs = deps.clock.now() - startMs;
  const leftFiles = await measureLeftFiles(pass);
  const localFiles = outcome !== 'done' && parts.resumption.hasBegun ? await deps.stampLocalFiles?.() : undefined;
  const { left, dropped } = pass.notifiedHandlers;
  const unrun = outcome === 'done' ? unrunHandlers(plan, parts, pass) : [];
  const waiting = unrun.length > 0 || pass.kind.predicts ? unrun : left;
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
      waiting: waiting.length === 0 ? undefined : waiting,
      dropped: dropped.length === 0 ? undefined : dropped,
      owed: outcome === 'done' && !deps.options.check ? stillOwed(parts, unrun) : undefined,
      hasChangedLookup: fault?.failure instanceof LookupChanged || undefined,
      localFiles: localFiles && Object.keys(localFiles).length > 0 ? localFiles : undefined,
    }),
  });
  return { outcome };
}

/** Returns the advice as data, and in the fields that had it before there was `advice`. */
function adviceAfter(
  fault: TaskFault,
  localProblem: Trouble | undefined,
  { parts, pass, undo }: { readonly parts: PassParts; readonly pass: Pass; readonly undo: UndoSummary | undefined },
) {
  const halfDone = undo ? [] : halfDoneBy(parts.safety);
  const record = parts.safety.history.at(pass.deps.clusters[0].access);
  const hasQuorum = !record || (record.latest?.quorumStatus.spareVoters ?? -1) >= 0;
  const resume = pass.deps.resume && withAnswers(pass.deps.resume, parts.resumption.openAnswers);
  const { ofFailure, back, ...found } = nextChoices(fault, pass, { undo, halfDone, hasQuorum, resume });
  const { next, others, choices, note } = resumeChoices(found.next, fault, parts, pass);
  const leftOver = back.length > 0 ? halfDone : [];
  const { lastResort } = fault.failure;
  const ofCause = { ...joinAdvice(localProblem, fault.failure), lastResort };
  // The members show an addition, but not why a service is down.
  const stopped = describeHalfDone(leftOver.filter(({ member }) => member === undefined));
  const hint = withAcceptance(hintOf(ofCause, callerOfRun(pass.deps)), fault.failure);
  return {
    hint: [hint, describeHalfDone(leftOver), note].filter(Boolean).join('; '),
    next: next.map(({ command }) => command),
    choices,
    back: back.length === 0 ? undefined : back.map(({ command }) => command),
    advice: withoutUndefined({
      note: joinAdvice(ofCause, { note: stopped }, { note }).note,
      choices: withoutRepeats([...writeAdvice({ ...localProblem }).choices, ...ofFailure, ...next, ...others, ...back]),
      lastResort,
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
