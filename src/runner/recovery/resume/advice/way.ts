// A way to go on is a resume with some answers. Each says when it is right, and which completed changes it makes again.

import type { Choice } from '../../../../core/commands/choice.ts';
import { isShippedStep, type Where } from '../../../../core/event.ts';
import { shellCommand } from '../../../../core/manual-steps.ts';
import { completedChanges, type RecordedRun, type Rewind } from '../../../../core/recorded-run.ts';
import { joinWithAnd } from '../../../../core/units/lists.ts';
import { hostRanges } from '../../../../core/units/node-ranges.ts';
import { rescuingBlocks } from '../../../journal/positions.ts';
import { isAtOrAfter, rewoundAmong } from '../../../journal/rewind.ts';
import type { Answers } from '../../../run-deps.ts';

export interface Way {
  readonly purpose: string;
  readonly answers: Answers;
  /** The completed changes that it makes again. */
  readonly repeats?: readonly Where[];
  /** Any other cost. */
  readonly drawback?: string | undefined;
}

/** The most tasks that one sentence names. */
const MAX_NAMES = 3;

/** Appends answers to the command of a resume. Of several values of `from`, the last one counts. */
export function withAnswers(resume: string, ...answers: readonly Answers[]): string {
  const { from, onlyFailed } = answers.findLast(one => one.from !== undefined) ?? {};
  const words = [
    ...answers.flatMap(({ correctedInputs = [] }) => correctedInputs.flatMap(input => ['-e', input])),
    ...(answers.some(({ acceptChanges }) => acceptChanges) ? ['--accept-changes'] : []),
    ...(from === undefined ? [] : ['--from', from]),
    ...(onlyFailed ? ['--only-failed'] : []),
    ...answers.flatMap(({ repeat = [], assumeDone = [] }) => [
      ...repeat.flatMap(task => ['--repeat', task]),
      ...assumeDone.flatMap(task => ['--assume-done', task]),
    ]),
  ];
  return `${resume} ${shellCommand(words)}`.trimEnd();
}

export function choiceOf(
  { purpose, answers, repeats = [], drawback }: Way,
  resume: string,
  given: Answers = {},
): Choice {
  const repetition = repeats.length > 0 && `repeats ${describeTasks(repeats, purpose)}`;
  const cost = [repetition, drawback].filter(Boolean).join('; ');
  return { purpose, command: withAnswers(resume, given, answers), cost, continuesRun: true };
}

/**
 * Returns the answers that go back to a position, and the changes that they repeat. With `failedHosts`, the other hosts
 * and the finished items of a loop keep their work.
 */
export function goingBack(
  from: string,
  changes: readonly Where[],
  failedHosts?: readonly string[],
): Required<Pick<Way, 'answers' | 'repeats'>> {
  const located = changes.map(where => ({ where }));
  // A `rescue` section runs again only if its block fails again.
  const repeatsOn = (rewind: Omit<Rewind, 'name'>): readonly Where[] =>
    rewoundAmong(located, rewind)
      .map(({ where }) => where)
      .filter(where => rescuingBlocks(where).every(block => rescuingBlocks({ task: from }).includes(block)));
  const all = repeatsOn({ from });
  const own = failedHosts ? repeatsOn({ from, hosts: failedHosts }) : all;
  return own.length < all.length
    ? { answers: { from, onlyFailed: true }, repeats: own }
    : { answers: { from }, repeats: all };
}

/** Like `goingBack`, for a resume that has not begun. If that goes back already, the new way covers both. */
export function goingBackIn(
  run: RecordedRun,
  from: string,
  failedHosts?: readonly string[],
): ReturnType<typeof goingBack> {
  const { rewind, former = [] } = run;
  if (!rewind) return goingBack(from, completedChanges(run), failedHosts);
  const setAside = former.filter(({ madeChange }) => madeChange).map(({ where }) => where);
  return goingBack(isAtOrAfter({ task: from }, rewind.from) ? rewind.from : from, [
    ...completedChanges(run),
    ...setAside,
  ]);
}

/** Returns the note that goes with ways which repeat several tasks. */
export function noteOnKeeping(ways: readonly Way[]): string | undefined {
  const repeatsSeveral = ({ answers, repeats = [] }: Way): boolean =>
    answers.from !== undefined && repeats.some(({ task }) => task !== repeats[0]?.task);
  return ways.some(repeatsSeveral) ? 'With --from, --assume-done TASK keeps a task from running again' : undefined;
}

const quoted = (name: string): string => `“${name}”`;

/** Lists quoted names, such as `“Stop”, “Copy”, “Unpack” and 2 more`. */
export const listNames = (names: readonly string[]): string => shortList([...new Set(names)].map(quoted));

function shortList(items: readonly string[]): string {
  const rest = items.length - MAX_NAMES;
  return joinWithAnd(rest > 1 ? [...items.slice(0, MAX_NAMES), `${rest} more`] : items);
}

/**
 * Names tasks and their hosts. The steps of a shipped playbook count by their phases. The first task is called "it" if
 * it is the only one that `before`, the beginning of the sentence, has named.
 */
export function describeTasks(executions: readonly Where[], before = ''): string {
  const names = new Set(executions.map(where => (isShippedStep(where) && where.phase) || where.name));
  const [first = '', ...others] = [...names].map(quoted);
  const isKnown = before.includes(first) && before.split('“').length === 2;
  const hosts = [...new Set(executions.map(({ host }) => host))].sort();
  return `${shortList([isKnown ? 'it' : first, ...others])} on ${hostRanges(hosts)}`;
}
