import { adviceIn } from '../../../../core/commands/advice.ts';
import type { Where } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import { isCompleted, type RecordedResult } from '../../../../core/recorded-run.ts';
import { isMap, OTHER_FIELDS, type Value } from '../../../../core/value.ts';
import type { TaskFault } from '../../fault.ts';
import type { RecalledResult } from '../../parts.ts';
import { type ExecutionResult, skippedRegister, withReachability } from '../../result.ts';
import type { Pass } from '../../state/pass.ts';
import { reportRecalledResult } from '../../state/report.ts';
import { jsonFields } from '../../variables/values.ts';
import { commandAsWritten } from '../as-written.ts';
import type { Execution } from '../execution.ts';
import { factsHost } from '../facts.ts';
import { restoreInventoryAddition } from '../grow-inventory.ts';
import { restoreIncludedVars } from '../included-vars.ts';
import { restoreAnswer } from '../kinds/control.ts';
import { withOwnEnvironment } from '../own-environment.ts';
import { jobAt } from '../run-detached.ts';
import { presentParams } from './edited-task.ts';
import { withHiddenValues } from './hidden-result.ts';

/** Restores a recorded result, with its facts and evidence. Returns undefined if the task must run again. */
export async function restoreResult(
  execution: Execution,
  recalled: RecalledResult,
): Promise<ExecutionResult | undefined> {
  const { pass, task, where } = execution;
  const { record, runsAgain } = await fillInHiddenValues(recalled, execution);
  reportRecalledResult({ ...recalled, record, runsAgain }, where, pass);
  if (runsAgain) return undefined;
  const facts = withOwnEnvironment(record.facts, pass);
  for (const [name, value] of Object.entries(facts)) pass.variables.setFact(factsHost(task, record.where), name, value);
  if (isCompleted(record)) restoreIncludedVars(execution, factsHost(task, record.where), record.result);
  if (task.poll) restoreJob(where, record.result, pass);
  if (task.module.kind === 'control' && task.module.addsHosts)
    restoreInventoryAddition(where.host, record.result, pass);
  if (task.module.kind === 'act' && task.module.proves && isCompleted(record)) {
    pass.evidence.push(...(record.proved ?? task.module.proves(record.result, record.endedAtMs)));
  }
  if (record.status !== 'skipped') restoreAnswer(execution, record.result);
  const result = withCommandValues(record.result, execution);
  const fault = recordedFault({ ...record, result });
  const isSkippedByCondition = record.status === 'skipped' && !record.notMade;
  return {
    status: record.status,
    on: record.where.on,
    changes: record.changes,
    ...(record.error ? {} : { facts }),
    register: isSkippedByCondition ? withReachability(task, skippedRegister(), false) : result,
    ...(fault === undefined ? {} : { fault }),
  };
}

/** The journal has the field `cmd` of a result as written, so its values are computed again. */
function withCommandValues(result: Value, execution: Execution): Value {
  const { module } = execution.task;
  const isAsWritten = isMap(result) && result.cmd !== undefined && result.cmd === commandAsWritten(execution);
  if (!isAsWritten || module.kind !== 'act') return result;
  const params = presentParams(execution);
  return params ? { ...result, cmd: module.heldBack?.(params).cmd ?? params.cmd ?? null } : result;
}

async function fillInHiddenValues(recalled: RecalledResult, execution: Execution): Promise<RecalledResult> {
  const { resume, connections } = execution.pass;
  const { withheld, status, where } = recalled.record;
  if (recalled.runsAgain || !withheld || status === 'skipped' || connections.frozen) return recalled;
  if (resume.repeatedTasks.has(where.task) && execution.pass.kind.name !== 'lost-values')
    return { ...recalled, runsAgain: true };
  return { record: await withHiddenValues(recalled.record, execution), runsAgain: false };
}

/** Restores the result of a `poll: 0` task that had finished. */
function restoreJob(where: Where, started: Value, pass: Pass): void {
  const id = isMap(started) ? started.ansible_job_id : undefined;
  if (typeof id !== 'string') return;
  const record = pass.resume.recallJob(jobAt(where, id));
  if (!record) return;
  reportRecalledResult({ record, runsAgain: false }, jobAt(where, id), pass);
  if (isMap(record.result)) pass.jobs.restore(id, record.result);
}

/** The recorded failure, if it was ignored or rescued. */
function recordedFault({ error, result, where, withheld }: RecordedResult): TaskFault | undefined {
  if (!error) return undefined;
  const { code, message } = error;
  const failure = new Failure(code, message, { result: isMap(result) ? jsonFields(result) : {}, ...adviceIn(error) });
  const fault = { kind: 'failed', failure, task: where.name, module: where.module } as const;
  if (!withheld || !isMap(result)) return fault;
  return { ...fault, hidden: { message: result[OTHER_FIELDS] ?? result.message ?? message, result } };
}
