// The ways to go on if completed changes are in doubt.

import type { Where } from '../../../../core/event.ts';
import type { CompletedChange } from '../../../../core/recorded-run.ts';
import type { Answers } from '../../../run-deps.ts';
import { openDoubts } from '../doubted-changes.ts';
import { RepeatedChanges } from '../repetitions.ts';
import type { Way } from './way.ts';

interface StoppedRun {
  readonly changes: readonly CompletedChange[];
  /** The executions whose outcome is unknown. */
  readonly unsettled: readonly Where[];
}

const playOf = (task: string): string => task.replace(/\..*/, '');

/** Returns the ways that repeat one of the tasks, all of them, or none. They add to the answers in `given`. */
export function waysAfterDoubts({ changes, unsettled }: StoppedRun, given: Answers): readonly Way[] {
  const open = openDoubts(changes, given).map(({ where }) => where);
  const [first] = open;
  if (!first) return [];
  const way = (purpose: string, answers: Answers): Way => {
    const repeated = new RepeatedChanges(changes, answers);
    return { purpose, answers, repeats: changes.map(({ where }) => where).filter(where => repeated.has(where)) };
  };
  const plays = [...new Set(open.map(({ task }) => playOf(task)))];
  if (open.every(({ task }) => task === first.task)) {
    // The position of a task would also declare its unsettled executions completed, but that of its play does not.
    const assumeDone = unsettled.some(({ task }) => task === first.task) ? plays : [first.task];
    return [
      way(`If “${first.name}” was reversed`, { repeat: [first.task] }),
      way('If that change still holds', { assumeDone }),
    ];
  }
  return [
    way(`If only “${first.name}” was reversed; --repeat also takes other tasks`, {
      repeat: [first.task],
      assumeDone: plays,
    }),
    way('If they were all reversed', { repeat: plays }),
    way('If all these changes still hold', { assumeDone: plays }),
  ];
}
