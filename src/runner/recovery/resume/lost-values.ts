// Finds out, before a resume changes anything, whether its remaining tasks need a hidden value that is lost. A blind
// pass restores the recorded results, and then evaluates the expressions of each step that may still run.

import { isNamedIn } from '../../../core/event.ts';
import { Failure, ValueLost } from '../../../core/failure.ts';
import { hostsOf, inheritedSettings, type Plan, type Step, sectionsOf, taskOnlySettings } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { type LostValue, OTHER_FIELDS, Unknown, type Value } from '../../../core/value.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { LoopChanged } from '../../interpreter/state/recorded-loops.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { type VariableScope, varsLayer } from '../../interpreter/variables/scope.ts';
import { throwIfLost, withRegister } from '../../interpreter/variables/values.ts';
import type { Assemble, PassParts } from '../pass-parts.ts';
import { withAnswers } from './choices.ts';
import { openDoubts } from './doubted-changes.ts';

/**
 * Marks tasks for repetition if their lost values are still needed. Throws Failure `outcome-unknown` if the user must
 * allow that.
 */
export async function planRepeatsForLostValues(plan: Plan, parts: PassParts, assemble: Assemble): Promise<void> {
  const { recordedRun, options, resume = 'quorate resume' } = parts.pass.deps;
  const { repeatedTasks } = parts.resumption;
  if (!recordedRun) return;
  const hasHiddenResults = recordedRun.ended.some(({ withheld, status }) => withheld && status !== 'skipped');
  if (!hasHiddenResults && !recordedRun.loopLengths?.size) return;
  const isNamed = (origin: LostValue['origin']): boolean => isNamedIn(options.repeat, origin);
  // If executions of a task were interrupted or are in doubt, `--repeat` means only those, unless others' values are needed.
  const unsettled = new Set(
    [...recordedRun.interrupted, ...openDoubts(recordedRun.changes)].map(({ where }) => where.task),
  );
  for (const { where } of recordedRun.ended)
    if (isNamed(where) && !unsettled.has(where.task)) repeatedTasks.add(where.task);

  const needed: LostValue[] = [];
  let lost = await findNeededValue(plan, parts, assemble);
  while (lost && !repeatedTasks.has(lost.origin.task)) {
    repeatedTasks.add(lost.origin.task);
    if (!lost.isRepeatable && !isNamed(lost.origin)) needed.push(lost);
    lost = await findNeededValue(plan, parts, assemble);
  }
  if (needed.length === 0) return;
  const command = withAnswers(resume, options, { repeat: needed.map(({ origin }) => origin.task) });
  const values = needed.map(({ dependsOn }) => dependsOn);
  const message = `the remaining tasks need a hidden value that is lost: ${values.join(' and ')}`;
  if (needed.some(({ outdatedBy }) => outdatedBy !== undefined))
    throw new Failure('outcome-unknown', message, {
      hint: `the journal keeps no secrets, and both --repeat and a new run would see the present value. If the remaining tasks need the earlier one, finish their work by hand. Only if the present one is right for them: ${command}`,
      next: [],
    });
  throw new Failure('outcome-unknown', message, {
    hint: `the journal keeps no secrets. Run the playbook again if the completed tasks must get the same value as the remaining ones. Otherwise: ${command}`,
    next: [command],
  });
}

async function findNeededValue(plan: Plan, parts: PassParts, assemble: Assemble): Promise<LostValue | undefined> {
  const { deps, connections } = parts.pass;
  const emit = (): void => {};
  const options = { check: true, isBlind: true, hosts: hostsOf(plan), connections, emit };
  const { pass, resumption } = assemble({ ...deps, emit }, options);
  resumption.lookAhead = lookAhead;
  const thrown = await runPlays(plan, pass).then(() => undefined, faultOf);
  const failures = [thrown, pass.halted(false), ...pass.failedHosts.values()].map(fault => fault?.failure);
  for (const failure of failures) if (failure instanceof LoopChanged) throw failure;
  return failures.find(failure => failure instanceof ValueLost)?.lost;
}

const LATER = new Unknown('a later task');

/** Throws `ValueLost` if one of the steps may use a lost value. */
function lookAhead(steps: readonly Step[], outer: VariableScope): void {
  for (const step of steps) {
    const inRole = step.kind === 'include' && step.role ? outer.inRole(step.role) : outer;
    const names = inRole.with(...varsLayer('task', step.vars));
    if (step.when.some(condition => evaluate(condition, names) === false)) continue;
    if (step.kind === 'block') lookAhead(sectionsOf(step), names);
    if (step.kind === 'include') {
      const { loop, late, procedure, body } = step;
      for (const template of [loop?.list, late?.name, ...(procedure?.params.given.values() ?? [])])
        evaluate(template, names);
      if (!procedure) lookAhead(body, names);
    }
    if (step.kind !== 'task') continue;
    const { args, loop, environment = [], until, changedWhen = [], failedWhen = [] } = step;
    const settings = [...inheritedSettings, ...taskOnlySettings].map(({ name }) => step[name]);
    for (const template of [args, ...environment, ...settings]) throwIfLost(evaluate(template, names));
    evaluate(loop?.list, names);
    const withResult = withRegister(step, names, { [OTHER_FIELDS]: LATER });
    for (const condition of [...until, ...changedWhen, ...failedWhen, ...(loop?.breakWhen ?? [])])
      evaluate(condition, withResult);
  }
}

/** A name that is undefined may still be set. Other errors are left to the task. */
function evaluate(template: Template | undefined, names: VariableScope): Value {
  try {
    // An unknown expression in a string must not hide those after it.
    template?.outline?.(expression => evaluate(expression, names));
    return (
      template?.render({ get: name => names.get(name) ?? LATER, machine: names.machine, overridesMachine: true }) ??
      null
    );
  } catch (error) {
    if (error instanceof ValueLost || !(error instanceof Failure)) throw error;
    return LATER;
  }
}
