// Builds the commands among which the user chooses if changes are in doubt.

import type { RunEvent, Where } from '../../../core/event.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { CompletedChange } from '../../../core/recorded-run.ts';
import { openDoubts } from './doubted-changes.ts';
import type { Answers } from './repetitions.ts';

export type Choices = NonNullable<Extract<RunEvent, { type: 'run-ended' }>['choices']>;

/** Up to this number of tasks, each gets a command of its own. */
const MAX_SINGLE_CHOICES = 4;

/** Appends answers to the command of a resume. */
export function withAnswers(resume: string, ...answers: readonly Answers[]): string {
  const words = answers.flatMap(({ repeat = [], assumeDone = [] }) => [
    ...repeat.flatMap(task => ['--repeat', task]),
    ...assumeDone.flatMap(task => ['--assume-done', task]),
  ]);
  return `${resume} ${shellCommand(words)}`;
}

interface StoppedRun {
  readonly changes: readonly CompletedChange[];
  /** The executions whose outcome is unknown. */
  readonly unsettled: readonly Where[];
  /** The commands for a resume and for a new run. */
  readonly resume: string;
  readonly again: string;
}

const playOf = (task: string): string => task.replace(/\..*/, '');

/**
 * Returns the commands that repeat all the tasks, one of them, or none, and the new run. `given` has the answers that
 * the user has typed already.
 */
export function choicesFor({ changes, unsettled, resume, again }: StoppedRun, given: Answers): Choices {
  const open = openDoubts(changes, given);
  const names = new Map(open.map(({ where }) => [where.task, where.name]));
  const tasks = [...names.keys()];
  const isLongList = tasks.length > MAX_SINGLE_CHOICES;
  const all = isLongList ? [...new Set(tasks.map(playOf))] : tasks;
  // The position of a task would also declare its unsettled executions completed, but that of its play does not.
  const safePosition = (task: string): string => (unsettled.some(where => where.task === task) ? playOf(task) : task);
  const choice = (condition: string, { repeat = [], assumeDone = [] }: Answers): Choices[number] => ({
    condition,
    command: withAnswers(resume, given, { repeat, assumeDone: [...new Set(assumeDone.map(safePosition))] }),
  });
  const repeatOne = (task: string): Choices[number] => {
    const others = openDoubts(changes, { ...given, repeat: [...(given.repeat ?? []), task] });
    const assumeDone = others.map(({ where }) => where.task);
    const followers = describeFollowers(open.filter(({ where }) => where.task === task));
    return choice(`to repeat “${names.get(task)}”${followers} and go on`, { repeat: [task], assumeDone });
  };

  const choices =
    tasks.length > 1 ? [choice(`to repeat them all${describeFollowers(open)} and go on`, { repeat: all })] : [];
  if (!isLongList) choices.push(...tasks.map(repeatOne));
  else {
    const answers = { repeat: ['TASK'], assumeDone: all };
    choices.push(choice('to repeat a task, put its name or position in the place of TASK', answers));
  }
  const stillHolds = tasks.length === 1 ? 'that change still holds' : 'all these changes still hold';
  return [
    ...choices,
    choice(`if ${stillHolds}`, { assumeDone: all }),
    { condition: 'or, to run the whole playbook again', command: again },
  ];
}

/** Returns the words that announce the repetition of later work, if these changes would cause one. */
function describeFollowers(changes: readonly CompletedChange[]): string {
  const kinds = new Set(changes.flatMap(({ doubts = [] }) => doubts.map(({ kind }) => kind)));
  if (kinds.has('later-play')) return ', with the later plays on that host,';
  return kinds.has('run-once') ? ', with the later `run_once` changes,' : '';
}
