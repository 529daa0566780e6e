import { type ErrorReport, nameWithItems, type RunResult, type Where } from '../../core/event.ts';
import type { Trouble } from '../../core/failure.ts';
import { callerOfRun } from '../run-deps.ts';
import { reportOf, type TaskFault, worstOf } from './fault.ts';
import type { Pass } from './state/pass.ts';
import type { Progress } from './state/progress.ts';

/** The summary of a run: the result, and for a run that did not succeed the cause. */
export interface RunSummary {
  readonly outcome: RunResult;
  readonly error?: ErrorReport;
  readonly fault?: TaskFault;
  /** A problem on this machine that may be the cause. */
  readonly localProblem?: Trouble;
}

/** Summarizes a pass. The worst fault determines the result. */
export function summarizeResult(pass: Pass, startFault?: TaskFault): RunSummary {
  const halted = startFault ?? pass.halted(false);
  const faults = [...(halted ? [halted] : []), ...pass.failedHosts.values()];
  const fault = worstOf(faults);
  if (!fault) return { outcome: 'done' };
  const { kind } = fault;

  const report = reportOf(fault.failure, callerOfRun(pass.deps));
  const error =
    kind === 'interrupted' ? { ...report, message: `${report.message}; ${describeProgress(pass.progress)}` } : report;
  return { outcome: kind, error, fault };
}

export function canBeCausedByMachine(outcome: RunResult): boolean {
  return outcome === 'failed' || outcome === 'unreachable' || outcome === 'refused';
}

/**
 * Adds a problem on the local machine to the error as a possible cause, unless the error already mentions it. Errors on
 * the nodes do not reveal such a problem; for example, BCM simply fails to start anything there.
 */
export function withLocalProblem(summary: RunSummary, localProblem: Trouble): RunSummary {
  const { error } = summary;
  if (!error || NO_SPACE.test(error.message)) return summary;
  const message = `${error.message}; ${localProblem.why}, which may be the cause`;
  return { ...summary, error: { ...error, message }, localProblem };
}

/** The C library's message for ENOSPC. */
const NO_SPACE = /no space left on device/i;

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

const executionTitle = (where: Where): string => `${nameWithItems(where)} on ${where.on}`;
