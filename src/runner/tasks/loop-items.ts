import type { Loop } from '../../core/plan.ts';
import { isMap, Unknown } from '../../core/value.ts';
import { type Fault, isCatchable } from '../fault.ts';
import { type Iteration, iterationsOf } from '../steps/loop.ts';
import { stepName } from '../steps/step-name.ts';
import { allHold, firstFailing, numberIfKnown, withRegister } from '../values.ts';
import {
  conditionsOf,
  type Execution,
  failedResult,
  isLive,
  reportEnd,
  skippedResult,
  unknownResult,
} from './execution.ts';
import { hiddenLabel } from './no-log.ts';
import { type ExecutionResult, loopResult, loopStatus, withItem } from './result.ts';
import { runTaskOnHost } from './run-task-on-host.ts';

/**
 * Runs a task for all items of its loop, one after the other. Never throws. Only the items are restored from an earlier
 * process, because the result of the loop follows from theirs.
 */
export async function runLoopItems(execution: Execution, loop: Loop): Promise<ExecutionResult> {
  const { names, runState, where } = execution;
  const startMs = runState.deps.clock.now();
  let result: ExecutionResult;
  try {
    const iterations = iterationsOf(loop, names);
    result =
      iterations instanceof Unknown
        ? (skippedByCondition(execution) ?? unknownResult(execution, iterations))
        : await runIterations(execution, iterations, 1000 * (numberIfKnown(loop.pause, names, 'pause') ?? 0));
  } catch (error) {
    // An invalid list does not matter if the condition skips the task anyway.
    result = skippedByCondition(execution) ?? failedResult(execution, error);
  }
  const record = runState.resumeState.takeResult(where);
  if (record) runState.taskRecalled(record, where, false);
  else reportEnd(execution, result, startMs);
  return result;
}

/** A failed item does not stop the others, as in Ansible; a fault that does not depend on the item does. */
async function runIterations(
  execution: Execution,
  iterations: readonly Iteration[],
  pauseMs: number,
): Promise<ExecutionResult> {
  const { cleaning, runState, where } = execution;
  const { clock } = runState.deps;
  const live = isLive(execution);
  const results: ExecutionResult[] = [];
  let firstFault: Fault | undefined;
  let halted: Fault | undefined;
  for (const [index, iteration] of iterations.entries()) {
    if (index > 0 && pauseMs > 0 && runState.resumeState.isLive(where.host))
      await clock.sleep(pauseMs, runState.waitSignal(cleaning)).catch(() => {});
    halted = runState.halted(cleaning);
    if (halted) break;
    const result = await runTaskOnHost(itemExecution(execution, iteration, index), live);
    results.push({
      ...result,
      register: withItem(result.register, iteration.item ?? null, execution.task.loop?.variable),
    });
    if (breaksAfter(execution, iteration, result)) break;
    if (!result.fault || result.status === 'ignored') continue;
    firstFault ??= result.fault;
    if (!isCatchable(result.fault)) {
      firstFault = result.fault;
      break;
    }
  }
  const fault = halted ?? firstFault;
  return {
    status: halted
      ? halted.kind === 'interrupted'
        ? 'stopped'
        : 'failed'
      : loopStatus(results.map(result => result.status)),
    changes: results.flatMap(result => result.changes),
    register: loopResult(results.map(result => result.register)),
    itemNames: iterations.filter((_, i) => results[i] && results[i].status !== 'skipped').map(({ names }) => names),
    ...(fault === undefined ? {} : { fault }),
  };
}

/** Whether `break_when` ends the loop. An unknown condition does not. */
function breaksAfter({ task }: Execution, { names }: Iteration, { register }: ExecutionResult): boolean {
  const conditions = task.loop?.breakWhen;
  if (!conditions || !isMap(register)) return false;
  return allHold(conditions, withRegister(task, names, register)) === true;
}

function itemExecution(execution: Execution, { names, label = '' }: Iteration, index: number): Execution {
  const { task, where } = execution;
  const item = task.noLog ? hiddenLabel(index) : label;
  return { ...execution, names, where: { ...where, name: stepName(task, task.module.name, names), item } };
}

/** The result if the conditions skip the task regardless of its items; otherwise undefined. */
function skippedByCondition(execution: Execution): ExecutionResult | undefined {
  try {
    const falseCondition = firstFailing(conditionsOf(execution), execution.names);
    return falseCondition && !(falseCondition instanceof Unknown)
      ? skippedResult(execution, falseCondition)
      : undefined;
  } catch {
    return undefined;
  }
}
