// Finds the step that an option names.

import { isNamedIn, isPartOf, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { type Plan, stepsOf } from '../../../core/plan.ts';
import type { Rewind } from '../../../core/recorded-run.ts';
import { literalText } from '../../../core/template.ts';

/** `--from` cannot be applied to this run. */
export class InvalidStart extends Failure {
  constructor(message: string, note: string) {
    super('invalid-value', message, { note });
  }
}

export function namedSteps({ plays }: Plan): readonly Pick<Where, 'task' | 'name'>[] {
  return plays.flatMap(({ id, name, tasks, handlers }) => [
    { task: id, name },
    ...stepsOf([...tasks, ...handlers]).map(step => ({ task: step.id, name: literalText(step.name) ?? '' })),
  ]);
}

/** The playbook comes first, because an edit may have moved a task. The journal has the names that are computed. */
export function findStep(wanted: string, plan: Plan, started: readonly Where[]): Rewind {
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
