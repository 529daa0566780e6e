// The time limit of one attempt of a task, which `async` or `timeout` sets.
import { startTimeout, TimedOut, type Timeout } from '../../timeout.ts';
import { numberIfKnown } from '../../variables/values.ts';
import type { Execution } from '../execution.ts';

/** Ansible checks a background job only this often, so `async: 1` is enough there for `sleep 2 && reboot`. */
const MIN_BACKGROUND_S = 5;

/** Returns the seconds of `async`, or undefined if it is switched off. */
export function asyncLimitS({ task, names }: Execution): number | undefined {
  const seconds = numberIfKnown(task.async, names, 'async');
  if (!seconds) return undefined;
  return task.poll ? Math.max(MIN_BACKGROUND_S, seconds) : seconds;
}

/** Ansible ends no background job sooner, and `sleep 2 && reboot` with `async: 1` relies on that. */
const MIN_JOB_S = 10;

/**
 * Starts the task's time limit; 0 means that there is none. A read-only task is also cancelled by a stop request,
 * because it leaves nothing half done.
 */
export function startTaskTimeout(execution: Execution): Timeout {
  const { task, names, cleaning, pass } = execution;
  const { clock, abort } = pass.deps;
  const asyncS = asyncLimitS(execution);
  const isDetached = asyncS !== undefined && numberIfKnown(task.poll, names, 'poll') === 0;
  const limitS = isDetached ? Math.max(asyncS, MIN_JOB_S) : (asyncS ?? numberIfKnown(task.timeout, names, 'timeout'));
  const onlyReads = task.module.kind === 'observe' || task.module.kind === 'control';
  const signal = onlyReads ? pass.waitSignal(cleaning) : abort;
  // Use Ansible's wording, because playbooks match on this message.
  const msg = `The ${task.module.name} action failed to execute in the expected time frame (${limitS}) and was terminated`;
  return startTimeout(limitS ? limitS * 1000 : undefined, clock, signal, { msg });
}

/** True if `timeout` has ended the task for good. Ansible then neither retries it nor evaluates its conditions. */
export function isFinalTimeout(execution: Execution, error: unknown): boolean {
  return error instanceof TimedOut && asyncLimitS(execution) === undefined;
}
