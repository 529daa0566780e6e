import type { Where } from '../../../core/event.ts';
import { isMap, type ValueMap } from '../../../core/value.ts';
import { faultOf } from '../fault.ts';
import { commonFields, type ExecutionResult, failedRegister } from '../result.ts';
import { numberIfKnown } from '../variables/values.ts';
import { failedResult, reportEnd } from './end-execution.ts';
import type { Execution } from './execution.ts';
import { asyncLimitS } from './failures/time-limit.ts';

/** True for a task that runs in the background (`poll: 0`). That never happens in check mode. */
export function isDetached(execution: Execution): boolean {
  const { task, names, pass } = execution;
  return !pass.kind.predicts && numberIfKnown(task.poll, names, 'poll') === 0 && asyncLimitS(execution) !== undefined;
}

/**
 * Starts a task in the background and returns its job ID once its command has been sent. Its end is reported like that
 * of a loop item, and `async_status` returns its result. The run waits for all jobs before it ends.
 */
export async function startDetached(
  execution: Execution,
  where: Where,
  run: (execution: Execution) => Promise<ExecutionResult>,
): Promise<ExecutionResult> {
  const { pass, task } = execution;
  const id = pass.jobs.newId(task.id, where.host);
  const sent = Promise.withResolvers<void>();
  const job = { ...execution, where: jobAt(where, id), noteSent: sent.resolve };
  const startMs = pass.deps.clock.now();
  pass.jobs.start(id, async () => {
    try {
      const result = await run(job);
      reportEnd(job, result, startMs);
      return isMap(result.register) ? result.register : {};
    } catch (error) {
      return recordJobFailure(job, error, startMs);
    } finally {
      sent.resolve();
    }
  });
  // On a member's host, a change waits for its turn. Only a module that changes something has to.
  if (task.module.kind === 'act' || task.module.kind === 'converge') await sent.promise;
  return {
    status: 'changed',
    changes: [],
    register: commonFields({ changed: true }, { ansible_job_id: id, started: true, finished: false, results_file: '' }),
  };
}

/** Returns the `Where` under which a background job's end is recorded, with the job ID as a loop item. */
export function jobAt(where: Where, id: string): Where {
  return { ...where, item: where.item === undefined ? id : `${where.item}, ${id}` };
}

/**
 * Records a background job's failure, which counts only if `async_status` queries it. Losing the host, often to an
 * intended reboot, does not stop the run.
 */
function recordJobFailure(job: Execution, error: unknown, startMs: number): ValueMap {
  const fault = faultOf(error);
  const isGone = fault.kind === 'unreachable' || fault.failure.code === 'answer-lost';
  const result = isGone ? { changes: [], register: failedRegister(fault) } : failedResult(job, error);
  reportEnd(job, { ...result, status: 'ignored', fault }, startMs);
  return failedRegister(fault);
}
