// Distinguishes the time limits that a user has set from the defaults, which are extended while a member is starting.

import { isShippedStep } from '../../../core/event.ts';
import { START_TIMEOUT, startLimit } from '../../../core/platform/starting.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { OMIT } from '../../../core/value.ts';
import type { Execution } from './execution.ts';

/** False if the task omits the parameter, or is a shipped step whose value does not come from a user's input. */
export function isChosenByUser(execution: Execution, parameter: string): boolean {
  const { task, where } = execution;
  if (!task.args.entries) return true;
  const [, value] = task.args.entries.find(([name]) => name === parameter) ?? [];
  if (!value) return false;
  if (!isShippedStep(where)) return true;
  return value.uses().some(({ name }) => !hasShippedDefault(execution, name)) && value.render(execution.names) !== OMIT;
}

/** Returns the task's parameter `timeout`, if the user has set it. In a custom module, each read's limit is the user's. */
export function userLimitMs(execution: Execution, timeout: unknown): number | undefined {
  if (execution.task.module.file !== undefined) return 0;
  return typeof timeout === 'number' && isChosenByUser(execution, 'timeout') ? timeout * 1000 : undefined;
}

/** Makes the input `start_timeout` of the task's playbook or procedure the run's limit for a start. */
export function adoptStartLimit(execution: Execution): void {
  const { play, names, where, pass } = execution;
  const seconds = !isShippedStep(where) ? play.params[START_TIMEOUT] : names.get(START_TIMEOUT);
  if (typeof seconds === 'number' && !hasShippedDefault(execution, START_TIMEOUT))
    storeIn(pass.connections.clusterCache, startLimit).ms = seconds * 1000;
}

function hasShippedDefault({ play, pass }: Execution, input: string): boolean {
  return play.defaultedParams?.includes(input) === true && pass.deps.isShipped?.(play.span.source) === true;
}
