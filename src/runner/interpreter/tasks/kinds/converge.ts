import { isShippedStep } from '../../../../core/event.ts';
import { AnswerLost, EffectFailed, Failure } from '../../../../core/failure.ts';
import type { Risk } from '../../../../core/guard.ts';
import { orNothing, rethrowUnlessFailure } from '../../../../core/limits/or-nothing.ts';
import type { ConvergeModule, Differs, Same } from '../../../../core/module.ts';
import type { AssumedDifference } from '../../../../core/modules/abilities.ts';
import { Mismatch } from '../../../../core/modules/mismatch.ts';
import { Unknown } from '../../../../core/value.ts';
import { wait } from '../../../../host/wait.ts';
import { type CompletedOutcome, type ModuleOutcome, unknownRegister } from '../../result.ts';
import { recordChange } from '../../state/report.ts';
import { jsonOf, resultMap } from '../../variables/values.ts';
import { type AttemptContext, describeResult, probeForObservation } from '../attempt-context.ts';
import { noteManualSteps } from '../manual-steps.ts';
import { guardChange, showAsStep } from './change.ts';
import { followsSkippedChange, isSureFailure, pathsIn } from './dry-failure.ts';
import { makeChange, type NeededChange } from './make-change.ts';
import { warnOfResult } from './result-warning.ts';

const SETTLE_POLL_MS = 1000;

/**
 * Establishes a state: observe, check the guards, apply, and observe until the state is reached. A retry observes again
 * first.
 */
export async function applyConverge(module: ConvergeModule, attempt: AttemptContext): Promise<ModuleOutcome> {
  if (attempt.mode !== 'real') return await predictConverge(module, attempt);

  const first = await observeState(module, attempt);
  if (first.kind === 'same') {
    warnOfResult(module, resultMap(first.result), attempt);
    return unchangedOutcome(first, attempt);
  }
  let needed = await neededChange(module, first, attempt);
  const observeAgain = async (): Promise<NeededChange<ApplyResult> | { readonly result: ApplyResult }> => {
    const now = await observeState(module, attempt);
    if (now.kind === 'same') return { result: { reached: now } };
    needed = await neededChange(module, now, attempt);
    return needed;
  };
  return needed.guarded.runExclusively(async hasWaited => {
    if (hasWaited) {
      const now = await observeState(module, attempt);
      if (now.kind === 'same') return unchangedOutcome(now, attempt);
      needed = await neededChange(module, now, attempt);
    }
    const { reached, returnValue, lostAnswer } = await makeChange(needed, attempt, observeAgain);
    const { result } = reached ?? (await settle(module, attempt, needed.observation, lostAnswer));
    await needed.guarded.conclude();

    const returned = { ...resultMap(result), ...resultMap(returnValue) };
    const changed = resultMap(returnValue).changed !== false;
    warnOfResult(module, returned, attempt);
    return { kind: 'done', changed, changes: changed ? needed.changes : [], result: returned };
  });
}

interface ApplyResult {
  readonly returnValue?: unknown;
  readonly lostAnswer?: AnswerLost;
  /** Set if the state was found after a pause. As after a resume, the recorded change then counts as made. */
  readonly reached?: Same<unknown, unknown>;
}

async function neededChange(
  module: ConvergeModule,
  observation: Differs<unknown>,
  attempt: AttemptContext,
): Promise<NeededChange<ApplyResult> & { readonly observation: Differs<unknown> }> {
  const { pass, where, params } = attempt;
  const { state, changes } = observation;
  const guarded = await guardChange(module.risks(params, state), attempt);
  return {
    observation,
    guarded,
    changes,
    async judgeAndRecord() {
      const details = await guarded.permit(context => module.byHand?.(params, context, state));
      const remembered = module.remembersState?.(params) ? { state: jsonOf(resultMap(state)) } : {};
      await recordChange({ type: 'changing', where, changes, ...details, ...remembered }, pass);
      pass.progress.beginChange(where);
    },
    async apply(host) {
      try {
        return { returnValue: await module.apply(host, params, state) };
      } catch (error) {
        // The next observation shows whether the change was made.
        if (error instanceof AnswerLost) return { lostAnswer: error };
        throw error;
      }
    },
  };
}

/** Runs a converge module in check mode. */
async function predictConverge(module: ConvergeModule, attempt: AttemptContext): Promise<ModuleOutcome> {
  const { pass, where } = attempt;
  let observation: Same<unknown, unknown> | Differs<unknown>;
  try {
    observation = await observeState(module, attempt);
  } catch (error) {
    rethrowUnlessFailure(error);
    return await predictFailure(error, module, attempt);
  }
  if (observation.kind === 'same') return unchangedOutcome(observation, attempt);
  const result = { ...unknownRegister(module, describeResult(where)), ...observation.foreseen };
  if (attempt.mode === 'alone') {
    // After a skipped change, the real run may read something else.
    const known = pass.dryRun.hasSkippedChanges
      ? result
      : resultMap({ ...observation.foreseen, ...observation.current });
    return { kind: 'done', changed: true, changes: observation.changes, result: known, notMade: true };
  }
  await assumeChange(module, observation, attempt);
  return { kind: 'done', changed: true, changes: observation.changes, result };
}

