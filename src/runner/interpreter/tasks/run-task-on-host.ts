import type { Module } from '../../../core/module.ts';
import { neverReportsChange, type Task } from '../../../core/plan.ts';
import { isMap, Unknown } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import {
  type CompletedOutcome,
  commonFields,
  type ExecutionResult,
  type ModuleOutcome,
  skippedRegister,
  withReachability,
} from '../result.ts';
import { isLeftOut, isReplaying } from '../run-context.ts';
import { canChange } from '../state/result-flow.ts';
import { type VariableScope, valuesLayer } from '../variables/scope.ts';
import { firstFailing } from '../variables/values.ts';
import { failedResult, reportEnd, skippedResult, unknownResult } from './end-execution.ts';
import { conditionsOf, type Execution, isLive, type NotedParameters } from './execution.ts';
import { recordLeftFiles } from './left-files.ts';
import { presentDigest } from './resumed/edited-task.ts';
import type { LookupReads } from './resumed/lookup-reads.ts';
import { withMachineReads } from './resumed/machine-reads.ts';
import { recall, withEarlierChange } from './resumed/recall.ts';
import { restoreResult } from './resumed/restore-result.ts';
import { questionOnResult } from './resumed/stale-result.ts';
import { isDetached, startDetached } from './run-detached.ts';
import { runWithRetries } from './run-with-retries.ts';
import { delegateOf, type Target, targetOn } from './target.ts';

/**
 * Runs a task for one host and item, or restores the result that an earlier process recorded. It emits the end event
 * and never throws. See `Resume.recall` for `live`.
 */
export async function runTaskOnHost(execution: Execution, live = isLive(execution)): Promise<ExecutionResult> {
  const { where, pass } = execution;
  const recalled = recall(execution, live);
  const question = recalled && (await questionOnResult(recalled, execution).catch((error: unknown) => error));
  const restored = recalled && !question && (await restoreResult(execution, recalled));
  if (restored) {
    recordLeftFiles(execution, restored);
    passOnResult(execution, restored);
    return restored;
  }
  // In a replay, the journal ends here for this host, unless this is a new task among the completed ones.
  if (isReplaying(pass) && !pass.deps.recordedRun?.rewind?.realigns) execution.batch.endHosts([where.host]);
  if (isReplaying(pass) || isLeftOut(where, pass))
    return { status: 'skipped', changes: [], register: skippedRegister() };

  const startMs = pass.deps.clock.now();
  const outcome = question ? failedResult(execution, question) : await withMachineReads(execution, runLive);
  const result = withEarlierChange(outcome, recalled?.record, execution);
  passOnResult(execution, result);
  reportEnd(execution, result, startMs);
  return result;
}

async function runLive(execution: Execution, lookups?: LookupReads): Promise<ExecutionResult> {
  let on = execution.where.on;
  let noted: NotedParameters = {};
  const noteParameters = (computed: NotedParameters): void => {
    lookups?.close();
    noted = computed;
  };
  try {
    const target = targetOf(execution);
    if ('status' in target) {
      lookups?.close();
      return target;
    }
    on = target.on;
    if (execution.pass.resume.isDoneByHand(execution.where, () => presentDigest(execution)))
      return { ...resultOfWorkByHand(execution), ...target };
    const where = { ...execution.where, ...target };
    const delegate = delegateOf(execution.task, execution.names);
    const names =
      typeof delegate === 'string' ? withDelegatedVars(execution.names, where.host, delegate) : execution.names;
    const run = async (inside: Execution) => ({ ...resultOf(execution.task, await runWithRetries(inside)), ...target });
    if (isDetached(execution))
      return { ...(await startDetached({ ...execution, noteParameters }, where, run)), ...target };
    const result = await run({ ...execution, names, where, noteParameters });
    // In check mode, a task with an unknown parameter notes none.
    lookups?.close();
    return { ...result, ...noted };
  } catch (error) {
    return { ...failedResult(execution, error), on, ...noted };
  }
}

