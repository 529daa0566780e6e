import type { Where } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Risk } from '../../../../core/guard.ts';
import type { Host, Probe } from '../../../../core/host.ts';
import { shellCommand } from '../../../../core/manual-steps.ts';
import type { ActModule, Change } from '../../../../core/module.ts';
import { saysNoChange } from '../../../../core/plan.ts';
import type { InterruptedChange } from '../../../../core/recorded-run.ts';
import { type Json, Unknown, type ValueMap } from '../../../../core/value.ts';
import { askWhetherCompleted } from '../../../recovery/resume/interrupted-task.ts';
import { recoverJob, reserveJob } from '../../../recovery/resume/recorded-job.ts';
import { hostForChange, locateRisks, predictVerdicts, recordMembership } from '../../../safety/guards/check-guards.ts';
import {
  isRisky,
  permitChange,
  predictCommand,
  turnIfRisky,
  unjudgedEffects,
  watchCommand,
} from '../../../safety/guards/unknown-effects.ts';
import { manualStepContext, recordedCommands, withTaskUser } from '../../../safety/manual-steps.ts';
import { faultOf } from '../../fault.ts';
import { resultMap } from '../../variables/values.ts';
import { changesInDiff } from '../ansible-diff.ts';
import { type AttemptContext, describeResult, type Retry } from '../attempt-context.ts';
import { addFacts } from '../facts.ts';
import type { Done, ModuleOutcome } from '../result.ts';
import { warnOfResult } from './result-warning.ts';

/** Runs an action whose effect is not visible as a state, unless the module can tell that it was already done. */
export async function applyAct(module: ActModule, attempt: AttemptContext): Promise<ModuleOutcome> {
  const { runState, where, params } = attempt;
  let hasRead = false;
  const recordingProbe: Probe = {
    ...attempt.probe,
    read: async command => {
      hasRead = true;
      return await attempt.probe.read(command);
    },
  };
  const doneResult = await module.done?.(recordingProbe, params);
  const interrupted = runState.resumeState.interruptedChange(where);
  if (doneResult !== undefined) {
    if (module.proves && attempt.mode === 'check') assumeSnapshot(attempt);
    else runState.evidence.push(...(module.proves?.(doneResult, runState.deps.clock.now()) ?? []));
    // If an earlier process of the run had started the action, report the change as this run's.
    const changes = interrupted?.changes ?? [];
    return { kind: 'done', changed: changes.length > 0, changes, result: resultMap(doneResult) };
  }
  const foreseen = attempt.mode === 'real' ? undefined : await foreseeAct(module, attempt);
  if (foreseen) return foreseen;
  const risks = await locateRisks(module.risks(params, where.on, attempt.probe.files), attempt);
  const completed =
    interrupted && mustRunOnce(module, risks, attempt) && (await completedEarlier(module, risks, interrupted, attempt));
  if (completed) return completed;
  if (attempt.mode === 'check') return await predictAct(module, risks, attempt, hasRead);
  if (attempt.mode === 'alone') return skippedByOwnMode(where, describeAction(module, risks, attempt));

  const turn = await turnIfRisky(risks, attempt);
  try {
    const { changes, host } = await beginAction(module, risks, attempt);
    const endWatch = await watchCommand(risks, attempt);
    let returnValue: unknown;
    try {
      returnValue = await module.apply(host, params);
    } finally {
      await endWatch?.();
    }
    await recordMembership(risks, attempt);
    if (module.proves) runState.evidence.push(...module.proves(returnValue, runState.deps.clock.now()));
    const result = resultMap(returnValue);
    if (module.isOfAnsible) showDiff(result, attempt);
    const changed = result.changed !== false;
    const facts = addFacts(module, result, attempt);
    warnOfResult(module, returnValue, attempt);
    const files = (module.leaves?.(returnValue, where.on) ?? []).map(file => ({
      what: `${file.path} on ${file.host}`,
    }));
    const made = files.length > 0 ? files : changes;
    return { kind: 'done', changed, changes: changed ? made : [], result, facts };
  } catch (error) {
    // Halt the run before releasing the semaphore, so that the next change cannot start.
    if (turn) runState.halt(faultOf(error));
    throw error;
  } finally {
    turn?.release();
  }
}

