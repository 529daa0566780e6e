// Applies `changed_when` and `failed_when` to the failure of a module.
import { faultOf, isCatchable, type TaskFault } from '../../fault.ts';
import { type CompletedOutcome, failedRegister, secretsOf } from '../../result.ts';
import { TimedOut } from '../../timeout.ts';
import { allHold, allHoldIfKnown, jsonOf, withRegister } from '../../variables/values.ts';
import type { Execution } from '../execution.ts';
import { isFinalTimeout } from './time-limit.ts';

/** Converts a failure to a result if `failed_when` is false. Otherwise throws it, with the fields that `until` can test. */
export function acceptedFailure(
  execution: Execution,
  error: unknown,
  count: { readonly attempts?: number },
): CompletedOutcome {
  const { task, names, where, pass } = execution;
  const fault = faultOf(error);
  const { result } = fault.failure;
  for (const secret of secretsOf(task.module, result)) pass.deps.hide(jsonOf(secret));
  if (!isCatchable(fault)) throw error;
  if (isFinalTimeout(execution, error)) throw fault.failure.withResult({ changed: false });

  const counted = fault.failure.withResult(count);
  const failure = counted.withResult({ changed: countsAsChange(execution, { ...fault, failure: counted }) });
  if (!task.failedWhen) throw failure;
  const fails = allHold(task.failedWhen, withRegister(task, names, failedRegister({ ...fault, failure })));
  if (fails !== false) throw failure.withResult({ failed_when_result: true });

  if (error instanceof TimedOut) {
    const message = `${where.name} on ${where.on} was ended at its time limit, and \`failed_when\` counts that as a success`;
    pass.emit({ type: 'warning', message });
  }
  const changed = result.changed !== false && task.module.kind === 'act';
  const accepted = { ...result, failed_when_result: false, failed_when_suppressed_exception: NO_TRACEBACK };
  return { kind: 'done', changed, changes: [], result: accepted, answer: 'no', isAccepted: true };
}

/** Ansible's text for an exception. Playbooks test only whether there is one. */
const NO_TRACEBACK = '(traceback unavailable)';

/** True if the task is an action, such as a command, that had started when it failed. */
export function hasActed({ task, where, pass }: Execution, { failure }: TaskFault): boolean {
  return task.module.kind === 'act' && (pass.progress.isChanging(where) || 'rc' in failure.result);
}

/** As in Ansible, a command that has run counts as a change although it failed, and `changed_when` overrides that. */
export function countsAsChange(execution: Execution, fault: TaskFault): boolean {
  const { task, names } = execution;
  const changed = (fault.failure.result.changed ?? hasActed(execution, fault)) === true;
  if (!task.changedWhen) return changed;
  const withResult = withRegister(task, names, { ...failedRegister(fault), changed });
  // The condition may use fields that only a successful result has. The task's own failure matters more.
  return allHoldIfKnown(task.changedWhen, withResult) ?? changed;
}