/** Has the guards judge a change that check mode skips, and lets later tasks assume it. */
async function assumeChange(
  module: ConvergeModule,
  { state, changes }: AssumedDifference<unknown>,
  attempt: AttemptContext,
): Promise<void> {
  const { pass, where } = attempt;
  const declared = module.risks(attempt.params, state);
  const { risks, predict } = await guardChange(declared, attempt);
  await predict();
  showAsStep(attempt);
  await pass.dryRun.noteKeptFiles(attempt.probe, module.keeps?.(attempt.params, where.on, state) ?? [], risks);
  noteManualSteps(attempt, context => module.byHand?.(attempt.params, context, state));
  pass.dryRun.assumeChange({
    where,
    changes,
    risks,
    once: false,
    observable: true,
    starts: module.guarded && risks.length > 0,
    interruptions: module.interrupts?.(attempt.params, where.on, state),
    paths: module.writes ? module.writes(attempt.params, state) : pathsByRisks(declared, attempt),
  });
}

/**
 * Rethrows a failure of `observe` that would occur in the real run too. After a skipped change, the module may only
 * lack something that the change would have created. The result is then unknown instead of failed.
 */
async function predictFailure(
  failure: Failure,
  module: ConvergeModule,
  attempt: AttemptContext,
): Promise<ModuleOutcome> {
  const { pass, where, params, probe } = attempt;
  if (!pass.kind.predicts || failure.code === 'unreachable') throw failure;
  // The commands of shipped steps are known to leave the members alone.
  const isSure = isShippedStep(where) && failure instanceof Mismatch && failure.subject.kind === 'members';
  // A skipped snapshot would also have created the directories above its own.
  const mayBeCreated = failure instanceof Mismatch && (await pass.dryRun.isAffected(failure.subject, probe));
  const endsTask = !(followsSkippedChange(attempt) || mayBeCreated) || isSure;
  if ((await isSureFailure(failure, attempt, endsTask)) || endsTask) throw failure;
  const because = new Unknown(describeResult(where));
  const assumed = attempt.mode === 'check' ? await orNothing(async () => module.assume?.(probe, params)) : undefined;
  if (assumed) {
    await assumeChange(module, assumed, attempt);
    return { kind: 'unknown', because, changes: assumed.changes };
  }
  showAsStep(attempt);
  const paths = module.writes?.(params);
  if (paths) pass.dryRun.assumeWrites(where, paths);
  await pass.dryRun.noteKeptFiles(probe, module.keeps?.(params, where.on) ?? [], []);
  return { kind: 'unknown', because, changes: [], text: `cannot be predicted: ${failure.message}` };
}

/** Returns the paths that a change writes, if its risks describe it fully. Internal and custom modules do more. */
function pathsByRisks(risks: readonly Risk[], attempt: AttemptContext): readonly string[] | undefined {
  const { isInternal, file } = attempt.task.module;
  const replacesData = risks.some(risk => risk.kind === 'service' && ['wipe', 'restore'].includes(risk.effect));
  if (risks.length === 0 || replacesData || isInternal || file !== undefined) return undefined;
  return risks.flatMap(risk => (risk.kind === 'file' ? [...risk.paths, ...pathsIn(attempt)] : []));
}

async function observeState(
  module: ConvergeModule,
  attempt: AttemptContext,
): Promise<Same<unknown, unknown> | Differs<unknown>> {
  const before = attempt.pass.resume.interruptedChange(attempt.where)?.state;
  const observation = await module.observe(probeForObservation(attempt), attempt.params, before);
  if (observation.kind !== 'unknown') return observation;
  throw new Failure(
    'unknown-state',
    `the current state could not be determined, so this task was not begun: ${observation.why}`,
  );
}

/**
 * Observes until the desired state is reached. Errors while observing are expected (restarting voters do not answer),
 * so they count only when the time is up.
 */
async function settle(
  module: ConvergeModule,
  attempt: AttemptContext,
  before: Differs<unknown>,
  lostAnswer: AnswerLost | undefined,
): Promise<Same<unknown, unknown>> {
  const { pass, where, params, probe } = attempt;
  const limitMs = module.settleMs(params);
  if (limitMs > 0) pass.emit({ type: 'settling', where, limitMs });
  // A task with `check_mode: false` has made its change, so even a dry run waits for the effect.
  const waiter = { ...probe, leavesWaitsToRun: false };
  const { reading } = await wait(waiter, {
    everyMs: SETTLE_POLL_MS,
    isEager: true,
    limit: { ms: limitMs, parameter: 'timeout' },
    hosts: [],
    read: () => checkSettled(module, attempt, before),
    whyWait: ({ reached }) => (reached ? undefined : {}),
  });
  const { reached, still, cause } = reading;
  if (reached) return reached;
  if (lostAnswer) throw lostAnswer;
  const message = `the change was made, but its effect was not seen within ${limitMs / 1000} s: ${still}`;
  throw new Failure('not-settled', message, {
    cause,
    note: 'run the playbook again: it checks the current state before it changes anything',
  });
}

async function checkSettled(
  module: ConvergeModule,
  attempt: AttemptContext,
  before: Differs<unknown>,
): Promise<{ reached?: Same<unknown, unknown>; still: string; cause?: unknown }> {
  try {
    const observation = await module.observe(probeForObservation(attempt), attempt.params, before.state);
    if (observation.kind === 'same') return { reached: observation, still: '' };
    if (observation.kind === 'unknown') return { still: observation.why };
    return { still: `still to do: ${observation.changes.map(({ what }) => what).join(', ')}` };
  } catch (error) {
    rethrowUnlessFailure(error);
    if (error instanceof EffectFailed) throw error;
    return { still: error.message, cause: error };
  }
}

/**
 * Returns the outcome if the desired state already exists. If an earlier process of the run had started the change, it
 * is reported as this run's change.
 */
function unchangedOutcome(observation: Same<unknown, unknown>, { pass, where }: AttemptContext): CompletedOutcome {
  const { changes = [] } = pass.resume.interruptedChange(where) ?? {};
  return { kind: 'done', changed: changes.length > 0, changes, result: resultMap(observation.result) };
}
