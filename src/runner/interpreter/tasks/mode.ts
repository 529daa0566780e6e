import { declaresReadOnly, type Task } from '../../../core/plan.ts';
import type { Json } from '../../../core/value.ts';
import type { Attempt } from '../parts.ts';
import { booleanIfKnown } from '../variables/values.ts';
import type { Execution } from './execution.ts';

/**
 * How a task runs. `real`: it makes its changes. `check`: the whole pass is in check mode. `alone`: only this task is,
 * because of its own `check_mode: true`, so later tasks must not assume its changes.
 */
export type Mode = 'real' | 'check' | 'alone';

type Params = Readonly<Record<string, Json>>;

/** The mode of a task in a pass. `check_mode: false` only counts if the task is known to change nothing. */
export function modeOf({ task, names, pass }: Execution, params: Params): Mode {
  const ownMode = booleanIfKnown(task.checkMode, names);
  if (ownMode === true) return 'alone';
  // When a resume repeats its checks, read-only commands really run too.
  const mayRun = ownMode === false || (pass.kind.name === 'recheck' && !pass.dryRun.hasSkippedChanges);
  return pass.kind.predicts && !(mayRun && isReadOnly(task, params)) ? 'check' : 'real';
}

/**
 * True if the task is read-only according to its module or, if the module cannot determine that, according to its
 * author.
 */
export function isReadOnly(task: Task, params: Params): boolean {
  const changes = (task.module.kind === 'act' && task.module.changes?.(params)) || 'yes';
  return changes === 'no' || (changes === 'unknown' && declaresReadOnly(task));
}

/** True for an action that is not known to write, so that its author may declare it read-only. */
export const mayOnlyRead = ({ module }: Task, params: Params): boolean =>
  module.kind === 'act' && module.changes?.(params) !== 'yes';

/** Unlike `isReadOnly`, this also covers `script` and custom modules, which never run in a dry run. */
export const isDeclaredRead = (task: Task, params: Params): boolean =>
  declaresReadOnly(task) && mayOnlyRead(task, params);

export const onlyReads = ({ task, params }: Attempt): boolean =>
  task.module.kind === 'observe' || isReadOnly(task, params);

/** True in a dry run that a real pass is sure to follow. */
export function leavesWaitsToRun({ pass }: Execution): boolean {
  return pass.kind.predicts && !pass.deps.options.check && !pass.dryRun.isExact;
}
