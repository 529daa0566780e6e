// Requires the user's decision on the changes that the `always` section of an unfinished block may have reversed.

import { isNamedIn, isPartOf, type RunEvent, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { CompletedChange } from '../../../core/recorded-run.ts';
import { hostRanges } from '../../../core/units/node-ranges.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import type { RunDeps, RunOptions } from '../../run-deps.ts';

type Answers = Pick<RunOptions, 'repeat' | 'assumeDone'>;
export type Choices = NonNullable<Extract<RunEvent, { type: 'run-ended' }>['choices']>;

/** Up to this number of tasks, each gets a command of its own. */
const MAX_CHOICES = 4;

export class ChangesInDoubt extends Failure {}

/** Appends answers to the command of a resume. */
export function withAnswers(resume: string, ...answers: readonly Answers[]): string {
  const words = answers.flatMap(({ repeat = [], assumeDone = [] }) => [
    ...repeat.flatMap(task => ['--repeat', task]),
    ...assumeDone.flatMap(task => ['--assume-done', task]),
  ]);
  return `${resume} ${shellCommand(words)}`;
}

/** Returns the changes in doubt that these answers leave open. */
export function openDoubts(
  changes: readonly CompletedChange[] = [],
  { repeat, assumeDone }: Answers = {},
): readonly CompletedChange[] {
  const isAnswered = (where: Where): boolean =>
    isNamedIn(repeat, where) ||
    isNamedIn(assumeDone, where) ||
    assumeDone?.some(step => isPartOf(where.task, step)) === true;
  return changes.filter(({ where, cleanup }) => cleanup && !isAnswered(where));
}

/** Returns the options as answers. A mistyped `--repeat` voids them, or `--assume-done p0` would cover its task. */
export function answersOf({ recordedRun, options }: RunDeps): Answers & { readonly mistyped?: string } {
  const records = [...(recordedRun?.ended ?? []), ...(recordedRun?.interrupted ?? [])];
  const mistyped = options.repeat?.find(name => !records.some(({ where }) => isNamedIn([name], where)));
  return mistyped === undefined ? options : { mistyped };
}

export function refuseOpenDoubts(deps: RunDeps): void {
  const { mistyped, ...answers } = answersOf(deps);
  const doubts = openDoubts(deps.recordedRun?.changes, answers);
  if (doubts.length === 0) return;
  throw new ChangesInDoubt('outcome-unknown', describeDoubts(doubts), {
    hint:
      mistyped === undefined
        ? 'check what still holds: the resume needs --repeat or --assume-done for each task'
        : `--repeat ${mistyped} names no task that has run`,
    next: [],
  });
}

export function recordAnswers({ deps: { recordedRun, options }, emit }: RunContext): void {
  for (const { where } of openDoubts(recordedRun?.changes)) {
    if (isNamedIn(options.repeat, where)) emit({ type: 'decided', where, decision: 'again', how: '--repeat' });
    else emit({ type: 'decided', where, decision: 'done', how: '--assume-done' });
  }
}

export function describeDoubts(doubts: readonly CompletedChange[]): string {
  const cleanups = new Set(doubts.map(({ cleanup }) => `“${cleanup?.name}”`));
  const tasks = [...Map.groupBy(doubts, ({ where }) => where.task)].map(([task, changes]) => {
    const hosts = new Set(changes.map(({ where }) => where.on));
    return `“${changes[0]?.where.name}” (${task}) on ${hostRanges([...hosts].sort())}`;
  });
  return `the \`always\` section of an unfinished block has run ${[...cleanups].join(', ')}, and may have reversed ${tasks.join('; ')}`;
}

/** Returns the commands that repeat one of the tasks, and the one that repeats none. */
export function choicesFor(doubts: readonly CompletedChange[], resume: string, given: Answers): Choices {
  const names = new Map(doubts.map(({ where }) => [where.task, where.name]));
  const tasks = [...names.keys()];
  const choice = (condition: string, answers: Answers): Choices[number] => ({
    condition,
    command: withAnswers(resume, given, answers),
  });
  const withoutRepetition = `or, if ${tasks.length === 1 ? 'that change still holds' : 'all these changes still hold'}`;
  if (tasks.length > MAX_CHOICES) {
    const assumeDone = [...new Set(tasks.map(task => task.replace(/\..*/, '')))];
    return [
      choice('to repeat a task, put its name or position in the place of TASK', { repeat: ['TASK'], assumeDone }),
      choice(withoutRepetition, { assumeDone }),
    ];
  }
  const repetitions = [...names].map(([task, name]) =>
    choice(`to repeat “${name}” and go on`, { repeat: [task], assumeDone: tasks.filter(other => other !== task) }),
  );
  return [...repetitions, choice(withoutRepetition, { assumeDone: tasks })];
}
