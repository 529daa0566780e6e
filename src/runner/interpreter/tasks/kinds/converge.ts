import { AnswerLost, Failure, MemberConflict } from '../../../../core/failure.ts';
import type { Risk } from '../../../../core/guard.ts';
import { rethrowUnlessFailure } from '../../../../core/limits/or-nothing.ts';
import type { ConvergeModule, Differs, Same } from '../../../../core/module.ts';
import { Unknown } from '../../../../core/value.ts';
import { AGAIN, pollEagerly } from '../../../../host/retry.ts';
import { backupsOf } from '../../../dry-run/kept-files.ts';
import { hostForChange, locateRisks, predictVerdicts, recordMembership } from '../../../safety/guards/check-guards.ts';
import {
  permitChange,
  predictCommand,
  turnIfRisky,
  unjudgedEffects,
  watchCommand,
} from '../../../safety/guards/unknown-effects.ts';
import { manualStepContext, recordedCommands } from '../../../safety/manual-steps.ts';
import { faultOf } from '../../fault.ts';
import { jsonOf, resultMap } from '../../variables/values.ts';
import { type AttemptContext, describeResult, probeForObservation } from '../attempt-context.ts';
import { type Done, type ModuleOutcome, unknownRegister } from '../result.ts';
import { warnOfResult } from './result-warning.ts';

const SETTLE_POLL_MS = 1000;

/**
 * Establishes a state: observe, check the guards, apply, and observe until the state is reached. A retry observes again
 * first.
 */
export async function applyConverge(module: ConvergeModule, attempt: AttemptContext): Promise<ModuleOutcome> {
  if (attempt.mode !== 'real') return await predictConverge(module, attempt);

  const { runState, params } = attempt;
  let observation = await observeState(module, attempt);
  if (observation.kind === 'same') return unchangedOutcome(observation, attempt);
  const risksOf = ({ state }: Differs<unknown>) => locateRisks(module.risks(params, state), attempt);
  let risks = await risksOf(observation);
  const turn = await turnIfRisky(risks, attempt);
  try {
    if (turn?.waited) observation = await observeState(module, attempt);
    if (observation.kind === 'same') return unchangedOutcome(observation, attempt);
    if (turn?.waited) risks = await risksOf(observation);
    await beginChange(module, risks, observation, attempt);
    const endWatch = await watchCommand(risks, attempt);
    let returnValue: unknown;
    let lostAnswer: AnswerLost | undefined;
    try {
      returnValue = await module.apply(hostForChange(risks, attempt), params, observation.state);
    } catch (error) {
      // The next observation shows whether the change was made.
      if (!(error instanceof AnswerLost)) throw error;
      lostAnswer = error;
    } finally {
      await endWatch?.();
    }
    const { result } = await settle(module, attempt, observation, lostAnswer);
    await recordMembership(risks, attempt);
    const returned = { ...resultMap(result), ...resultMap(returnValue) };
    const changed = resultMap(returnValue).changed !== false;
    warnOfResult(module, returned, attempt);
    return { kind: 'done', changed, changes: changed ? observation.changes : [], result: returned };
  } catch (error) {
    // Halt the run before the next change gets its turn.
    if (turn) runState.halt(faultOf(error));
    throw error;
  } finally {
    turn?.release();
  }
}

/**
 * Runs a converge module in check mode. After a skipped change, an error from `observe` proves nothing, because the
 * module may need something that an earlier task would have created. The result is then unknown instead of failed.
 */
