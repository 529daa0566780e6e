import { isDeepStrictEqual } from 'node:util';
import { formOf } from '../../../core/ansible/forms.ts';
import { Failure } from '../../../core/failure.ts';
import type { Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { Unknown, unknownIn, type Value } from '../../../core/value.ts';
import { faultOf, isCatchable } from '../fault.ts';
import {
  type CompletedOutcome,
  commonFields,
  type ModuleOutcome,
  secretsOf,
  type UnevaluatedConditions,
} from '../result.ts';
import { isBlind } from '../run-context.ts';
import {
  allHold,
  jsonFields,
  jsonOf,
  numberIfKnown,
  throwIfLost,
  valueIfKnown,
  withoutOmitted,
  withRegister,
} from '../variables/values.ts';
import { type AttemptContext, attemptContext, describeResult, type Retry, validParams } from './attempt-context.ts';
import { environmentOf } from './environment.ts';
import type { Execution } from './execution.ts';
import { assumeFacts, factsHost } from './facts.ts';
import { acceptedFailure } from './failures/failed-attempt.ts';
import { startTaskTimeout } from './failures/time-limit.ts';
import { applyModule } from './kinds/apply-module.ts';
import { outcomeBeforeInstallation } from './kinds/dry-failure.ts';
import { checkKnownParameters } from './known-parameters.ts';
import { isSameInCheckMode, isUnknownInBlindPass, modeOf, onlyReads } from './mode.ts';

/** Records whether an action that must run only once has started. */
export interface OnceOnly {
  begin(retry: Retry): void;
  hasBegun(): boolean;
  /** True if the action has started and must not be repeated. */
  isFinal(): boolean;
  /** True if this attempt is the last one. */
  isLast(): boolean;
}

/**
 * Runs a task once: renders its parameters, runs the module within the task's `timeout`, and evaluates `changed_when`,
 * `failed_when` and `until`.
 */
export async function runAttempt(
  execution: Execution,
  once: OnceOnly,
  attemptCount: { readonly attempts?: number },
): Promise<ModuleOutcome> {
  const { task, names, pass } = execution;
  const args = withoutOmitted(task.args.render(names));
  const unknown = unknownIn(args);
  if (unknown) return await unknownOutcome(execution, args, unknown);
  const variables = environmentOf(task, names);
  if (variables instanceof Unknown) return await unknownOutcome(execution, args, variables);

  const params = validParams(execution, args);
  // This throws for a mistyped `delegate_to`, which a blind pass must find too.
  if (isBlind(pass) && task.module.kind !== 'control') pass.connections.inventoryHost(execution.where.on);
  // The run will gather these facts anew, so it does not matter if they are lost.
  if (pass.kind.name === 'lost-values' && task.module.kind === 'observe' && task.module.setsFacts)
    pass.variables.clearFacts(factsHost(task, execution.where));
  if (isUnknownInBlindPass(execution, params)) return blindOutcome(execution);
  const mode = modeOf(execution, params);
  if (pass.kind.predicts && !isSameInCheckMode(execution, params)) pass.dryRun.noteDifference();
  const timeout = startTaskTimeout(execution);
  let outcome: ModuleOutcome;
  let isAccepted = false;
  let read: AttemptContext | undefined;
  try {
    const context = await attemptContext(
      execution,
      { params, form: formOf(args), variables, mode },
      timeout.signal,
      once.begin,
    );
    const attempt = { ...context, timeout };
    read = onlyReads(attempt) ? attempt : undefined;
    if (read && task.noLog) pass.hiddenTasks.noteRead(read);
    outcome = await applyModule(attempt).catch(
      error => outcomeBeforeInstallation(error, attempt) ?? repeatIfDisturbed(error, attempt, once),
    );
  } catch (error) {
    outcome = acceptedFailure(execution, timeout.explain(error), attemptCount);
    isAccepted = true;
  } finally {
    await timeout.end();
  }
  if (outcome.kind === 'unknown' || outcome.assumed) return outcome;
  // A module that can make changes may return other fields in check mode.
  if (isBlind(pass) && ['act', 'converge'].includes(task.module.kind)) return blindOutcome(execution);
  const done = { ...outcome, result: { ...outcome.result, ...attemptCount } };
  for (const secret of secretsOf(task.module, done.result)) pass.deps.hide(jsonOf(secret));
  if (read) endRead(read, done);
  return evaluateConditions(execution, done, once, isAccepted);
}

function endRead(attempt: AttemptContext, { result }: CompletedOutcome): void {
  const { task, where, pass } = attempt;
  pass.progress.endChange(where);
  if (pass.kind.predicts || task.noLog || task.register === undefined) return;
  // The journal also lacks a result that contains a secret.
  if (!isDeepStrictEqual(result, pass.deps.mask(result))) pass.hiddenTasks.noteRead(attempt);
}

/** Runs the module once more if that is safe, and if its failure had a cause that has passed. Rethrows otherwise. */
async function repeatIfDisturbed(error: unknown, attempt: AttemptContext, once: OnceOnly): Promise<ModuleOutcome> {
  const fault = faultOf(error);
  const isRepeatable = isCatchable(fault) && !once.hasBegun() && attempt.task.module.kind !== 'control';
  if (!isRepeatable || !(await attempt.pass.safety.afterFailure(fault.failure, attempt))) throw error;
  return await applyModule(attempt);
}

/**
 * Evaluates the task's conditions on its result. `isAccepted` means that `failed_when` has already accepted the
 * module's failure. Throws Failure `condition-not-met`.
 */
function evaluateConditions(
  execution: Execution,
  outcome: CompletedOutcome,
  once: OnceOnly,
  isAccepted: boolean,
): CompletedOutcome {
  const { task } = execution;
  // As in Ansible, only `until` applies to a skipped action.
  const { changedWhen, failedWhen }: Partial<Task> = outcome.isSkipped ? {} : task;
  const changes = changedWhen && evaluateFor('changed_when_result', changedWhen, execution, outcome);
  const done = { ...outcome, changed: valueIfKnown(changes ?? outcome.changed) ?? outcome.changed };
  const hasFailed = failedWhen && !isAccepted && evaluateFor('failed_when_result', failedWhen, execution, done);
  const judged = typeof hasFailed === 'boolean' ? withVerdict(done, hasFailed) : done;
  if (failedWhen && hasFailed === true) throw conditionFailure('its failed_when is true', failedWhen, judged);
  const stops = ignoresUntil(execution) || evaluate(task.until, execution, judged);
  // As in Ansible, `failed_when` alone decides after the last attempt.
  if (stops === false && failedWhen && once.isLast()) return { ...judged, isExhausted: true };
  if (stops === false) {
    const why = once.isFinal() ? ', and the task is not repeated, because it must run only once' : '';
    throw conditionFailure(`its \`until\` is false${why}`, task.until, judged);
  }
  const open = unevaluatedConditions({ changes, hasFailed, stops });
  return open ? { ...judged, open } : judged;
}

/** Ansible evaluates `until` only for a task that it may retry. */
function ignoresUntil({ task, names, play }: Execution): boolean {
  return play.semantics === 'ansible' && numberIfKnown(task.retries, names, 'retries') === 0;
}

/** Adds `failed_when_result` to the result, as Ansible does. */
const withVerdict = (done: CompletedOutcome, hasFailed: boolean): CompletedOutcome => ({
  ...done,
  result: { ...done.result, failed_when_result: hasFailed },
});

type ConditionResult = boolean | Unknown | undefined;

/** Check mode: lists the conditions on the result that depend on tasks that were not run. */
function unevaluatedConditions({
  changes,
  hasFailed,
  stops,
}: {
  changes: ConditionResult;
  hasFailed: ConditionResult;
  stops: ConditionResult;
}): UnevaluatedConditions | undefined {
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

const blindOutcome = ({ where }: Execution): ModuleOutcome => ({
  kind: 'unknown',
  because: new Unknown(describeResult(where)),
  changes: [],
});

/** Check mode: the outcome if parameters are unknown. */
async function unknownOutcome(execution: Execution, args: Value, because: Unknown): Promise<ModuleOutcome> {
  throwIfLost(because);
  assumeFacts(execution, args);
  await checkKnownParameters(execution, args);
  return { kind: 'unknown', because, changes: [], text: `depends on ${because.dependsOn}` };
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
