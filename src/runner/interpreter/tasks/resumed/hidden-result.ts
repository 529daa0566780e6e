// The journal has the status of a task whose result is hidden, but not its values. A resume obtains them again if that
// changes nothing and gives the same values. Otherwise they are lost, which matters only if a later task uses them.

import { isDeepStrictEqual } from 'node:util';
import { isShippedStep } from '../../../../core/event.ts';
import { Failure, ValueLost } from '../../../../core/failure.ts';
import type { Risk } from '../../../../core/guard.ts';
import type { ActModule, ControlModule, ConvergeModule } from '../../../../core/module.ts';
import { isCompleted, type RecordedResult } from '../../../../core/recorded-run.ts';
import { isMap, LostValue, OTHER_FIELDS, Unknown, type Value, type ValueMap } from '../../../../core/value.ts';
import { MASK } from '../../../journal/masking/mask.ts';
import { saltedDigest } from '../../../journal/salted-digest.ts';
import { faultOf, isCatchable } from '../../fault.ts';
import { hostOf } from '../../hosts/host.ts';
import { failedRegister, secretsOf, withReachability } from '../../result.ts';
import { isReplaying } from '../../run-context.ts';
import { jsonOf, resultMap, textOf, throwIfLost } from '../../variables/values.ts';
import { prepareAttempt } from '../ahead/prepare-attempts.ts';
import { type AttemptContext, describeResult } from '../attempt-context.ts';
import type { Execution } from '../execution.ts';
import { addFacts, withAnsibleNames } from '../facts.ts';
import { applyControl } from '../kinds/control.ts';
import { onlyReads } from '../mode.ts';

/** Returns a digest of what a command has printed or a file has held, for a result that the journal will lack. */
export function outputDigest({ stdout, content }: ValueMap, { task, pass }: Execution): string | undefined {
  const output = stdout ?? content;
  // Each answer of a server may differ in its headers and IDs.
  if (typeof output !== 'string' || task.module.name === 'uri') return undefined;
  return saltedDigest(output, pass.deps.run);
}

type Values = { readonly result: ValueMap; readonly facts?: ValueMap | undefined };

/** Completes a record with the values that can be obtained again, and marks the others as lost. */
export async function withHiddenValues(record: RecordedResult, execution: Execution): Promise<RecordedResult> {
  const { task } = execution;
  const obtained = await valuesOf(record, execution);
  const { result, facts } = obtained instanceof Unknown ? missingValues(record, execution, obtained) : obtained;
  const status = { changed: record.status === 'changed', failed: record.error !== undefined };
  return {
    ...record,
    result: { ...withReachability(task, { ...result, ...status }, false), ...unmaskedFields(record.result) },
    facts: { ...facts, ...unmaskedFields(record.facts) },
  };
}

async function valuesOf(record: RecordedResult, execution: Execution): Promise<Values | Unknown> {
  const { task, names, pass } = execution;
  const { module } = task;
  if (pass.resume.repeatedTasks.has(task.id)) {
    // The search for lost values leaves the repetition to the run.
    pass.resume.lookAhead([task], names);
    return new Unknown(describeResult(record.where));
  }
  const setsFacts = 'namesFacts' in module || module.setsFacts !== undefined;
  if (task.register === undefined && !setsFacts && record.status !== 'rescued') return new LostValue(record.where);
  // A fact or a read that depends on a lost value comes back with that value, but the result of a change does not.
  const isDerived = module.kind === 'control' || module.kind === 'observe';
  try {
    const attempt = await prepareAttempt(execution, 'real');
    if (attempt instanceof Unknown) return isDerived ? attempt : new LostValue(record.where);
    return module.kind === 'control' ? await evaluateAgain(module, attempt) : await valuesOnHost(record, attempt);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return isDerived && error instanceof ValueLost ? error.lost : new LostValue(record.where);
  }
}

function missingValues(record: RecordedResult, { task }: Execution, missing: Unknown): Values {
  const { module, args, failedWhen } = task;
  const facts = 'namesFacts' in module ? args.entries?.map(([name]) => [name, missing] as const) : [];
  // If the names of the facts are computed, any later expression may need one of them.
  if (!facts || facts.some(([name]) => name.includes('{{'))) throwIfLost(missing);
  const hasExitedWithZero = module.kind === 'act' && module.isOneJob && isCompleted(record) && !failedWhen;
  return {
    result: { [OTHER_FIELDS]: missing, ...(hasExitedWithZero && { rc: 0 }) },
    facts: Object.fromEntries(facts ?? []),
  };
}

function unmaskedFields(recorded: Value): ValueMap {
  const fields = isMap(recorded) ? Object.entries(recorded) : [];
  return Object.fromEntries(fields.filter(field => !textOf(field).includes(MASK)));
}

