// Builds the result of an execution that is skipped or fails, and reports the end of every execution.

import { isDeepStrictEqual } from 'node:util';
import { formOf } from '../../../core/ansible/forms.ts';
import { isShippedStep } from '../../../core/event.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import { declaresReadOnly, neverReportsChange } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { isMap, Unknown, type Value, type ValueMap } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { hasLongOutput } from '../../journal/long-output.ts';
import { callerOfRun } from '../../run-deps.ts';
import { faultOf, isCatchable, reportOf } from '../fault.ts';
import { type ExecutionResult, failedRegister, skippedRegister, statusOf, withReachability } from '../result.ts';
import { hiddenFault } from '../state/no-log.ts';
import { reportTaskEnd } from '../state/report.ts';
import { isSurelyTrue, jsonFields, jsonOf, throwIfLost } from '../variables/values.ts';
import { resultToKeep } from './as-written.ts';
import { describeResult } from './attempt-context.ts';
import { describeCondition } from './condition.ts';
import type { Execution } from './execution.ts';
import { assumeFacts } from './facts.ts';
import { countsAsChange, hasActed } from './failures/failed-attempt.ts';
import { forgetIncludedVars } from './included-vars.ts';
import { recordLeftFiles } from './left-files.ts';
import { handlerName, notifiedBy } from './notify.ts';
import { withoutOwnEnvironment } from './own-environment.ts';
import { outputDigest } from './resumed/hidden-result.ts';

/** Emits the `ended` event for an execution that began at `startMs`, and adds it to the host's totals. */
export function reportEnd(execution: Execution, result: ExecutionResult, startMs: number): void {
  const { task, pass, where } = execution;
  recordLeftFiles(execution, result);
  const { on = where.on, as, status, fault, changes, register, facts, answer, text, notMade, condition } = result;
  const isPartial = failedPartway(execution, result);
  const madeChange = result.madeChange || mayHaveChanged(execution, result);
  const isImplied = pass.kind.predicts || isShippedStep(where) || madeChange === (status === 'changed' && !notMade);
  // A change whose outcome is unknown remains in progress.
  if (fault?.kind !== 'interrupted' && fault?.failure.code !== 'answer-lost') pass.progress.endChange(where);
  if (!fault) pass.resume.settled(where);
  const mayNotify = text !== undefined && status === 'unknown';
  const place = { ...where, on, ...(as ? { as } : {}) };
  const whole = register instanceof Unknown ? {} : jsonOf(register);
  const kept = resultToKeep(execution, whole, fault !== undefined);
  const endedDetails = withoutUndefined({
    where: place,
    status,
    durationMs: pass.deps.clock.now() - startMs,
    changes,
    result: whole,
    resultForm: task.register === undefined ? undefined : (formOf(register) ?? undefined),
    kept,
    ...(facts === undefined ? {} : recordedFacts(withoutOwnEnvironment(facts, place, pass))),
    answer,
    text: mayNotify ? text + describeNotified(execution, result) : text,
    notMade,
    condition,
    command: fault?.kind === 'failed' ? result.command : undefined,
    digest: result.digest,
    environmentDigests: result.environmentDigests,
    lookupDigests: result.lookupDigests,
    outputDigest: digestIfHidden(execution, register),
    halfWay: isPartial ? true : undefined,
    madeChange: isImplied ? undefined : madeChange,
    error: fault && reportOf(fault.failure, callerOfRun(pass.deps), task.span),
    ...(status === 'changed' ? notifiedNames(execution, result) : {}),
  });
  const isCut = task.register === undefined && hasLongOutput(kept ?? whole);
  reportTaskEnd(isCut ? { ...endedDetails, cutInJournal: true } : endedDetails, pass, register);
}

function digestIfHidden(execution: Execution, register: Value): string | undefined {
  const { task, pass } = execution;
  if (task.register === undefined || !isMap(register) || pass.kind.predicts || pass.deps.resume === undefined)
    return undefined;
  const whole = jsonOf(register);
  const isHidden = task.noLog || !isDeepStrictEqual(whole, pass.deps.mask(whole));
  return isHidden ? outputDigest(register, execution) : undefined;
}

