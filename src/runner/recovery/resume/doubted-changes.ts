// Requires the user's decision on the changes that the work after a failure may have reversed.

import type { Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { CompletedChange, Doubt } from '../../../core/recorded-run.ts';
import { hostRanges } from '../../../core/units/node-ranges.ts';
import type { Answers, RunDeps } from '../../run-deps.ts';
import { covers, RepeatedChanges } from './repetitions.ts';

export class ChangesInDoubt extends Failure {}

/** Returns the changes in doubt that these answers leave open. */
export function openDoubts(
  changes: readonly CompletedChange[] = [],
  answers: Answers = {},
): readonly CompletedChange[] {
  const repeated = new RepeatedChanges(changes, answers);
  return changes.filter(({ where, doubts }) => doubts && !repeated.has(where) && !covers(answers.assumeDone, where));
}

/** Returns the options as answers. A mistyped `--repeat` voids them, or `--assume-done p0` would cover its task. */
export function answersOf({ recordedRun, options }: RunDeps): Answers & { readonly mistyped?: string } {
  const records = [...(recordedRun?.ended ?? []), ...(recordedRun?.interrupted ?? []), ...(recordedRun?.former ?? [])];
  const mistyped = options.repeat?.find(name => !records.some(({ where }) => covers([name], where)));
  return mistyped === undefined ? options : { ...options, repeat: [], assumeDone: [], mistyped };
}

export function refuseOpenDoubts(deps: RunDeps): void {
  const { mistyped, ...answers } = answersOf(deps);
  const doubts = openDoubts(deps.recordedRun?.changes, answers);
  if (doubts.length === 0) return;
  throw new ChangesInDoubt('outcome-unknown', describeDoubts(doubts), {
    note:
      mistyped === undefined
        ? 'check what still holds: the resume needs --repeat or --assume-done for each task'
        : `--repeat ${mistyped} names no task that has run`,
  });
}

export function describeDoubts(changes: readonly CompletedChange[]): string {
  const reasons = changes.flatMap(({ where, doubts = [] }) => doubts.map(doubt => ({ where, ...doubt })));
  const sentences = [...Map.groupBy(reasons, ({ kind }) => kind)].map(([kind, ofKind]) => {
    const causes = ofKind.map(({ by }) => by);
    return DESCRIPTIONS[kind](listTasks(ofKind.map(({ where }) => where)), causes);
  });
  return sentences.join('; ');
}

const DESCRIPTIONS: Readonly<Record<Doubt['kind'], (tasks: string, causes: readonly Where[]) => string>> = {
  always: (tasks, causes) =>
    `the \`always\` section of an unfinished block has run ${listNames(causes)}, and may have reversed ${tasks}`,
  'later-play': (tasks, causes) =>
    `after the failure, a later play has run ${listNames(causes)}, and may have reversed ${tasks}`,
  'run-once': (tasks, causes) => `after the failure, ${listNames(causes)} may have reversed ${tasks}`,
  'missed-host': (tasks, failures) =>
    `\`run_once\` has run ${tasks} without ${listHosts(failures.map(({ host }) => host))}`,
};

const listNames = (tasks: readonly Where[]): string => [...new Set(tasks.map(({ name }) => `“${name}”`))].join(', ');

const listHosts = (hosts: readonly string[]): string => hostRanges([...new Set(hosts)].sort());

function listTasks(executions: readonly Where[]): string {
  const byTask = [...Map.groupBy(executions, ({ task }) => task)];
  return byTask.map(([task, all]) => `“${all[0]?.name}” (${task}) on ${listHosts(all.map(({ on }) => on))}`).join('; ');
}
