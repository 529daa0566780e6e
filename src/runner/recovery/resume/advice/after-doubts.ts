// The ways to go on if completed changes are in doubt.

import type { Where } from '../../../../core/event.ts';
import type { CompletedChange } from '../../../../core/recorded-run.ts';
import type { Answers } from '../../../run-deps.ts';
import { openDoubts } from '../doubted-changes.ts';
import { RepeatedChanges } from '../repetitions.ts';
import type { Way } from './way.ts';

/** Up to this number of tasks, each gets a way of its own. */
const MAX_SINGLE_WAYS = 4;

interface StoppedRun {
  readonly changes: readonly CompletedChange[];
  /** The executions whose outcome is unknown. */
  readonly unsettled: readonly Where[];
}

const playOf = (task: string): string => task.replace(/\..*/, '');

/** Returns the ways that repeat all the tasks, one of them, or none. They add to the answers in `given`. */
export function waysAfterDoubts({ changes, unsettled }: StoppedRun, given: Answers): readonly Way[] {
  const open = openDoubts(changes, given);
  const names = new Map(open.map(({ where }) => [where.task, where.name]));
  const tasks = [...names.keys()];
  const isLongList = tasks.length > MAX_SINGLE_WAYS;
  const all = isLongList ? [...new Set(tasks.map(playOf))] : tasks;
  // The position of a task would also declare its unsettled executions completed, but that of its play does not.
  const safePosition = (task: string): string => (unsettled.some(where => where.task === task) ? playOf(task) : task);
  const way = (purpose: string, { repeat = [], assumeDone = [] }: Answers): Way => {
    const answers = { repeat, assumeDone: [...new Set(assumeDone.map(safePosition))] };
    const repeated = new RepeatedChanges(changes, answers);
    return { purpose, answers, repeats: changes.map(({ where }) => where).filter(where => repeated.has(where)) };
  };
  const repeatOne = (task: string): Way => {
    const others = openDoubts(changes, { ...given, repeat: [...(given.repeat ?? []), task] });
    const assumeDone = others.map(({ where }) => where.task);
    return way(`If “${names.get(task)}” was reversed`, { repeat: [task], assumeDone });
  };

  const ways = tasks.length > 1 ? [way('If they were all reversed', { repeat: all })] : [];
  if (!isLongList) ways.push(...tasks.map(repeatOne));
  else {
    const answers = { repeat: ['TASK'], assumeDone: all };
    ways.push(way('If one was reversed, put its name or position in the place of TASK', answers));
  }
  const stillHolds = tasks.length === 1 ? 'that change still holds' : 'all these changes still hold';
  return [...ways, way(`If ${stillHolds}`, { assumeDone: all })];
}
