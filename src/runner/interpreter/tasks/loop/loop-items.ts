import { orUndefined } from '../../../../core/limits/or-undefined.ts';
import { Semaphore } from '../../../../core/limits/parallel.ts';
import type { Loop } from '../../../../core/plan.ts';
import { isCompleted, type RecordedResult } from '../../../../core/recorded-run.ts';
import { isMap, Unknown } from '../../../../core/value.ts';
import { pause } from '../../../../host/retry.ts';
import { isCatchable, type TaskFault, worstOf } from '../../fault.ts';
import { type ExecutionResult, loopResult, loopStatus, withItem } from '../../result.ts';
import { isBlind, isReplaying, waiterOf } from '../../run-context.ts';
import type { Pass } from '../../state/pass.ts';
import type { ItemDifferences } from '../../state/recorded-loops.ts';
import { reportRecalledResult } from '../../state/report.ts';
import { canChange } from '../../state/result-flow.ts';
import { type Iteration, iterationsOf } from '../../variables/loop.ts';
import { valuesLayer } from '../../variables/scope.ts';
import { stepName } from '../../variables/step-name.ts';
import { allHold, firstFailing, numberIfKnown, withRegister } from '../../variables/values.ts';
import { failedResult, reportEnd, skippedResult, unknownResult } from '../end-execution.ts';
import { conditionsOf, type Execution, isLive } from '../execution.ts';
import { runTaskOnHost } from '../run-task-on-host.ts';
import { itemResultToKeep, loopResultToReport } from './loop-results.ts';

/**
 * Runs a task for all items of its loop. Never throws. Only the items are restored from an earlier process,
 * because the result of the loop follows from theirs.
 */
export async function runLoopItems(execution: Execution, loop: Loop): Promise<ExecutionResult> {
  const { names, pass, where } = execution;
  const startMs = pass.deps.clock.now();
  let result: ExecutionResult;
  let gone: readonly RecordedResult[] = [];
  try {
    pass.loops.rethrowIfRescued(where);
    const iterations = iterationsOf(loop, names, execution.task.noLog);
    if (iterations instanceof Unknown) result = skippedByCondition(execution) ?? unknownResult(execution, iterations);
    else {
      const differences = pass.loops.compareItems(where, iterations);
      gone = differences.gone;
      const pauseMs = 1000 * (numberIfKnown(loop.pause, names, 'pause') ?? 0);
      result = await runIterations(execution, itemsToRun(execution, iterations, differences), pauseMs);
      // The work on an item still counts if a lookup no longer returns it.
      if (result.status === 'ok' || result.status === 'skipped') result = withChangesOf(gone, result);
    }
  } catch (error) {
    // An invalid list does not matter if the condition skips the task anyway.
    result = skippedByCondition(execution) ?? failedResult(execution, error);
  }
  const recalled = pass.resume.recall(where);
  if (recalled) reportRecalledResult(recalled, where, pass);
  else reportEnd(execution, loopResultToReport(execution, result), startMs);
  return recalled ? withRecordedResult(result, recalled.record, gone.length > 0) : result;
}

/** Throws `LoopChanged` if the list has changed in a way that would repeat completed work or lose results. */
function itemsToRun(
  execution: Execution,
  iterations: readonly Iteration[],
  { gone, known }: ItemDifferences,
): readonly Iteration[] {
  const { task, where, pass } = execution;
  if (hasUsedUpItems(execution, iterations)) return iterations;
  const items = pass.loops.itemsToRun(where, iterations, task.noLog);
  if (items !== iterations) return items;
  const isComplete = pass.loops.wasCompleted(where);
  // The search for lost values may not know the condition yet, so it lets the loop end where it has ended before.
  if (task.loop?.breakWhen) return isComplete && pass.kind.name === 'lost-values' ? known : items;
  if (!canChange(task) || hasAnswered(pass)) return items;
  if (isComplete && known.length < items.length) {
    pass.loops.requireAssumedDone(where, 'was complete, and now has new items');
    return [];
  }
  if (!isComplete && gone.length > 0 && task.register !== undefined)
    pass.loops.requireAssumedDone(where, `has lost completed items, which \`${task.register}\` would lack`);
  return items;
}

/** True if the user's edit or repetition explains another list. */
function hasAnswered(pass: Pass): boolean {
  const { acceptedEdits, recordedRun, options } = pass.deps;
  const hasEdits = acceptedEdits !== undefined || recordedRun?.history?.some(({ type }) => type === 'edits-accepted');
  return isReplaying(pass) || hasEdits === true || (options.repeat ?? []).length > 0;
}

function withChangesOf(items: readonly RecordedResult[], result: ExecutionResult): ExecutionResult {
  if (items.every(({ status }) => status !== 'changed') || !isMap(result.register)) return result;
  return { ...result, status: 'changed', register: { ...result.register, changed: true, skipped: false } };
}

/** The result of a completed loop still counts, even if its items are no longer in the list. */
function withRecordedResult(result: ExecutionResult, record: RecordedResult, hasLostItems: boolean): ExecutionResult {
  const { status, changes, withheld } = record;
  const isCovered = !hasLostItems && loopStatus([result.status, status]) === result.status;
  if (!isCompleted(record) || isCovered || result.fault) return result;
  const flags = { changed: status === 'changed', skipped: false };
  const register = withheld && isMap(result.register) ? { ...result.register, ...flags } : record.result;
  return { ...result, status, changes, register };
}

