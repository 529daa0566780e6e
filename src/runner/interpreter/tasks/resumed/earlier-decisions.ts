// A playbook notes that a service runs, stops it, and starts it again later if it ran. After `--from`, the new reading
// sees the run's own change, and the service would stay stopped. So if a new reading skips a change that the run has
// already made, the earlier reading applies again, and the work that was done under it stays done.

import type { Where } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Include } from '../../../../core/plan.ts';
import type { FormerResult } from '../../../../core/recorded-run.ts';
import type { Template } from '../../../../core/template.ts';
import { Unknown } from '../../../../core/value.ts';
import type { StepContext } from '../../state/host-context.ts';
import type { Pass } from '../../state/pass.ts';
import type { ReachedTask } from '../../state/result-flow.ts';
import type { VariableScope } from '../../variables/scope.ts';
import { firstFailing } from '../../variables/values.ts';
import { conditionsOf, type Execution } from '../execution.ts';

/** Lets the earlier readings apply again if the new ones would skip this task, although it has changed something. */
export function keepDecisionOfTask(execution: Execution): void {
  const { task, names, where, pass } = execution;
  if (pass.former.of(where)?.status !== 'changed') return;
  const condition = falseCondition(conditionsOf(execution), names);
  if (!condition) return;
  const templates = task.loop ? [condition, task.loop.list] : [condition];
  keepReads(pass.resultFlow.sourcesOfTemplates(templates, names, task.id), where, pass);
}

/** Does the same for an include, whose conditions are evaluated only once. */
export function keepDecisionOfInclude(
  include: Include,
  where: Where,
  names: VariableScope,
  { pass, conditions }: StepContext,
): void {
  if (!pass.former.hadChangedIn(where)) return;
  const condition = falseCondition([...conditions, ...include.when], names);
  if (condition) keepReads(pass.resultFlow.sourcesOfTemplates([condition], names, include.id), where, pass);
}

/** Returns the former result of a task whose conditions use a reading that applies again. Such a task does not run. */
export function resultUnderKeptDecision({ task, names, where, pass }: Execution): FormerResult | undefined {
  const kept = pass.former.keptReadsOf(where.host);
  const record = kept && pass.former.of(where);
  if (!record || record.error || record.status === 'skipped') return undefined;
  const conditions = pass.resultFlow.taskAt(task.id)?.conditions ?? [];
  const templates = task.loop && conditions.length > 0 ? [...conditions, task.loop.list] : conditions;
  const sources = pass.resultFlow.sourcesOfTemplates(templates, names, task.id);
  return sources.some(source => kept.has(source.task.id)) ? record : undefined;
}

/** An error in a condition is left to the step. */
function falseCondition(conditions: readonly Template[], names: VariableScope): Template | undefined {
  try {
    const failing = firstFailing(conditions, names);
    return failing instanceof Unknown ? undefined : failing;
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}

function keepReads(sources: readonly ReachedTask[], user: Where, pass: Pass): void {
  for (const { task } of sources) {
    const record = pass.former.keepRead(task.id, user);
    if (!record) continue;
    if (task.register !== undefined) pass.variables.hostVarsOf(user.host).set(task.register, record.result);
    for (const [name, value] of Object.entries(record.facts)) pass.variables.setFact(user.host, name, value);
  }
}
