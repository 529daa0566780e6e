import { type Caller, formatCommand, hostOptions, type NextCommand } from '../../core/commands/next-command.ts';
import type { ErrorReport, RunResult, Where } from '../../core/event.ts';
import type { Trouble } from '../../core/failure.ts';
import { Refused } from '../../core/failure.ts';
import type { MembershipView } from '../../core/guard.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Fault, reportOf, worstOf } from './fault.ts';
import type { RunState } from './state/pass.ts';

/** The summary of a run: the result, and for a run that did not succeed the cause and the next commands. */
export interface RunSummary {
  readonly outcome: RunResult;
  readonly error?: ErrorReport;
  /** The commands to type next. */
  readonly next: readonly string[];
}

/** Summarizes a pass. The worst fault determines the result. */
export function summarizeResult(runState: RunState, startFault?: Fault): RunSummary {
  const halted = startFault ?? runState.halted(false);
  const faults = [...(halted ? [halted] : []), ...runState.failedHosts.values()];
  const fault = worstOf(faults);
  if (!fault) return { outcome: 'done', next: [] };
  const { kind } = fault;

  const report = reportOf(fault.failure);
  const error =
    kind === 'interrupted' ? { ...report, message: `${report.message}; ${describeProgress(runState)}` } : report;
  return { outcome: kind, error, next: nextCommands(fault, runState) };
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

/**
 * If the quorum was lost at the last read, adds the unhealthy voters to the error, because tasks that wait for a quorum
 * do not name them. The error is unchanged if it already mentions one.
 */
export function withoutQuorum(summary: RunSummary, view: MembershipView | undefined): RunSummary {
  const { error } = summary;
  if (!error || !view || view.quorumStatus.spareVoters >= 0) return summary;
  const voters = view.members.filter(({ role, health }) => role === 'voter' && health !== 'healthy');
  const down = voters.map(({ name, id }) => name || id);
  if (down.length === 0 || down.some(name => error.message.includes(name))) return summary;
  return {
    ...summary,
    error: {
      ...error,
      message: `${error.message}; there is no quorum, which may be the cause: ${down.join(', ')} ${down.length === 1 ? 'does' : 'do'} not answer`,
    },
  };
}

/** The C library's message for ENOSPC. */
const NO_ROOM = /no space left on device/i;

/** The completed and interrupted changes, in a sentence. */
function describeProgress({ changed, partialChanges, unfinishedChanges }: RunState): string {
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
function nextCommands({ kind, failure }: Fault, { deps, changed, unfinishedChanges }: RunState): readonly string[] {
  const { again, status } = deps.suggestions;
  const caller = { ...deps.caller, cluster: deps.clusters[0] };
  if (kind === 'defect') return [status];
  const hasStarted = deps.recordedRun !== undefined || changed.size > 0 || unfinishedChanges.length > 0;
  const run = (hasStarted ? deps.resume : undefined) ?? again;
  if (kind === 'interrupted') return hasStarted ? [run] : [];
  if (failure instanceof Refused && failure.next)
    return failure.next.map(next => (typeof next === 'string' ? next : formatCommand(next, caller)));
  // A resume would fail in the same way, because it keeps the results that the check rests on.
  if (failure.againWith !== undefined) return [status, `${again} ${failure.againWith}`.trimEnd()];
  if (failure.next && !hasStarted) return failure.next.map(next => moduleCommand(next, caller));
  const isSameCommand = !hasStarted || deps.recordedRun !== undefined;
  if (failure.code === 'not-confirmed' && !(deps.options.yes && isSameCommand)) return [`${run} --yes`];
  // The same command would be refused again.
  if (failure instanceof Refused && failure.acceptedBy.length > 0)
    return [status, [run, ...failure.acceptedBy.map(name => `--allow ${name}`)].join(' ')];
  if (kind === 'refused' && isSameCommand) return [status];
  // An initial check that failed will fail again, unless the user sets other inputs or follows the advice of `status`.
  if (!hasStarted && INPUT_CODES.has(failure.code)) return [status];
  return [status, run];
}

/** Formats a module's suggested command, adding the run's host options, which a custom module cannot know. */
function moduleCommand(next: NextCommand | string, caller: Caller): string {
  if (typeof next !== 'string') return formatCommand(next, caller);
  return next.startsWith('quorate ') ? `${next} ${shellCommand(hostOptions(caller))}`.trimEnd() : next;
}