/**
 * The outcome of an interrupted action, from its record on the host or else from the user. Undefined if it has to run
 * now.
 */
async function completedEarlier(
  module: ActModule,
  risks: readonly Risk[],
  interrupted: InterruptedChange,
  attempt: AttemptContext,
): Promise<Done | undefined> {
  const done = { kind: 'done', changed: true, changes: interrupted.changes } as const;
  const out = module.isOneJob && (await recoverJob(interrupted, attempt));
  if (out === 'never') return undefined;
  if (!out)
    return (await askWhetherCompleted(interrupted, attempt)) ? { ...done, result: {}, assumed: true } : undefined;
  attempt.onceOnly(retryOf(module, risks));
  const replay: Host = { ...hostForChange(risks, attempt), run: async () => out };
  return { ...done, result: resultMap(await module.apply(replay, attempt.params)) };
}

/** Shows the `diff` of a module of Ansible, which is known only after the change. */
function showDiff({ diff }: ValueMap, { runState, where, connectionOptions }: AttemptContext): void {
  const changes = connectionOptions.diff ? changesInDiff(diff) : [];
  if (changes.length > 0) runState.emit({ type: 'changing', where, changes });
}

/** Runs a module's own check mode. Returns undefined if the module cannot predict its effect. */
async function foreseeAct(module: ActModule, attempt: AttemptContext): Promise<Done | undefined> {
  const { runState, where, params, mode } = attempt;
  let returned: unknown;
  try {
    returned = await module.foresee?.(attempt.probe, params, mode === 'alone');
  } catch (error) {
    // The failure may be caused only by earlier changes that check mode skipped.
    if (error instanceof Failure && error.code === 'task-failed' && runState.skippedChanges > 0) return undefined;
    throw error;
  }
  if (returned === undefined) return undefined;
  const result = resultMap(returned);
  const facts = addFacts(module, result, attempt);
  const outcome = { kind: 'done', result, ...(facts ? { facts } : {}) } as const;
  if (result.changed === false) return { ...outcome, changed: false, changes: [] };
  const risks = await locateRisks(module.risks(params, where.on, attempt.probe.files), attempt);
  const shown = changesInDiff(result.diff);
  const changes = shown.length > 0 ? shown : describeAction(module, risks, attempt);
  if (mode === 'alone') return { ...outcome, changed: true, changes, notMade: true };
  await assumeAction(module, risks, changes, attempt, true);
  return { ...outcome, changed: true, changes };
}

/** Check mode: the action is not run, and its result is unknown. */
async function predictAct(
  module: ActModule,
  risks: readonly Risk[],
  attempt: AttemptContext,
  seen: boolean,
): Promise<ModuleOutcome> {
  const changes = describeAction(module, risks, attempt);
  await assumeAction(module, risks, changes, attempt, seen);
  return { kind: 'unknown', because: new Unknown(describeResult(attempt.where)), changes };
}

/**
 * In check mode, records the action's change and evidence as assumed, so that the planned changes match the real run.
 */
async function assumeAction(
  module: ActModule,
  risks: readonly Risk[],
  changes: readonly Change[],
  attempt: AttemptContext,
  seen: boolean,
): Promise<void> {
  const { runState, where, task, params } = attempt;
  const context = manualStepContext(attempt);
  await predictCommand(risks, attempt);
  await predictVerdicts(risks, attempt);
  await runState.keptFiles.note(attempt.probe, module.keeps?.(params, where.on, attempt.probe) ?? []);
  runState.noteManualSteps(where, withTaskUser(module.byHand?.(params, context) ?? [], attempt.connectionOptions));
  if (module.proves) {
    assumeSnapshot(attempt);
  } else {
    const [once, starts] = [mustRunOnce(module, risks, attempt), !saysNoChange(task)];
    runState.assumeChange({ where, changes, risks, once, observable: seen, starts });
  }
}