/** True if a completed loop has emptied its own list, as by deleting files, and no later task needs its results. */
function hasUsedUpItems({ task, pass, where }: Execution, iterations: readonly Iteration[]): boolean {
  const setsVariables = task.register !== undefined || task.module.kind === 'control' || task.module.setsFacts;
  const notifies = task.notify.length > 0 || (task.notifyLate ?? []).length > 0;
  return iterations.length === 0 && !setsVariables && !notifies && pass.loops.wasCompleted(where);
}

/** The results of the items that were started, in their order, and the reason why the others were not. */
interface ItemResults {
  readonly results: readonly ExecutionResult[];
  readonly halted: TaskFault | undefined;
}

async function runIterations(
  execution: Execution,
  iterations: readonly Iteration[],
  pauseMs: number,
): Promise<ExecutionResult> {
  const { results, halted } = runsInParallel(execution)
    ? await runInParallel(execution, iterations)
    : await runInOrder(execution, iterations, pauseMs);
  const faults = results.flatMap(({ fault, status }) => (fault && status !== 'ignored' ? [fault] : []));
  const fault = halted ?? worstOf(faults.filter(one => !isCatchable(one))) ?? faults[0];
  const haltedStatus = halted?.kind === 'interrupted' ? 'stopped' : 'failed';
  return {
    status: halted ? haltedStatus : loopStatus(results.map(result => result.status)),
    changes: results.flatMap(result => result.changes),
    register: loopResult(results.map(result => result.register)),
    itemNames: iterations.filter((_, i) => results[i] && results[i].status !== 'skipped').map(({ names }) => names),
    ...(fault === undefined ? {} : { fault }),
  };
}

/**
 * True if the loop's items run in parallel. Check mode always predicts changes in order, because each verdict depends
 * on the earlier changes.
 */
function runsInParallel({ task, pass }: Execution): boolean {
  return task.loop?.isParallel === true && (!pass.kind.predicts || task.module.kind === 'observe');
}

/**
 * True if an item's result ends the whole loop. As in Ansible, an ordinary failure does not, but a fault that is
 * independent of the item does.
 */
const endsLoop = ({ fault, status }: ExecutionResult): boolean =>
  fault !== undefined && status !== 'ignored' && !isCatchable(fault);

async function runInOrder(
  execution: Execution,
  iterations: readonly Iteration[],
  pauseMs: number,
): Promise<ItemResults> {
  const { cleaning, pass, where } = execution;
  const live = isLive(execution);
  const results: ExecutionResult[] = [];
  for (const [index, planned] of iterations.entries()) {
    const iteration = withLastResult(execution, planned, results);
    if (index > 0 && pauseMs > 0 && !isBlind(pass) && pass.resume.isLive(where.host))
      await pause(waiterOf(pass, pass.waitSignal(cleaning)), pauseMs).catch(() => {});
    const halted = pass.halted(cleaning);
    if (halted) return { results, halted };
    const result = await runTaskOnHost(itemExecution(execution, iteration), live);
    results.push(withItemOf(iteration, itemResultToKeep(execution, result)));
    if (breaksAfter(execution, iteration, result) || endsLoop(result)) break;
  }
  return { results, halted: undefined };
}

/** As in Ansible, an item finds the result of the one before it in the task's register. */
function withLastResult({ task }: Execution, iteration: Iteration, results: readonly ExecutionResult[]): Iteration {
  if (task.register === undefined) return iteration;
  const last = results.findLast(({ status, notMade }) => status !== 'skipped' || notMade);
  if (!last) return iteration;
  return { ...iteration, names: iteration.names.with(valuesLayer('handed', { [task.register]: last.register })) };
}

async function runInParallel(execution: Execution, iterations: readonly Iteration[]): Promise<ItemResults> {
  const { cleaning, pass, forks } = execution;
  const live = isLive(execution);
  let halted: TaskFault | undefined;
  let isEnded = false;
  const results = await new Semaphore(forks).map(iterations, async iteration => {
    if (!isEnded) halted ??= pass.halted(cleaning);
    if (isEnded || halted) return [];
    const result = await runTaskOnHost(itemExecution(execution, iteration), live);
    isEnded ||= endsLoop(result);
    return [withItemOf(iteration, itemResultToKeep(execution, result))];
  });
  return { results: results.flat(), halted };
}

function withItemOf(iteration: Iteration, result: ExecutionResult): ExecutionResult {
  return { ...result, register: withItem(result.register, iteration) };
}

/** Whether `break_when` ends the loop. An unknown condition does not. */
function breaksAfter({ task }: Execution, { names }: Iteration, { register }: ExecutionResult): boolean {
  const conditions = task.loop?.breakWhen;
  if (!conditions || !isMap(register)) return false;
  return allHold(conditions, withRegister(task, names, register)) === true;
}

function itemExecution(execution: Execution, { names, key, label = '' }: Iteration): Execution {
  const { task, where, iterationKeys = [] } = execution;
  const name = task.noLog ? where.name : stepName(task, task.module.name, names);
  return { ...execution, names, iterationKeys: [...iterationKeys, key], where: { ...where, name, item: label } };
}

/** The result if the conditions skip the task regardless of its items; otherwise undefined. */
function skippedByCondition(execution: Execution): ExecutionResult | undefined {
  const failing = orUndefined(() => firstFailing(conditionsOf(execution), execution.names));
  return failing && !(failing instanceof Unknown) ? skippedResult(execution, failing) : undefined;
}
