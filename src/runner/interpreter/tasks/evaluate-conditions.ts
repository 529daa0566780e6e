import { Failure } from '../../../core/failure.ts';
import type { Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { Unknown } from '../../../core/value.ts';
import { type CompletedOutcome, commonFields, type UnevaluatedConditions } from '../result.ts';
import { allHold, jsonFields, valueIfKnown, withRegister } from '../variables/values.ts';
import type { OnceOnly } from './attempt-context.ts';
import type { Execution } from './execution.ts';

/** Evaluates `changed_when`, `failed_when` and `until` on the result. Throws Failure `condition-not-met`. */
export function evaluateConditions(execution: Execution, outcome: CompletedOutcome, once: OnceOnly): CompletedOutcome {
  const { task } = execution;
  // As in Ansible, only `until` applies to a skipped action.
  const { changedWhen, failedWhen }: Partial<Task> = outcome.isSkipped ? {} : task;
  const changes = changedWhen && evaluateFor('changed_when_result', changedWhen, execution, outcome);
  const done = { ...outcome, changed: valueIfKnown(changes ?? outcome.changed) ?? outcome.changed };
  const hasFailed = failedWhen && !outcome.isAccepted && evaluateFor('failed_when_result', failedWhen, execution, done);
  const judged = typeof hasFailed === 'boolean' ? withVerdict(done, hasFailed) : done;
  if (failedWhen && hasFailed === true) throw conditionFailure('its failed_when is true', failedWhen, judged);
  const stops = evaluate(task.until, execution, judged);
  // As in Ansible, `failed_when` alone decides after the last attempt.
  if (stops === false && failedWhen && once.isLast()) return { ...judged, isExhausted: true };
  if (stops === false) {
    const why = once.isFinal() ? ', and the task is not repeated, because it must run only once' : '';
    throw conditionFailure(`its \`until\` is false${why}`, task.until, judged);
  }
  const open = unevaluatedConditions({ changes, hasFailed, stops });
  return open ? { ...judged, open } : judged;
}

/** Adds `failed_when_result` to the result, as Ansible does. */
const withVerdict = (done: CompletedOutcome, hasFailed: boolean): CompletedOutcome => ({
  ...done,
  result: { ...done.result, failed_when_result: hasFailed },
});

type ConditionResults = Readonly<Record<'changes' | 'hasFailed' | 'stops', boolean | Unknown | undefined>>;

/** Check mode: lists the conditions on the result that depend on tasks that were not run. */
function unevaluatedConditions(results: ConditionResults): UnevaluatedConditions | undefined {
  const { changes, hasFailed, stops } = results;
  const conditions = [
    ['it changes something', changes],
    ['it fails', hasFailed],
    ['it is repeated', stops],
  ] as const;
  const texts = conditions.flatMap(([text, value]) =>
    value instanceof Unknown ? [`whether ${text} depends on ${value.dependsOn}`] : [],
  );
  if (texts.length === 0) return undefined;
  const fields = {
    ...(changes instanceof Unknown ? { changed: changes } : {}),
    ...(hasFailed instanceof Unknown ? { failed: hasFailed } : {}),
  };
  return { fields, text: texts.join(', ') };
}

/** Evaluates conditions on the result, which they access through the task's register. */
function evaluate(
  conditions: readonly Template[],
  { task, names }: Execution,
  done: CompletedOutcome,
): boolean | Unknown {
  const register = commonFields({ changed: done.changed, skipped: done.isSkipped === true }, done.result);
  return allHold(conditions, withRegister(task, names, register));
}

/** Like `evaluate`, but stores an evaluation error in the result under `name`. */
function evaluateFor(
  name: 'changed_when_result' | 'failed_when_result',
  conditions: readonly Template[],
  execution: Execution,
  done: CompletedOutcome,
): boolean | Unknown {
  try {
    return evaluate(conditions, execution, done);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    throw error.withResult({ ...fieldsOf(done), [name]: error.message });
  }
}

const fieldsOf = ({ result, changed }: CompletedOutcome) => jsonFields({ ...result, changed });

function conditionFailure(message: string, [first]: readonly Template[], done: CompletedOutcome): Failure {
  return new Failure('condition-not-met', message, { result: fieldsOf(done), span: first?.span });
}