/** Work that was done by hand counts as a change, so that its handlers run. It has no output. */
function resultOfWorkByHand({ task }: Execution): ExecutionResult {
  const { module } = task;
  const madeChange = canChange(task);
  const changed = madeChange && !neverReportsChange(task);
  const result = module.kind === 'act' && module.isOneJob ? { rc: 0 } : {};
  const verdict = module.answer && ({ answer: 'yes' } as const);
  const text = 'done by hand (--assume-done)';
  return { ...resultOf(task, { kind: 'done', changed, changes: [], result, ...verdict, text }), madeChange };
}

function passOnResult({ task, pass }: Execution, { status, register }: ExecutionResult): void {
  if (status === 'ok' || status === 'changed') pass.safety.afterTask(task, register);
}

/** Adds `ansible_delegated_vars`: the variables of the host that does the task for `host`. */
function withDelegatedVars(names: VariableScope, host: string, delegate: string): VariableScope {
  const vars = Object.defineProperty({}, delegate, {
    enumerable: true,
    get: () => {
      const hostvars = names.get('hostvars') ?? null;
      const all = (isMap(hostvars) ? hostvars[delegate] : null) ?? null;
      const descriptors = isMap(all) ? Object.getOwnPropertyDescriptors(all) : {};
      return Object.defineProperties({}, { ...descriptors, inventory_hostname: { enumerable: true, value: host } });
    },
  });
  return names.with(valuesLayer('handed', { ansible_delegated_vars: vars }));
}

/**
 * Returns the host and user for the task, or its final result if a condition or an unknown value keeps it from running.
 */
function targetOf(execution: Execution): Target | ExecutionResult {
  const { task, names, where } = execution;
  const failing = firstFailing(conditionsOf(execution), names);
  if (failing instanceof Unknown) return unknownResult(execution, failing);
  if (failing) return skippedResult(execution, failing);
  execution.pass.resume.lookAhead([task], names);
  const delegate = delegateOf(task, names) ?? where.host;
  if (delegate instanceof Unknown) return unknownResult(execution, delegate);
  const target = targetOn(execution, delegate);
  return target instanceof Unknown ? unknownResult(execution, target) : target;
}

function resultOf(task: Task, outcome: ModuleOutcome): ExecutionResult {
  const { changes, text } = outcome;
  if (outcome.kind === 'unknown') {
    return { status: 'unknown', changes, register: outcome.because, text: text ?? 'not run in check mode' };
  }
  const { changed, result, facts, notMade, open, isExhausted: failed = false, isSkipped: skipped = false } = outcome;
  const register = withReachability(
    task,
    { ...commonFields({ changed, failed, skipped }, result), ...open?.fields },
    false,
  );
  if (skipped && !open)
    return { status: 'skipped', changes, register, text: 'not run: the task is in check mode', notMade: true };
  const isWithheld = notMade && changed;
  const texts = [isWithheld ? 'not changed: the task is in check mode' : text, open?.text].filter(
    line => line !== undefined,
  );
  // The effect of a converge module is predictable in any case, so its status is not unknown.
  const isOpen = open !== undefined && task.module.kind !== 'converge';
  const knownStatus = changed ? 'changed' : 'ok';
  const status = isOpen ? 'unknown' : knownStatus;
  return {
    status,
    changes,
    register,
    ...(facts ? { facts } : {}),
    ...(status === 'ok' ? verdictOf(task.module, outcome) : {}),
    ...withoutUndefined({ text: texts.length > 0 ? texts.join('\n') : undefined, notMade }),
  };
}

/** Returns the yes-or-no verdict of a module that checks something. */
function verdictOf(
  { answer }: Module,
  { answer: knownVerdict, result }: CompletedOutcome,
): Pick<CompletedOutcome, 'answer'> {
  if (knownVerdict) return { answer: knownVerdict };
  return answer ? { answer: answer(result) ? 'yes' : 'no' } : {};
}
