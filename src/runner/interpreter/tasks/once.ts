import type { Step, Task } from '../../../core/plan.ts';
import type { RecordedResult } from '../../../core/recorded-run.ts';
import type { Template } from '../../../core/template.ts';
import { isReplaying } from '../run-context.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { varsLayer } from '../variables/scope.ts';
import { allHold } from '../variables/values.ts';

/**
 * Evaluates `run_once` with the first host's variables, as Ansible does. It is always false under the `free` strategy,
 * in which hosts share no tasks.
 */
export function isOnce(
  runOnce: Template | undefined,
  [first]: readonly HostContext[],
  { play }: Pick<StepContext, 'play'>,
): boolean {
  return runOnce !== undefined && first !== undefined && !play.free && allHold([runOnce], first.names) === true;
}

/** True if one host runs the task for all, because of `run_once` or because its module always does. */
export function isRunOnce(
  { module, runOnce, vars }: Task,
  hosts: readonly HostContext[],
  stepContext: StepContext,
): boolean {
  if (module.kind === 'control' && module.oncePerPlay) return true;
  const inTask = hosts
    .slice(0, 1)
    .map(context => ({ ...context, names: context.names.with(...varsLayer('task', vars)) }));
  return isOnce(runOnce, inTask, stepContext);
}

/**
 * Returns the one host that runs a step with `run_once`, as a list. It is the first host, unless the run is resumed and
 * another one has the step's results.
 */
export function onceHost(
  { id }: Step,
  contexts: readonly HostContext[],
  { pass, within }: StepContext,
): readonly HostContext[] {
  const recordedHost = pass.resume.hostOf(id, within);
  const recorded = contexts.find(({ host }) => host === recordedHost);
  return recorded ? [recorded] : contexts.slice(0, 1);
}

/** True if a host has notified a handler with `run_once` since the handler's recorded run. */
export function hasNewNotifier({ notifiers }: RecordedResult, { onceFor = [], pass, done }: StepContext): boolean {
  if (!notifiers || isReplaying(pass)) return false;
  const served = new Set(notifiers);
  return onceFor.some(host => !served.has(host) || (pass.resume.isLive(host) && !done?.has(host)));
}
