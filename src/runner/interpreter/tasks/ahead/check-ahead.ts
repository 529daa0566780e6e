// Runs the checks of a dry run at once if they do not depend on each other. The tasks still take their turns and decide
// by themselves, but find their questions already asked (`host/shared-reads.ts`). A wrong guess only costs some reads.
import type { Step, Task } from '../../../../core/plan.ts';
import { Unknown } from '../../../../core/value.ts';
import type { HostContext, StepContext } from '../../state/host-context.ts';
import { valuesLayer } from '../../variables/scope.ts';
import { type AttemptContext, probeForObservation } from '../attempt-context.ts';
import { foresee } from '../foresee.ts';

/** In check mode, starts the checks among this task and the following ones whose parameters are known. Never throws. */
export async function startChecksAhead(
  task: Task,
  { host, names }: HostContext,
  stepContext: StepContext,
): Promise<void> {
  const { pass, siblings = [] } = stepContext;
  if (!pass.check || pass.connections.frozen || !pass.resume.isLive(host)) return;
  // Lookups are not evaluated, and results that are still to come are unknown.
  let known = names.withoutMachine();
  for (const next of checksFrom(task, siblings)) {
    if (next.module.checksSetup && (next !== task || next.loop)) {
      const attempts = await foresee(next, { host, names: known }, stepContext).catch(() => []);
      for (const attempt of attempts) start(attempt);
    }
    if (next.register) known = known.with(valuesLayer('found', { [next.register]: new Unknown('an earlier task') }));
  }
}

/** Yields the tasks from `task` on, up to the first that may change something or set facts. It skips other steps. */
function* checksFrom(task: Task, siblings: readonly Step[]): Generator<Task> {
  for (const step of siblings.includes(task) ? siblings.slice(siblings.indexOf(task)) : []) {
    if (step.kind !== 'task') continue;
    const { module } = step;
    if (module.kind !== 'observe' && !module.checksSetup) return;
    yield step;
  }
}

function start(attempt: AttemptContext): void {
  const { task, params, where, pass } = attempt;
  const { module } = task;
  const key = JSON.stringify([where.task, where.on, params]);
  if (!('observe' in module) || !module.checksSetup?.(params) || pass.readAhead.checks.has(key)) return;
  pass.readAhead.checks.add(key);
  const probe = { ...attempt.probe, progress: () => {} };
  // The task reports the failure when it makes the same check.
  module.observe(probeForObservation({ ...attempt, probe }), params).catch(() => undefined);
}