/**
 * Returns the outcome of an action that the task's own `check_mode` skips. Its result is unknown, and later tasks do
 * not assume its changes.
 */
function skippedByOwnMode(where: Where, changes: readonly Change[]): ModuleOutcome {
  return { kind: 'unknown', because: new Unknown(describeResult(where)), changes };
}

/**
 * True if the action must run only once. `changed_when: false` allows a repetition, unless a risk for the cluster is
 * known.
 */
function mustRunOnce(module: ActModule, risks: readonly Risk[], { task, params }: AttemptContext): boolean {
  return (
    module.repeat(params) === 'never' &&
    !(saysNoChange(task) && risks.every(({ kind }) => kind === 'opaque' || kind === 'start'))
  );
}

/**
 * Decides whether a started action may be retried. Setting `until` or `retries` on a command declares it repeatable. A
 * membership change is never retried, because it may have been made although the command failed.
 */
function retryOf({ freeForm, isOfAnsible }: ActModule, risks: readonly Risk[]): Retry {
  const isCommand = freeForm !== undefined || isOfAnsible === true;
  return isCommand && risks.every(({ kind }) => kind !== 'membership') ? 'unless-lost' : 'never';
}

/** Checks the guards and records that the action starts. Returns its changes, and the host to make them on. */
async function beginAction(
  module: ActModule,
  risks: readonly Risk[],
  attempt: AttemptContext,
): Promise<{ readonly changes: readonly Change[]; readonly host: Host }> {
  const { runState, where, params } = attempt;
  await permitChange(risks, attempt);
  const changes = describeAction(module, risks, attempt);
  const isOnce = mustRunOnce(module, risks, attempt);
  // Risky commands get no job record: their exit status cannot show whether a member was harmed, so the user must check
  // the cluster.
  const job = isOnce && module.isOneJob && !isRisky(risks, attempt) ? await reserveJob(attempt) : undefined;
  const onlyReads = module.changes?.(params) === 'no';
  const commands = recordedCommands(module, risks, () => module.byHand?.(params, manualStepContext(attempt)));
  const details = { ...commands, ...unjudgedEffects(risks, attempt), ...(job && { job }) };
  const intent = { type: 'changing', where, changes, ...details } as const;
  // If a power failure loses the record of a read, the resume just reads again.
  if (onlyReads && !isOnce) runState.emit(intent);
  else await runState.recordChange(intent);
  if (isOnce) attempt.onceOnly(retryOf(module, risks));
  if (!onlyReads) runState.beginChange(where);
  const connectionOptions = { ...attempt.connectionOptions, ...(job && { jobId: job.id }) };
  return { changes, host: hostForChange(risks, { ...attempt, connectionOptions }) };
}

/** Describes the action in a line: the command, if there is one. */
function describeAction(module: ActModule, risks: readonly Risk[], { params }: AttemptContext) {
  const opaqueCommand = risks.find(risk => risk.kind === 'opaque')?.command;
  const commandText = module.freeForm === undefined ? undefined : (params[module.freeForm] ?? joinWords(params.argv));
  return [
    { what: opaqueCommand ?? (typeof commandText === 'string' ? commandText : module.summary.replace(/\.$/, '')) },
  ];
}

const joinWords = (argv: Json | undefined): string | undefined =>
  Array.isArray(argv) ? shellCommand(argv.map(String)) : undefined;

function assumeSnapshot({ runState, where }: AttemptContext): void {
  const [takenAtMs, assumedAfter] = [runState.deps.clock.now(), runState.assumed.length];
  runState.assumeEvidence(where, { kind: 'snapshot', takenAtMs, path: '', membership: '', assumedAfter });
}
