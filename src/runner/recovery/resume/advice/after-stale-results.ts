// The ways to go on if a resume finds, at a completed task, that its result no longer stands.

import type { Choice } from '../../../../core/commands/choice.ts';
import type { Where } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Staleness } from '../../../interpreter/parts.ts';
import type { ChangedLookup } from '../../../interpreter/run-context.ts';
import { byPosition, isInHandler } from '../../../journal/positions.ts';
import type { Answers, RunDeps } from '../../../run-deps.ts';
import { choiceOf, describeTasks, goingBackIn, type Way } from './way.ts';

/** Asks about a completed task that the work after a failure has outdated. */
export function questionOnStaleTask(where: Where, why: Staleness, deps: RunDeps, given: Answers): Failure {
  const isReversed = why === 'reversed';
  const problem = isReversed
    ? 'had nothing to change, but its state no longer holds'
    : 'has run without a host that had failed, and would now do something else';
  const ways = [
    wayBack('To run it and the later tasks again', where, deps, isReversed ? [where.host] : undefined),
    { purpose: 'If it can stay as it is', answers: { acceptChanges: !isReversed, assumeDone: [where.task] } },
  ];
  const choices = choicesOf(ways, deps, given);
  return new Failure('outcome-unknown', `“${where.name}” on ${where.on} ${problem}`, { choices });
}

/** The question whether completed tasks may keep an earlier value of a lookup. */
export class LookupChanged extends Failure {}

export function questionOnLookups(changes: readonly ChangedLookup[], deps: RunDeps, given: Answers): Failure {
  const lookups = [...new Set(changes.flatMap(change => change.lookups))].join(' or ') || 'a lookup';
  // A handler comes last, because it runs again with the tasks that notify it.
  const completed = [...new Set(changes.flatMap(change => change.completed))].sort(
    (a, b) => Number(isInHandler(a)) - Number(isInHandler(b)) || byPosition(a.task, b.task),
  );
  const remaining = describeTasks(changes.map(({ where }) => where));
  const ways = [
    ...completed.slice(0, 1).map(first => wayBack('If all tasks must have the same value', first, deps)),
    { purpose: 'If the completed tasks may keep the earlier value', answers: { acceptChanges: true } },
  ];
  const message = `the value of ${lookups} has changed, so ${remaining} would get another one than the completed ${describeTasks(completed)}`;
  return new LookupChanged('outcome-unknown', message, { choices: choicesOf(ways, deps, given) });
}

export function choicesForLoop(loop: Where, canAssumeDone: boolean, deps: RunDeps, given: Answers): readonly Choice[] {
  const back = wayBack('To run the loop for its present items, and everything after it again', loop, deps);
  const keep = {
    purpose: 'If it has no work left on any host',
    answers: { assumeDone: [loop.task] },
    drawback: 'the loop may then lack results, and notify no handler',
  };
  return choicesOf(canAssumeDone ? [back, keep] : [back], deps, given);
}

function wayBack(purpose: string, { task }: Where, { recordedRun }: RunDeps, hosts?: readonly string[]): Way {
  return { purpose, ...(recordedRun ? goingBackIn(recordedRun, task, hosts) : { answers: { from: task } }) };
}

const choicesOf = (ways: readonly Way[], { resume = 'quorate resume' }: RunDeps, given: Answers): readonly Choice[] =>
  ways.map(way => choiceOf(way, resume, given));
