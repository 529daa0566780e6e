import { isDeepStrictEqual } from 'node:util';
import { formOf } from '../../../core/ansible/forms.ts';
import { faultOf, isCatchable } from '../fault.ts';
import type { ValidTask } from '../parts.ts';
import { type CompletedOutcome, type ModuleOutcome, secretsOf } from '../result.ts';
import { jsonOf } from '../variables/values.ts';
import { commandAsWritten, commandIn } from './as-written.ts';
import {
  type AttemptContext,
  type AttemptInputs,
  attemptContext,
  type OnceOnly,
  renderTask,
  validParams,
} from './attempt-context.ts';
import { evaluateConditions } from './evaluate-conditions.ts';
import type { Execution } from './execution.ts';
import { factsHost } from './facts.ts';
import { acceptedFailure } from './failures/failed-attempt.ts';
import { startTaskTimeout } from './failures/time-limit.ts';
import { applyModule } from './kinds/apply-module.ts';
import { outcomeBeforeInstallation } from './kinds/dry-failure.ts';
import { outcomeOfUnknown } from './known-parameters.ts';
import { modeOf, onlyReads } from './mode.ts';
import { parameterDigest } from './resumed/edited-task.ts';

interface AttemptCount {
  readonly attempts?: number;
}

/** Runs a task once: renders its parameters, validates them, applies the module, and evaluates the conditions. */
export async function runAttempt(execution: Execution, once: OnceOnly, count: AttemptCount): Promise<ModuleOutcome> {
  const rendered = renderTask(execution);
  if (rendered.unknown) return await outcomeOfUnknown(execution, rendered.args, rendered.unknown);

  const params = validParams(execution, rendered.args);
  const command = commandAsWritten(execution) && commandIn(params, execution.task.module);
  execution.noteParameters?.({ digest: parameterDigest(execution), command });
  const inputs = { params, form: formOf(rendered.args), variables: rendered.variables };
  const apply = (): Promise<ModuleOutcome> => applyInTime(execution, inputs, once, count);
  const outcome = await execution.pass.prediction.outcomeOf(validTask(execution, params), apply);
  if (outcome.kind === 'unknown' || outcome.assumed) return outcome;

  return evaluateConditions(execution, outcome, once);
}

function validTask({ task, where, pass }: Execution, params: ValidTask['params']): ValidTask {
  const forgetFacts = (): void => pass.variables.clearFacts(factsHost(task, where));
  return { task, where, params, evidence: pass.evidence, forgetFacts };
}

/** Runs the module within the task's `timeout`, and masks the secrets in its result. */
async function applyInTime(
  execution: Execution,
  inputs: AttemptInputs,
  once: OnceOnly,
  count: AttemptCount,
): Promise<ModuleOutcome> {
  const { task, pass } = execution;
  const mode = modeOf(execution, inputs.params);
  const timeout = startTaskTimeout(execution);
  let outcome: ModuleOutcome;
  let read: AttemptContext | undefined;
  let sendsSecret = false;
  try {
    const attempt = { ...(await attemptContext(execution, { ...inputs, mode }, timeout.signal, once.begin)), timeout };
    sendsSecret = hasSecretInput(attempt);
    read = onlyReads(attempt) ? attempt : undefined;
    if (read && task.noLog) pass.hiddenTasks.noteRead(read);
    outcome = await applyModule(attempt).catch(
      error => outcomeBeforeInstallation(error, attempt) ?? repeatIfDisturbed(error, attempt, once),
    );
  } catch (error) {
    outcome = acceptedFailure(execution, timeout.explain(error), count);
  } finally {
    await timeout.end();
  }
  if (outcome.kind === 'unknown' || outcome.assumed) return outcome;
  const done = { ...outcome, result: { ...outcome.result, ...count } };
  for (const secret of secretsOf(task.module, done.result)) pass.deps.hide(jsonOf(secret));
  if (sendsSecret) for (const name of CHECKSUMS) pass.deps.hide(jsonOf(outcome.result[name] ?? null));
  if (read) endRead(read, done);
  return done;
}

/** The fields in which `copy`, `template` and Ansible's modules return a hash of a file. */
const CHECKSUMS = ['checksum', 'checksum_src', 'checksum_dest', 'md5sum'];

/** Whoever has the checksum of a file with a secret can try passwords against it, so that is a secret too. */
function hasSecretInput({ task, params, probe, pass: { deps } }: AttemptContext): boolean {
  const files = [...probe.files.values()];
  return task.noLog === true || files.some(file => file.private) || !isDeepStrictEqual(params, deps.mask(params));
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