async function predictConverge(module: ConvergeModule, attempt: AttemptContext): Promise<ModuleOutcome> {
  const { runState, where } = attempt;
  let observation: Same<unknown, unknown> | Differs<unknown>;
  try {
    observation = await observeState(module, attempt);
  } catch (error) {
    rethrowUnlessFailure(error);
    // Only shipped steps have a phase. Among a user's tasks, any command may have changed the members.
    const isForeseen = error instanceof MemberConflict && where.phase !== undefined;
    const isConclusive = runState.skippedChanges === 0 || isForeseen;
    if (isConclusive || error.code === 'unreachable') throw error;
    await runState.keptFiles.note(attempt.probe, module.keeps?.(attempt.params, where.on) ?? []);
    const because = new Unknown(describeResult(where));
    return { kind: 'unknown', because, changes: [], text: `cannot be predicted: ${error.message}` };
  }
  if (observation.kind === 'same') return unchangedOutcome(observation, attempt);
  const result = { ...unknownRegister(module, describeResult(where)), ...observation.foreseen };
  if (attempt.mode === 'alone')
    return { kind: 'done', changed: true, changes: observation.changes, result, notMade: true };
  const context = manualStepContext(attempt);
  const risks = await locateRisks(module.risks(attempt.params, observation.state), attempt);
  await predictCommand(risks, attempt);
  await predictVerdicts(risks, attempt);
  const kept = module.keeps?.(attempt.params, where.on, observation.state) ?? [];
  await runState.keptFiles.note(attempt.probe, [...kept, ...backupsOf(risks)]);
  runState.noteManualSteps(where, module.byHand?.(attempt.params, context, observation.state) ?? []);
  runState.assumeChange({
    where,
    changes: observation.changes,
    risks,
    once: false,
    observable: true,
    starts: module.guarded && risks.length > 0,
  });
  return { kind: 'done', changed: true, changes: observation.changes, result };
}

async function observeState(
  module: ConvergeModule,
  attempt: AttemptContext,
): Promise<Same<unknown, unknown> | Differs<unknown>> {
  const before = attempt.runState.resumeState.interruptedChange(attempt.where)?.state;
  const observation = await module.observe(probeForObservation(attempt), attempt.params, before);
  if (observation.kind !== 'unknown') return observation;
  throw new Failure(
    'unknown-state',
    `the current state could not be determined, so nothing was changed: ${observation.why}`,
  );
}

/** Checks the guards and records that the change starts. */
async function beginChange(
  module: ConvergeModule,
  risks: readonly Risk[],
  { state, changes }: Differs<unknown>,
  attempt: AttemptContext,
): Promise<void> {
  const { runState, where, params } = attempt;
  await permitChange(risks, attempt);
  const recorded = module.remembersState?.(params) ? { state: jsonOf(resultMap(state)) } : {};
  const commands = recordedCommands(module, risks, () => module.byHand?.(params, manualStepContext(attempt), state));
  const details = { ...commands, ...unjudgedEffects(risks, attempt), ...recorded };
  await runState.recordChange({ type: 'changing', where, changes, ...details });
  runState.beginChange(where);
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
  const { runState, where, params, probe } = attempt;
  const { clock } = runState.deps;
  const limitMs = module.settleMs(params);
  const startMs = clock.now();
  if (limitMs > 0) runState.emit({ type: 'settling', where, limitMs });
  return await pollEagerly(probe, SETTLE_POLL_MS, async () => {
    const { reached, still, cause } = await checkSettled(module, attempt, before);
    if (reached) return reached;
    if (clock.now() - startMs >= limitMs) {
      if (lostAnswer) throw lostAnswer;
      const message = `the change was made, but its effect was not seen within ${limitMs / 1000} s: ${still}`;
      throw new Failure('not-settled', message, {
        cause,
        hint: 'run the playbook again: it checks the current state before it changes anything',
      });
    }
    return AGAIN;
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
    return { still: error.message, cause: error };
  }
}

/**
 * Returns the outcome if the desired state already exists. If an earlier process of the run had started the change, it
 * is reported as this run's change.
 */
function unchangedOutcome(observation: Same<unknown, unknown>, { runState, where }: AttemptContext): Done {
  const { changes = [] } = runState.resumeState.interruptedChange(where) ?? {};
  return { kind: 'done', changed: changes.length > 0, changes, result: resultMap(observation.result) };
}
