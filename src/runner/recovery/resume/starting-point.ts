// Applies `--from` to the recorded part of a run.

import { isNamedIn, isPartOf, isShippedStep, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { type Plan, type Step, stepsOf } from '../../../core/plan.ts';
import { isFinal, type RecordedResult, type RecordedRun, type Rewind } from '../../../core/recorded-run.ts';
import { afterRewind, isAtOrAfter } from '../../journal/rewind.ts';
import type { Answers } from '../../run-deps.ts';
import { type Stand, savedReadings } from './saved-readings.ts';

/** The value of `--from` that stands for the handlers which are still notified. */
export const HANDLERS = 'handlers';

/** `--from` cannot be applied to this run. */
export class InvalidStart extends Failure {
  constructor(message: string, hint: string) {
    super('invalid-value', message, { hint });
  }
}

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
  const saved = savedReadings(plan, start.from, standOf(run)).map(({ id }) => id);
  const keeps = keptTasks(run, plan, saved, answers);
  const rewind = { ...start, ...(onlyFailed && { hosts: failedHostsOf(run) }), ...(keeps.length > 0 && { keeps }) };
  refuseUnlessPossible(rewind, run, started);
  return rewinding(run, rewind);
}

export function standOf({ ended, interrupted, changes = [] }: RecordedRun): Stand {
  const positions = (all: readonly { readonly where: Where }[]): readonly string[] => [
    ...new Set(all.map(({ where }) => where.task)),
  ];
  const changed = positions(changes);
  const unfinished = [...ended.filter(({ status }) => !isFinal(status)), ...interrupted];
  return {
    // A run that was stopped between two tasks has no failure.
    failedAt: positions(unfinished.length > 0 ? unfinished : ended.slice(-1)),
    changed,
    onlyRead: positions(ended.filter(({ status }) => status === 'changed')).filter(task => !changed.includes(task)),
  };
}

/**
 * Returns the positions of the tasks that do not run again: the saved readings, unless `--repeat` names them, and all
 * tasks of the steps that `--assume-done` names. Throws `InvalidStart` for a shipped playbook that is half done.
 */
function keptTasks(
  run: RecordedRun,
  plan: Plan,
  saved: readonly string[],
  { assumeDone, repeat }: Answers,
): readonly string[] {
  const steps = namedSteps(plan).filter(step => step.task.includes('.') && isNamedIn(assumeDone, step));
  const isAssumed = (where: Where): boolean =>
    (isNamedIn(assumeDone, where) && !isShippedStep(where)) || steps.some(({ task }) => isPartOf(where.task, task));
  const isSaved = (where: Where): boolean => saved.includes(where.task) && !isNamedIn(repeat, where);
  const kept = run.ended.map(({ where }) => where).filter(where => isAssumed(where) || isSaved(where));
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

function namedSteps({ plays }: Plan): readonly Pick<Where, 'task' | 'name'>[] {
  return plays.flatMap(({ id, name, tasks, handlers }) => [
    { task: id, name },
    ...stepsOf([...tasks, ...handlers]).map(({ step }) => ({ task: step.id, name: literalName(step) })),
  ]);
}

/** The playbook comes first, because an edit may have moved a task. The journal has the names that are computed. */
function findStep(wanted: string, plan: Plan, started: readonly Where[]): Rewind {
  const steps = namedSteps(plan);
  const isWanted = (step: Pick<Where, 'task' | 'name'>): boolean => isNamedIn([wanted], step);
  const found = steps.some(isWanted) ? steps.filter(isWanted) : started.filter(isWanted);
  const positions = [...new Set(found.map(({ task }) => task))];
  // The position of a task that an edit has removed still marks a place in the run.
  const [from = started.some(({ task }) => isPartOf(task, wanted)) ? wanted : undefined] = positions;
  if (from === undefined)
    throw new InvalidStart(`--from ${wanted} names no task`, 'give the name of a task, or its position as in p0.t3');
  if (positions.length > 1)
    throw new InvalidStart(
      `--from ${wanted} names several tasks`,
      `give one of their positions: ${positions.join(', ')}`,
    );
  return { from, name: found[0]?.name || started.find(({ task }) => task === from)?.name || `the step ${from}` };
}

const literalName = ({ name }: Step): string => (name?.literal ? String(name.render({ get: () => undefined })) : '');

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
