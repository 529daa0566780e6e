// Predicts the hosts and the parameters of a task before its turn, so that its reads can start early.
import type { Task } from '../../../core/plan.ts';
import { Unknown, unknownIn } from '../../../core/value.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { iterationsOf } from '../variables/loop.ts';
import { type Names, varsLayer } from '../variables/scope.ts';
import { allHold, jsonOf, withoutOmitted } from '../variables/values.ts';
import { type AttemptContext, attemptContext } from './attempt-context.ts';
import { environmentOf } from './environment.ts';
import { conditionsOf, type Execution } from './execution.ts';
import { modeOf } from './mode.ts';
import { delegateOf, targetOn } from './target.ts';

/** The maximum number of attempts that start early for one host. */
export const MOST_AHEAD = 100;

/** Predicts the attempts that a task will make, as far as they can be determined in advance. Throws Failure. */
export async function foresee(
  task: Task,
  context: HostContext,
  stepContext: StepContext,
): Promise<readonly AttemptContext[]> {
  const { host } = context;
  const where = { task: task.id, name: '', module: task.module.name, host, on: host, within: stepContext.within };
  const attempts = scopesOf(task, context.names.with(...varsLayer('task', task.vars))).map(names =>
    foreseeAttempt({ ...stepContext, task, names, where }),
  );
  return (await Promise.all(attempts)).filter(attempt => attempt !== undefined);
}

function scopesOf({ loop }: Task, names: Names): readonly Names[] {
  const iterations = loop ? iterationsOf(loop, names) : [{ names }];
  return iterations instanceof Unknown ? [] : iterations.slice(0, MOST_AHEAD).map(iteration => iteration.names);
}

async function foreseeAttempt(execution: Execution): Promise<AttemptContext | undefined> {
  const { task, names, pass, cleaning } = execution;
  if (allHold(conditionsOf(execution), names) !== true) return undefined;
  const args = withoutOmitted(task.args.render(names));
  const variables = environmentOf(task, names);
  const on = delegateOf(task, names) ?? execution.where.host;
  if (typeof on !== 'string') return undefined;
  const target = targetOn(execution, on);
  if (unknownIn(args) || variables instanceof Unknown || target instanceof Unknown) return undefined;
  const where = { ...execution.where, ...target };
  const params = pass.deps.validate(task.module, jsonOf(args));
  const inputs = { params, variables, mode: modeOf(execution, params) };
  return await attemptContext({ ...execution, where }, inputs, pass.waitSignal(cleaning), () => {});
}
