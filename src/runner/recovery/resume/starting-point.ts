// Applies `--from` to the recorded part of a run.

import { isNamedIn, isPartOf, isShippedStep, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { type Plan, type Step, stepsOf } from '../../../core/plan.ts';
import { isFinal, type RecordedRun, type Rewind } from '../../../core/recorded-run.ts';
import { afterRewind, isAtOrAfter } from '../../journal/rewind.ts';
import type { Answers } from '../../run-deps.ts';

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
  const { from, onlyFailed, assumeDone, realignAt } = answers;
  if (onlyFailed && (from === undefined || from === HANDLERS))
    throw new InvalidStart('--only-failed needs --from with a task', 'without it, a resume goes back on no host');
  if (from === undefined) return realignAt ? rewinding(run, { ...realignAt, realigns: true }) : run;
  if (from === HANDLERS) {
    if (!run.pendingHandlers?.length)
      throw new InvalidStart('this run has no notified handler left', 'resume it without --from');
    return { ...run, onlyHandlers: true, changes: run.changes?.map(({ doubts: _, ...change }) => change) ?? [] };
  }

  const started = [...run.ended, ...run.interrupted].map(({ where }) => where);
  const start = findStep(from, plan, started);
  const named = run.ended.filter(({ where }) => isNamedIn(assumeDone, where) && !isShippedStep(where));
  const keeps = [...new Set(named.map(({ where }) => where.task))];
  const rewind = { ...start, ...(onlyFailed && { hosts: failedHostsOf(run) }), ...(keeps.length > 0 && { keeps }) };
  refuseUnlessPossible(rewind, run, started);
  return rewinding(run, rewind);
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

/** The playbook comes first, because an edit may have moved a task. The journal has the names that are computed. */
function findStep(wanted: string, { plays }: Plan, started: readonly Where[]): Rewind {
  const steps = plays.flatMap(({ id, name, tasks, handlers }) => [
    { task: id, name },
    ...stepsOf([...tasks, ...handlers]).map(({ step }) => ({ task: step.id, name: literalName(step) })),
  ]);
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
  return { from, name: found[0]?.name || started.find(({ task }) => task === from)?.name || from };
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
