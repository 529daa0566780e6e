import type { Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { isCompleted, type RecordedResult } from '../../../core/recorded-run.ts';
import { isMap, type Value } from '../../../core/value.ts';
import type { TaskFault } from '../fault.ts';
import { type ExecutionResult, skippedRegister } from '../result.ts';
import type { Pass } from '../state/pass.ts';
import { reportRecollection } from '../state/report.ts';
import { jsonOf } from '../variables/values.ts';
import type { Execution } from './execution.ts';
import { factsHost } from './facts.ts';
import { restoreGrowth } from './grow-inventory.ts';
import { restoreIncludedVars } from './included-vars.ts';
import { jobAt } from './run-detached.ts';

/**
 * Restores the recorded result of this execution, with its facts and evidence. Returns undefined if the task must run.
 * `live` has the same meaning as in `Resume.recall`.
 */
export function restoreResult(execution: Execution, live: boolean): ExecutionResult | undefined {
  const { pass, task, where } = execution;
  const recollection = pass.resume.recall(where, task, live);
  if (!recollection) return undefined;
  if (recollection.runsAgain) {
    reportRecollection(recollection, where, pass);
    return undefined;
  }
  const { record } = recollection;
  for (const [name, value] of Object.entries(record.facts))
    pass.variables.setFact(factsHost(task, record.where), name, value);
  if (isCompleted(record)) restoreIncludedVars(execution, factsHost(task, record.where), record.result);
  if (task.poll) restoreJob(where, record.result, pass);
  if (task.module.kind === 'control' && task.module.addsHosts) restoreGrowth(where.host, record.result, pass);
  if (task.module.kind === 'act' && task.module.proves && isCompleted(record)) {
    pass.evidence.push(...(record.proved ?? task.module.proves(record.result, record.endedAtMs)));
  }
  reportRecollection(recollection, where, pass);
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
function restoreJob(where: Where, started: Value, { jobs, resume }: Pass): void {
  const id = isMap(started) ? started.ansible_job_id : undefined;
  const record = typeof id === 'string' ? resume.recall(jobAt(where, id), undefined, false)?.record : undefined;
  if (typeof id === 'string' && record && isMap(record.result)) jobs.restore(id, record.result);
}

/** The recorded failure, if it was ignored or rescued. */
function recordedFault({ error, result, where }: RecordedResult): TaskFault | undefined {
  if (!error) return undefined;
  const { code, message, hint } = error;
  const knownResult = isMap(result) ? Object.fromEntries(Object.entries(result).map(([k, v]) => [k, jsonOf(v)])) : {};
  const failure = new Failure(code, message, { result: knownResult, hint });
  return { kind: 'failed', failure, task: where.name };
}