async function evaluateAgain(module: ControlModule, attempt: AttemptContext): Promise<Values | LostValue> {
  const { task, names, where } = attempt;
  const lost = new LostValue(where);
  const effects = module.control(attempt.params).map(({ kind }) => kind);
  if (effects.includes('ask')) return new LostValue(where, true);
  if (effects.includes('job')) return lost;
  // A second evaluation at another time shows which values depend on chance or on the clock.
  const one = resultMap(task.args.render(names));
  const other = resultMap(task.args.render(names.withMachine(names.machine && { ...names.machine, now: () => 0 })));
  const isSame = (name: string): boolean => isDeepStrictEqual(one[name], other[name]);
  const withoutWaits = { ...attempt, probe: { ...attempt.probe, check: true } };
  const { result, facts = {} }: Values = await applyControl(module, withoutWaits).catch(error => ({
    result: resultOfFailure(error),
  }));
  const kept = Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, isSame(name) ? value : lost]));
  return { result: isDeepStrictEqual(one, other) ? result : { [OTHER_FIELDS]: lost }, facts: kept };
}

async function valuesOnHost(record: RecordedResult, attempt: AttemptContext): Promise<Values | LostValue> {
  const { task, pass } = attempt;
  const { module } = task;
  if (record.outdatedBy) return await outdatedValues(record, attempt);
  const canRead = !task.poll && !isReplaying(pass);
  const result = canRead ? await pass.resume.readOnce(record, () => readAgain(record, attempt)) : undefined;
  // Only `failed_when` can have excused a failure of the module.
  if (!result || (result.failed === true && isCompleted(record) && !task.failedWhen))
    return new LostValue(record.where, isRepeatable(attempt));
  for (const secret of secretsOf(module, result)) pass.deps.hide(jsonOf(secret));
  if (onlyReads(attempt)) pass.hiddenTasks.noteRead(attempt);
  const facts = addFacts(module, result, attempt);
  return { result: { message: '', ...(facts ? withAnsibleNames(result) : result) }, facts };
}

/** Marks the values of an outdated read as lost. Facts are gathered once more, but only for their names. */
async function outdatedValues(record: RecordedResult, attempt: AttemptContext): Promise<Values | LostValue> {
  const { task, pass } = attempt;
  const lost = new LostValue(record.where, false, record.outdatedBy?.name);
  if (!task.module.setsFacts || isReplaying(pass)) return lost;
  const { ansible_facts: present = null } =
    (await pass.resume.readOnce(record, () => readAgain(record, attempt))) ?? {};
  const names = isMap(present) ? Object.keys(present) : [];
  addFacts(task.module, { ansible_facts: Object.fromEntries(names.map(name => [name, lost])) }, attempt);
  return lost;
}

/** True if the playbook, or a module that is not built in, says that the task may run twice. Shipped steps may too. */
function isRepeatable({ task: { module }, where, params }: AttemptContext): boolean {
  if (module.kind !== 'act') return isShippedStep(where);
  const isDeclared = params.repeatable === true || module.file !== undefined || module.isOfAnsible === true;
  return (isDeclared || isShippedStep(where)) && module.repeat(params) === 'safe';
}

function resultOfFailure(error: unknown): ValueMap {
  if (!isCatchable(faultOf(error))) throw error;
  return failedRegister(faultOf(error));
}

/** Reads a result from its host without changing anything. Returns undefined if it would not be the same. */
async function readAgain(record: RecordedResult, attempt: AttemptContext): Promise<ValueMap | undefined> {
  const { task, probe, params, where, connectionOptions } = attempt;
  const { module } = task;
  if (module.kind === 'control') return undefined;
  // The file may have changed meanwhile, and a command that changes nothing may still print a new password each time.
  const ifSame = (result: ValueMap): ValueMap | undefined =>
    outputDigest(result, attempt) === record.outputDigest ? result : undefined;
  if (module.kind === 'observe') return ifSame(await module.observe(probe, params).then(resultMap, resultOfFailure));

  const isHarmless = module.kind === 'act' && module.risks(params, where.on, probe.files).every(isOpaque);
  if (isHarmless && onlyReads(attempt))
    return ifSame(await module.apply(hostOf(where.on, connectionOptions), params).then(resultMap, resultOfFailure));

  if (!isCompleted(record)) return undefined;
  const present = await resultOfPresentState(module, attempt);
  if (!present || (record.status === 'ok' && !task.changedWhen)) return present;
  if (module.freeForm !== undefined) return undefined;
  // The fields that describe the change itself, such as the path of a backup, are empty now.
  const filled = Object.entries(present).filter(([, value]) => value && textOf(value) !== '[]');
  return {
    ...Object.fromEntries(filled),
    [OTHER_FIELDS]: new LostValue(record.where, isShippedStep(where) && isRepeatable(attempt)),
  };
}

const isOpaque = ({ kind }: Risk): boolean => kind === 'opaque';

/** Returns the module's result if it has nothing left to change. */
async function resultOfPresentState(
  module: ActModule | ConvergeModule,
  { probe, params }: AttemptContext,
): Promise<ValueMap | undefined> {
  if (module.kind === 'converge') {
    const observation = await module.observe(probe, params);
    return observation.kind === 'same' ? resultMap(observation.result) : undefined;
  }
  const done = await module.done?.(probe, params);
  if (done !== undefined) return resultMap(done);
  const predicted = resultMap(await module.foresee?.(probe, params, false));
  return predicted.changed === false ? predicted : undefined;
}
