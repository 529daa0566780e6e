// A resume restores the results of completed tasks. A failure that follows from those results therefore occurs again,
// whatever the user has repaired meanwhile.

import { isShippedStep } from '../../../../core/event.ts';
import type { Failure } from '../../../../core/failure.ts';
import { conditionsOf, type Execution } from '../execution.ts';

/** The failures that arise in the playbook itself, and not on a host. */
const EXPRESSION_CODES: ReadonlySet<string> = new Set(['undefined-name', 'evaluation-failed', 'invalid-value']);

/** True if only a new run can be expected to get past this failure. Shipped steps give their own advice. */
export function wouldBeReplayed(execution: Execution, { code }: Failure): boolean {
  const { task, names, where } = execution;
  if (isShippedStep(where)) return false;
  // A resume continues in `rescue`, and never returns to the block.
  const isInRescue = names.get('ansible_failed_task') !== undefined;
  const isCheck = task.module.kind === 'control' && code === 'condition-not-met';
  if (isCheck && (isInRescue || restsOnResults(execution))) return true;
  // Other causes may lie outside the run, so a resume gets one try.
  return (isCheck || isInRescue || EXPRESSION_CODES.has(code)) && hasFailedBefore(execution, code);
}

function restsOnResults(execution: Execution): boolean {
  const { task, names, where, pass } = execution;
  const assertions = task.args.entries?.filter(([name]) => name === 'that').map(([, template]) => template) ?? [];
  const conditions = [...conditionsOf(execution), ...assertions, ...(task.failedWhen ?? [])];
  // Results may have decided that an unconditional `fail` is reached, as in an include with `when`.
  if (conditions.length === 0) return task.module.name === 'fail' && pass.variables.hostVarsOf(where.host).size > 0;
  return [...conditions, ...(task.loop ? [task.loop.list] : [])].some(template => names.usesResults(template));
}

function hasFailedBefore({ pass, where: { task, host } }: Execution, code: string): boolean {
  const { ended = [] } = pass.deps.recordedRun ?? {};
  return ended.some(
    ({ where, status, error }) =>
      where.task === task && where.host === host && status === 'failed' && error?.code === code,
  );
}
