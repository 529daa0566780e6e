import { type Caller, formatCommand, hostOptions, type NextCommand } from '../../core/commands/next-command.ts';
import type { ErrorReport, RunResult, Where } from '../../core/event.ts';
import { Refused, type Trouble } from '../../core/failure.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { reportOf, type TaskFault, worstOf } from './fault.ts';
import type { Pass } from './state/pass.ts';
import type { Progress } from './state/progress.ts';

/** The summary of a run: the result, and for a run that did not succeed the cause and the next commands. */
export interface RunSummary {
  readonly outcome: RunResult;
  readonly error?: ErrorReport;
  /** The commands to type next. */
  readonly next: readonly string[];
}

/** Summarizes a pass. The worst fault determines the result. */
export function summarizeResult(pass: Pass, startFault?: TaskFault): RunSummary {
  const halted = startFault ?? pass.halted(false);
  const faults = [...(halted ? [halted] : []), ...pass.failedHosts.values()];
  const fault = worstOf(faults);
  if (!fault) return { outcome: 'done', next: [] };
  const { kind } = fault;

  const report = reportOf(fault.failure);
  const error =
    kind === 'interrupted' ? { ...report, message: `${report.message}; ${describeProgress(pass.progress)}` } : report;
  const { prefix = '' } = pass.deps.suggestions;
  const next = nextCommands(fault, pass).map(command => (command.startsWith('quorate ') ? prefix + command : command));
  return { outcome: kind, error, next };
}

export function canBeCausedByMachine(outcome: RunResult): boolean {
  return outcome === 'failed' || outcome === 'unreachable' || outcome === 'refused';
}

/**
 * Adds a problem on the local machine to the error as a possible cause, unless the error already mentions it. Errors on
 * the nodes do not reveal such a problem; for example, BCM simply fails to start anything there.
 */
export function withTrouble(summary: RunSummary, { why, hint }: Trouble): RunSummary {
  const { error } = summary;
  if (!error || NO_ROOM.test(error.message)) return summary;
  const combinedHint = error.hint === undefined ? hint : `${hint}; then ${error.hint}`;
  return {
    ...summary,
    error: { ...error, message: `${error.message}; ${why}, which may be the cause`, hint: combinedHint },
  };
}

/** The C library's message for ENOSPC. */
const NO_ROOM = /no space left on device/i;

/** The completed and interrupted changes, in a sentence. */
function describeProgress({ changed, partialChanges, unfinishedChanges }: Progress): string {
  const last = changed.all.at(-1);
  const failed =
    partialChanges.length === 0
      ? []
      : [`failed with an unknown outcome: ${partialChanges.map(executionTitle).join(', ')}`];
  const completed = last ? [`${changed.size} changed, last: ${executionTitle(last)}`] : [];
  const done = [...completed, ...failed].join('; ') || 'nothing was changed';
  const open = unfinishedChanges.map(executionTitle);
  return open.length === 0
    ? `${done}; no change was interrupted`
    : `${done}; interrupted, outcome unknown: ${open.join(', ')}`;
}

function executionTitle(where: Where): string {
  const items = [...where.within, ...(where.item === undefined ? [] : [where.item])];
  return `${where.name}${items.length === 0 ? '' : ` (${items.join(', ')})`} on ${where.on}`;
}

/** Failures that depend on the inputs or the cluster, not on chance. */
const INPUT_CODES: ReadonlySet<string> = new Set(['condition-not-met', 'invalid-value']);

/**
 * The next commands, in order. A run that changed something is resumed, any other is run again. After an interruption
 * without changes there is nothing to suggest: the user knows why the run was stopped.
 */
function nextCommands({ kind, failure }: TaskFault, { deps, progress }: Pass): readonly string[] {
  const { changed, unfinishedChanges } = progress;
  const { again, status } = deps.suggestions;
  const caller = { ...deps.caller, cluster: deps.clusters[0] };
  if (kind === 'defect') return [status];
  const { ended = [], interrupted = [] } = deps.recordedRun ?? {};
  const hadChanged = interrupted.length > 0 || ended.some(({ status }) => status === 'changed');
  const hasChanged = hadChanged || changed.size > 0 || unfinishedChanges.length > 0;
  const hasStarted = hasChanged || deps.recordedRun !== undefined;
  const run = (hasStarted ? deps.resume : undefined) ?? again;
  if (kind === 'interrupted') return hasStarted ? [run] : [];
  if (failure instanceof Refused && failure.next)
    return failure.next.map(next => (typeof next === 'string' ? next : formatCommand(next, caller)));
  if (failure.next && failure.againWith === '') return failure.next.map(next => moduleCommand(next, caller));
  // A resume would fail in the same way, because it keeps the results that the check rests on.
  if (failure.againWith !== undefined) return [status, `${again} ${failure.againWith}`.trimEnd()];
  if (failure.next && !hasChanged) return failure.next.map(next => moduleCommand(next, caller));
  const isSameCommand = !hasStarted || deps.recordedRun !== undefined;
  if (failure.code === 'not-confirmed' && !(deps.options.yes && isSameCommand)) return [`${run} --yes`];
  // The same command would be refused again.
  if (failure instanceof Refused && failure.acceptedBy.length > 0)
    return [status, [run, ...failure.acceptedBy.map(name => `--allow ${name}`)].join(' ')];
  if (kind === 'refused' && isSameCommand) return [status];
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  if (!hasChanged && INPUT_CODES.has(failure.code)) return [status];
  return [status, run];
}

/** Formats a module's suggested command, adding the run's host options, which a custom module cannot know. */
function moduleCommand(next: NextCommand | string, caller: Caller): string {
  if (typeof next !== 'string') return formatCommand(next, caller);
  return next.startsWith('quorate ') ? `${next} ${shellCommand(hostOptions(caller))}`.trimEnd() : next;
}
