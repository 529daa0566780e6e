import { isNamedIn } from '../../../core/event.ts';
import type { Module } from '../../../core/module.ts';
import type { Task } from '../../../core/plan.ts';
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
import { isReplaying } from '../run-context.ts';
import { type VariableScope, valuesLayer } from '../variables/scope.ts';
import { firstFailing } from '../variables/values.ts';
import { failedResult, reportEnd, skippedResult, unknownResult } from './end-execution.ts';
import { conditionsOf, type Execution, isLive } from './execution.ts';
import { recordLeftFiles } from './left-files.ts';
import { hasNewNotifier } from './once.ts';
import { restoreResult } from './restore-result.ts';
import { isDetached, startDetached } from './run-detached.ts';
import { runWithRetries } from './run-with-retries.ts';
import { delegateOf, type Target, targetOn } from './target.ts';

/**
 * Runs a task for one host and item, or restores the result that an earlier process recorded. It emits the end event
 * and never throws. See `Resume.recall` for `live`.
 */
export async function runTaskOnHost(execution: Execution, live = isLive(execution)): Promise<ExecutionResult> {
  const recalled = execution.pass.resume.recall(execution.where, execution.task, live);
  const runsAgain = recalled !== undefined && (recalled.runsAgain || hasNewNotifier(recalled.record, execution));
  const restored = recalled && (await restoreResult(execution, { ...recalled, runsAgain }));
  if (restored) {
    recordLeftFiles(execution, restored);
    passOnResult(execution, restored);
    return restored;
  }
  if (isReplaying(execution.pass)) {
    // The journal ends here for this host.
    execution.batch.endHosts([execution.where.host]);
    return { status: 'skipped', changes: [], register: skippedRegister() };
  }
  const startMs = execution.pass.deps.clock.now();
  let result: ExecutionResult;
  let on = execution.where.on;
  try {
    const target = targetOf(execution);
    if ('status' in target) result = target;
    else {
      on = target.on;
      const where = { ...execution.where, ...target };
      const delegate = delegateOf(execution.task, execution.names);
      const names =
        typeof delegate === 'string' ? withDelegatedVars(execution.names, where.host, delegate) : execution.names;
      const run = async (inside: Execution) => ({
        ...resultOf(execution.task, await runWithRetries(inside)),
        ...target,
      });
      result = isDetached(execution)
        ? { ...startDetached(execution, where, run), ...target }
        : await run({ ...execution, names, where });
    }
  } catch (error) {
    result = { ...failedResult(execution, error), on };
  }
  // A task that runs again has still made its change. A check that the user repeats reports what it finds now.
  const isNewCheck = recalled?.record.notMade && isNamedIn(execution.pass.deps.options.repeat, execution.where);
  if (recalled?.record.status === 'changed' && !isNewCheck && result.status === 'ok' && isMap(result.register)) {
    const { changes, notMade } = recalled.record;
    const register = { ...result.register, changed: true };
    result = { ...result, status: 'changed', changes, register, ...withoutUndefined({ notMade }) };
  }
  passOnResult(execution, result);
  reportEnd(execution, result, startMs);
  return result;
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
