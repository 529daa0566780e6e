// A playbook notes that a service runs, stops it, and starts it if it ran. If `--from` made that reading again, it would
// see the run's own change, and the service would stay down. But the checksum of a file that is built anew must be read
// again. Only the user knows what a reading is for, so `--from` needs an answer for each that a change has followed.

import { isShippedStep, type Where } from '../../../core/event.ts';
import { declaresReadOnly, neverReportsChange, type Plan, type Task, tasksOfPlan } from '../../../core/plan.ts';
import { type FormerResult, gathersFacts, isFinal, type RecordedRun } from '../../../core/recorded-run.ts';
import { STATUS_FIELDS } from '../../journal/lasting/lasting-event.ts';
import { isInHandler, playNumber } from '../../journal/positions.ts';
import { isAtOrAfter } from '../../journal/rewind.ts';
import type { Answers } from '../../run-deps.ts';
import { covers } from './repetitions.ts';

export type Reading = Pick<Where, 'task' | 'name'>;

/**
 * Returns the readings among the results that a resume has set aside. `run` is the run after it has gone back, and
 * `setAside` are those results. The task that `--from` names is not passed, so the user wants its new result.
 */
export function passedReadings(plan: Plan, run: RecordedRun, setAside: readonly FormerResult[]): readonly Where[] {
  const { changes = [], interrupted, former = [], rewind } = run;
  const changed = [...changes, ...interrupted, ...former.filter(({ madeChange }) => madeChange)];
  const shipped = former.filter(({ where, status }) => status === 'changed' && isShippedStep(where));
  const positions = [...new Set([...changed, ...shipped].map(({ where }) => where.task))];
  const isFollowed = ({ task: reading }: Where): boolean =>
    positions.some(task => task !== reading && (isAtOrAfter({ task }, reading) || isLaterHandler(task, reading)));
  const tasks = new Map(tasksOfPlan(plan).map(task => [task.id, task]));
  const completed = setAside.filter(
    ({ where, status }) => isFinal(status) && status !== 'skipped' && !isShippedStep(where),
  );
  return [...Map.groupBy(completed, ({ where }) => where.task).values()].flatMap(records => {
    const where = records[0]?.where;
    if (!where || where.task === rewind?.from || gathersFacts(where) || isInHandler(where)) return [];
    return isFollowed(where) && isReading(tasks.get(where.task), records) ? [where] : [];
  });
}

const isLaterHandler = (task: string, reading: string): boolean =>
  isInHandler({ task }) && playNumber({ task }) === playNumber({ task: reading });

/** A wait is always made again. If an edit has moved the task, or an include loads it later, only its results are known. */
function isReading(task: Task | undefined, records: readonly FormerResult[]): boolean {
  const hasChanged = records.some(({ madeChange }) => madeChange);
  const isOfTask = ({ where }: FormerResult): boolean => where.module === task?.module.name;
  if (!task || !records.every(isOfTask)) return !hasChanged && records.some(hasValues);
  const { module, register, until } = task;
  if ((register === undefined && !module.setsFacts) || until.length > 0 || module.kind === 'control') return false;
  const onlyReads = module.kind === 'observe' || declaresReadOnly(task) || neverReportsChange(task);
  return onlyReads || (module.kind === 'act' && !hasChanged);
}

const hasValues = ({ result, withheld }: FormerResult): boolean =>
  withheld || Object.keys(result ?? {}).some(name => !STATUS_FIELDS.has(name));

/** Returns the passed readings that the answers neither keep nor repeat. */
export function openReadings({ readings = [], rewind }: RecordedRun, { repeat }: Answers): readonly Reading[] {
  return readings.filter(where => !rewind?.keeps?.includes(where.task) && !covers(repeat, where));
}