/** Unlike the status, this is false for a command that only reads, and for a loop, whose items make its changes. */
function mayHaveChanged({ task, pass, where }: Execution, { status, fault }: ExecutionResult): boolean {
  const isSentOnce = task.module.kind === 'act' && task.module.isOneJob && task.until.length === 0 && !task.retries;
  if (isSentOnce && fault?.failure.code === 'unreachable' && !pass.resume.interruptedChange(where)) return false;
  if (pass.progress.isChanging(where))
    return fault ? !declaresReadOnly(task) : status === 'changed' || neverReportsChange(task);
  const isChange = status === 'changed' || (status === 'ok' && neverReportsChange(task) && !declaresReadOnly(task));
  return isChange && (task.poll !== undefined || pass.resume.interruptedChange(where) !== undefined);
}

function recordedFacts(facts: ValueMap) {
  const form = formOf(facts);
  return { facts: jsonFields(facts), ...(form ? { factsForm: form } : {}) };
}

/**
 * True if the task failed after it had started to change something. A command reports in `changed` whether it may have.
 */
function failedPartway({ task, pass, where }: Execution, { fault, register }: ExecutionResult): boolean {
  if (fault?.kind !== 'failed' || fault.failure.code === 'answer-lost' || !pass.progress.isChanging(where))
    return false;
  if (task.module.kind !== 'act') return true;
  if (declaresReadOnly(task)) return false;
  // As in Ansible, a command that was ended at its timeout is not `changed`, whatever it has done.
  const wasCutShort = fault.failure.code === 'timed-out';
  return wasCutShort || neverReportsChange(task) || (isMap(register) && register.changed === true);
}

function notifiedNames(execution: Execution, result: ExecutionResult): { readonly notified?: readonly string[] } {
  const { task, names } = execution;
  // An error here fails the task later, when its handlers are notified.
  const notified = orUndefined(() => notifiedBy(task, result, execution, names).map(one => handlerName(one, names)));
  return notified?.length ? { notified } : {};
}

/** Lists the handlers that a task with an unknown outcome may notify. */
function describeNotified(execution: Execution, result: ExecutionResult): string {
  const { notified = [] } = notifiedNames(execution, result);
  return notified.length === 0 ? '' : `; it may notify ${notified.join(', ')}`;
}

/** The result of a task that this condition skips. */
export function skippedResult({ task, names }: Execution, condition: Template): ExecutionResult {
  const register = withReachability(task, skippedRegister(), false);
  return { status: 'skipped', changes: [], register, condition: describeCondition(condition, names) };
}

/** Check mode: the result if the condition, the list or the host is unknown. */
export function unknownResult(execution: Execution, unknown: Unknown): ExecutionResult {
  const { task, names, where, pass } = execution;
  throwIfLost(unknown);
  pass.resume.lookAhead([task], names.withoutMachine());
  if (task.module.kind === 'control' && task.module.namesFacts) {
    assumeFacts(execution, task.args.render(names), unknown);
  }
  forgetIncludedVars(task, where.host, unknown, pass);
  return { status: 'unknown', changes: [], register: unknown, text: `depends on ${unknown.dependsOn}` };
}

/**
 * Builds the result of a failed task. `ignore_errors` and `rescue` apply only if the fault is one that playbooks may
 * handle.
 */
export function failedResult(execution: Execution, error: unknown): ExecutionResult {
  const { task, names, where, rescued, pass } = execution;
  const thrown = faultOf(error);
  // The search for lost values runs no task, so an expression may fail merely because a result is missing.
  if (pass.kind.name === 'lost-values' && isCatchable(thrown))
    return { status: 'unknown', changes: [], register: new Unknown(describeResult(where)) };
  const fault = {
    ...(task.noLog ? hiddenFault(thrown) : thrown),
    task: where.name,
    module: where.module,
    where,
  };
  pass.halt(fault);
  const ignoresError = isCatchable(fault) ? task.ignoreErrors : undefined;
  const ignoring = fault.kind === 'unreachable' ? task.ignoreUnreachable : ignoresError;
  const ignored = isSurelyTrue(ignoring, names);
  const status = statusOf(fault, { ignored, rescued });
  const { changed = hasActed(execution, thrown) && countsAsChange(execution, thrown) } = thrown.failure.result;
  const result = { ...failedRegister(thrown), changed: changed === true };
  return { status, fault, changes: [], register: withReachability(task, result, fault.kind === 'unreachable') };
}
