// Resolves a task's hosts and parameters without running it, so that its reads can be prefetched or repeated.
import { formOf } from '../../../../core/ansible/forms.ts';
import type { Task } from '../../../../core/plan.ts';
import { Unknown } from '../../../../core/value.ts';
import type { HostContext, StepContext } from '../../state/host-context.ts';
import { iterationsOf } from '../../variables/loop.ts';
import { type VariableScope, varsLayer } from '../../variables/scope.ts';
import { allHold } from '../../variables/values.ts';
import { type AttemptContext, attemptContext, renderTask, validParams } from '../attempt-context.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { type Mode, modeOf } from '../mode.ts';
import { delegateOf, targetOn } from '../target.ts';

/** The maximum number of attempts that start early for one host. */
export const MAX_PREFETCHES = 100;

/** Returns the attempts that a task will make, as far as they can be determined in advance. Throws Failure. */
export async function prepareAttempts(
  task: Task,
  context: HostContext,
  stepContext: StepContext,
): Promise<readonly AttemptContext[]> {
  const { host } = context;
  const where = { task: task.id, name: '', module: task.module.name, host, on: host, within: stepContext.within };
  const attempts = scopesOf(task, context.names.with(...varsLayer('task', task.vars)))
    .map(names => ({ ...stepContext, task, names, where }))
    .filter(execution => allHold(conditionsOf(execution), execution.names) === true)
    .map(execution => prepareAttempt(execution));
  return (await Promise.all(attempts)).flatMap(attempt => (attempt instanceof Unknown ? [] : [attempt]));
}

function scopesOf({ loop }: Task, names: VariableScope): readonly VariableScope[] {
  const iterations = loop ? iterationsOf(loop, names) : [{ names }];
  return iterations instanceof Unknown ? [] : iterations.slice(0, MAX_PREFETCHES).map(iteration => iteration.names);
}

/** Prepares an attempt without evaluating the task's conditions, or returns the unknown value that prevents that. */
export async function prepareAttempt(execution: Execution, mode?: Mode): Promise<AttemptContext | Unknown> {
  const { task, names, pass, cleaning } = execution;
  const rendered = renderTask(execution);
  if (rendered.unknown) return rendered.unknown;
  const { args, variables } = rendered;
  const on = delegateOf(task, names) ?? execution.where.host;
  const target = on instanceof Unknown ? on : targetOn(execution, on);
  if (target instanceof Unknown) return target;
  const where = { ...execution.where, ...target };
  const params = validParams(execution, args);
  const inputs = { params, form: formOf(args), variables, mode: mode ?? modeOf(execution, params) };
  return await attemptContext({ ...execution, where }, inputs, pass.waitSignal(cleaning), () => {});
}
