// Applies `--from` to the recorded part of a run.

import { isNamedIn, isPartOf, isShippedStep, type Where } from '../../../core/event.ts';
import type { Plan } from '../../../core/plan.ts';
import {
  type FormerResult,
  isFinal,
  type RecordedResult,
  type RecordedRun,
  type Rewind,
} from '../../../core/recorded-run.ts';
import { afterRewind, isAtOrAfter } from '../../journal/rewind.ts';
import type { Answers } from '../../run-deps.ts';
import { findStep, InvalidStart, namedSteps } from './named-steps.ts';
import { passedReadings } from './passed-readings.ts';

/** The value of `--from` that stands for the handlers which are still notified. */
export const HANDLERS = 'handlers';

/** Returns the run as a resume with these options finds it. Throws `InvalidStart`. */
export function startingAt(run: RecordedRun, plan: Plan, answers: Answers): RecordedRun {
  const { from, onlyFailed, realignAt } = answers;
  if (onlyFailed && (from === undefined || from === HANDLERS))
    throw new InvalidStart('--only-failed needs --from with a task', 'add --from TASK, or leave --only-failed out');
  if (from === undefined) return realignAt ? rewinding(run, { ...realignAt, realigns: true }) : run;
  if (from === HANDLERS) {
    if (!run.pendingHandlers?.length)
      throw new InvalidStart('this run has no notified handler left', 'resume it without --from');
    return { ...run, onlyHandlers: true, changes: run.changes?.map(({ doubts: _, ...change }) => change) ?? [] };
  }

  const started = [...run.ended, ...run.interrupted].map(({ where }) => where);
  const start = findStep(from, plan, started);
  const keeps = keptTasks(run, plan, answers);
  const rewind = {
    ...start,
    ...(onlyFailed && { hosts: failedHostsOf(run) }),
    ...(keeps.length > 0 && { keeps }),
  };
  refuseUnlessPossible(rewind, run, started);
  const rewound = rewinding(run, rewind);
  const setAside = [...stillKept(run), ...(rewound.former ?? []).slice(run.former?.length)];
  return { ...rewound, readings: passedReadings(plan, rewound, setAside) };
}

/** Returns the results that an earlier resume was to keep, and has not reached. */
const stillKept = ({ former = [] }: RecordedRun): readonly FormerResult[] => former.filter(({ isKept }) => isKept);

/**
 * Returns the positions of all tasks of the steps that `--assume-done` names. Throws `InvalidStart` for a shipped playbook
 * that is half done.
 */
function keptTasks(run: RecordedRun, plan: Plan, { assumeDone }: Answers): readonly string[] {
  const steps = namedSteps(plan).filter(step => step.task.includes('.') && isNamedIn(assumeDone, step));
  const isAssumed = (where: Where): boolean =>
    (isNamedIn(assumeDone, where) && !isShippedStep(where)) || steps.some(({ task }) => isPartOf(where.task, task));
  const kept = [...run.ended, ...stillKept(run)].map(({ where }) => where).filter(isAssumed);
  if (kept.some(isShippedStep) && isInsideShippedPlaybook(run))
    throw new InvalidStart(
      '--assume-done cannot keep a shipped playbook while the run has stopped inside one',
      'resume the run without --from',
    );
  return [...new Set(kept.map(({ task }) => task))];
}

/** True unless a task of the user's has ended after the last shipped step. */
export function isInsideShippedPlaybook({ ended, interrupted }: RecordedRun): boolean {
  const isOpen = ({ where, status }: RecordedResult): boolean => isShippedStep(where) && !isFinal(status);
  const last = ended.at(-1);
  return (
    interrupted.some(({ where }) => isShippedStep(where)) ||
    ended.some(isOpen) ||
    (last !== undefined && isShippedStep(last.where))
  );
}

/** An `--allow` covers the state for which it was given, so a change that is made again needs it again. */
const rewinding = (run: RecordedRun, rewind: Rewind): RecordedRun => ({
  ...run,
  ...afterRewind(run, rewind),
  rewind,
  allowed: [],
});

export function failedHostsOf({ ended, interrupted }: RecordedRun): readonly string[] {
  const unfinished = [...ended.filter(({ status }) => !isFinal(status)), ...interrupted];
  return [...new Set(unfinished.map(({ where }) => where.host))];
}

function refuseUnlessPossible({ from, name, hosts }: Rewind, run: RecordedRun, started: readonly Where[]): void {
  const later = started.filter(where => isAtOrAfter(where, from) && (hosts?.includes(where.host) ?? true));
  if (later.length === 0)
    throw new InvalidStart(
      `the run has not reached “${name}”${hosts ? ' on a host that has failed' : ''}, and a resume skips no task`,
      'resume it without --from; if you have done the work of a failed task by hand, add --assume-done TASK',
    );
  const isShipped = later.some(where => where.task === from && isShippedStep(where));
  if (isShipped || started.every(isShippedStep) || isInsideCall(from, started))
    throw new InvalidStart(
      `“${name}” belongs to a shipped playbook, whose steps a resume checks against the cluster`,
      'resume it without --from, or name a task of your own',
    );
  const inEffect = run.undoable?.find(({ step }) => isAtOrAfter({ task: step }, from) || isPartOf(from, step));
  if (inEffect)
    throw new InvalidStart(
      `the changes of “${inEffect.name}” are in effect, and could not be taken back after --from`,
      'resume the run without --from, or take it back with quorate undo first',
    );
}

/** True if a shipped playbook has run steps on both sides of a position, in the list that has this position. */
function isInsideCall(from: string, started: readonly Where[]): boolean {
  const list = from.replace(/\.[^.]*$/, '');
  const inList = started.filter(({ task }) => isPartOf(task, list));
  return list !== from && inList.every(isShippedStep) && inList.some(where => !isAtOrAfter(where, from));
}
