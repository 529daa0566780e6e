import type { Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { Task } from '../../../core/plan.ts';
import { isCompleted, type RecordedResult } from '../../../core/recorded-run.ts';
import { isMap, type Value } from '../../../core/value.ts';
import type { Fault } from '../fault.ts';
import type { RunState } from '../state/pass.ts';
import { jsonOf } from '../variables/values.ts';
import type { Execution } from './execution.ts';
import { factsHost } from './facts.ts';
import { restoreGrowth } from './grow-inventory.ts';
import { restoreIncludedVars } from './included-vars.ts';
import { type ExecutionResult, skippedRegister } from './result.ts';
import { jobAt } from './run-detached.ts';

/**
 * The age at which a resume renews evidence such as a snapshot. Guards accept it for ten minutes, and it must not
 * expire before the next change.
 */
export const EVIDENCE_MAX_AGE_MS = 5 * 60_000;

/**
 * Restores the recorded result of this execution, with its facts and evidence. Returns undefined if the task must run.
 * `live` has the same meaning as in `ResumeState.takeResult`.
 */
export function restoreResult(execution: Execution, live: boolean): ExecutionResult | undefined {
  const { runState, task, where } = execution;
  const { resumeState } = runState;
  const record = resumeState.takeResult(where, live);
  if (!record) return undefined;
  // An undo needs the values of that time, so a result that lacks some cannot be read again.
  if (runState.undo.isReplaying && record.withheld && task.register !== undefined) return undefined;
  if (!runState.undo.isReplaying && isInsufficient(record, task, runState)) {
    if (!record.notMade) resumeState.reopen(where, record);
    runState.taskRecalled(record, where, true);
    return undefined;
  }
  for (const [name, value] of Object.entries(record.facts))
    runState.setFact(factsHost(task, record.where), name, value);
  if (isCompleted(record)) restoreIncludedVars(execution, factsHost(task, record.where), record.result);
  if (task.poll) restoreJob(where, record.result, runState);
  if (task.module.kind === 'control' && task.module.addsHosts) restoreGrowth(where.host, record.result, runState);
  if (task.module.kind === 'act' && task.module.proves && isCompleted(record)) {
    runState.evidence.push(...(record.proved ?? task.module.proves(record.result, record.endedAtMs)));
  }
  runState.taskRecalled(record, where, false);
  const fault = recordedFault(record);
  return {
    status: record.status,
    on: record.where.on,
    changes: record.changes,
    register: record.status === 'skipped' ? skippedRegister() : record.result,
    ...(fault === undefined ? {} : { fault }),
  };
}

/** Restores the result of a `poll: 0` task that had finished. */
function restoreJob(where: Where, started: Value, { jobs, resumeState }: RunState): void {
  const id = isMap(started) ? started.ansible_job_id : undefined;
  const record = typeof id === 'string' ? resumeState.takeResult(jobAt(where, id), false) : undefined;
  if (typeof id === 'string' && record && isMap(record.result)) jobs.restore(id, record.result);
}

/**
 * True if the record is not sufficient, so that the task must run again: its secret values are missing, its evidence is
 * too old, or it was done on a head node that is no longer the active one.
 */
function isInsufficient(record: RecordedResult, task: Task, runState: RunState): boolean {
  if (!isCompleted(record)) return false;
  const { module } = task;
  const proves = module.kind === 'act' && module.proves !== undefined;
  if (record.notMade) return true;
  const { otherHeads = [] } = runState.deps.recordedRun ?? {};
  if (module.kind === 'converge' && module.ofHost && otherHeads.includes(record.where.on)) return true;
  const setsFacts = module.kind === 'control' && (module.namesFacts === true || module.readsVars !== undefined);
  if (record.withheld && (task.register !== undefined || proves || setsFacts)) return true;
  return (
    proves &&
    runState.resumeState.isLatest(record) &&
    runState.deps.clock.now() - record.endedAtMs > EVIDENCE_MAX_AGE_MS
  );
}

/** The recorded failure, if it was ignored or rescued. */
function recordedFault({ error, result, where }: RecordedResult): Fault | undefined {
  if (!error) return undefined;
  const { code, message, hint } = error;
  const knownResult = isMap(result) ? Object.fromEntries(Object.entries(result).map(([k, v]) => [k, jsonOf(v)])) : {};
  const failure = new Failure(code, message, { result: knownResult, hint });
  return { kind: 'failed', failure, task: where.name };
}
