// Finds out, before a resume changes anything, whether its remaining tasks need a hidden value that is lost. A blind
// pass restores the recorded results, and then evaluates the expressions of each step that may still run.

import { Failure, ValueLost } from '../../../core/failure.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { hostsOf, inheritedSettings, ownSettings, type Plan, type Step, sectionsOf } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { type Lost, OTHER_FIELDS, Unknown, type Value } from '../../../core/value.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { type Names, varsLayer } from '../../interpreter/variables/scope.ts';
import { throwIfLost, withRegister } from '../../interpreter/variables/values.ts';
import type { Assemble, Assembly } from '../assembly.ts';

/** Has the tasks repeated whose lost values are needed. Throws Failure `outcome-unknown` if the user must allow that. */
export async function settleLostValues(plan: Plan, own: Assembly, assemble: Assemble): Promise<void> {
  const { recordedRun, options, resume = 'quorate resume' } = own.pass.deps;
  const { repeatedTasks } = own.resumption;
  if (!recordedRun?.ended.some(({ withheld, status }) => withheld && status !== 'skipped')) return;
  const { repeat = [], assumeDone = [] } = options;
  const isNamed = ({ task, name }: Lost['origin']): boolean => repeat.includes(task) || repeat.includes(name);
  // For an interrupted task, `--repeat` means only the interrupted executions, unless the values of others are needed.
  const interrupted = new Set(recordedRun.interrupted.map(({ where }) => where.task));
  for (const { where } of recordedRun.ended)
    if (isNamed(where) && !interrupted.has(where.task)) repeatedTasks.add(where.task);

  const needed: Lost[] = [];
  let lost = await findNeededValue(plan, own, assemble);
  while (lost && !repeatedTasks.has(lost.origin.task)) {
    repeatedTasks.add(lost.origin.task);
    if (!lost.isRepeatable && !isNamed(lost.origin)) needed.push(lost);
    lost = await findNeededValue(plan, own, assemble);
  }
  if (needed.length === 0) return;
  const answers = [
    ...assumeDone.flatMap(task => ['--assume-done', task]),
    ...[...repeat, ...needed.map(({ origin }) => origin.task)].flatMap(task => ['--repeat', task]),
  ];
  const command = `${resume} ${shellCommand(answers)}`;
  const values = needed.map(({ dependsOn }) => dependsOn).join(' and ');
  throw new Failure(
    'outcome-unknown',
    `the remaining tasks need a hidden value that is lost: ${values}. Nothing was changed`,
    {
      hint: `the journal keeps no secrets. Run the playbook again if the completed tasks must get the same value as the remaining ones. Otherwise: ${command}`,
      next: [command],
    },
  );
}

async function findNeededValue(plan: Plan, own: Assembly, assemble: Assemble): Promise<Lost | undefined> {
  const { deps, connections } = own.pass;
  const emit = (): void => {};
  const options = { check: true, isBlind: true, hosts: hostsOf(plan), connections, emit };
  const { pass, resumption } = assemble({ ...deps, emit }, options);
  resumption.lookAhead = lookAhead;
  const thrown = await runPlays(plan, pass).then(() => undefined, faultOf);
  const failures = [thrown, pass.halted(false), ...pass.failedHosts.values()].map(fault => fault?.failure);
  return failures.find(failure => failure instanceof ValueLost)?.lost;
}

const LATER = new Unknown('a later task');

/** Throws `ValueLost` if one of the steps may use a lost value. */
function lookAhead(steps: readonly Step[], outer: Names): void {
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
    const settings = [...inheritedSettings, ...ownSettings].map(({ name }) => step[name]);
    for (const template of [args, ...environment, ...settings]) throwIfLost(evaluate(template, names));
    evaluate(loop?.list, names);
    const withResult = withRegister(step, names, { [OTHER_FIELDS]: LATER });
    for (const condition of [...until, ...changedWhen, ...failedWhen, ...(loop?.breakWhen ?? [])])
      evaluate(condition, withResult);
  }
}

/** A name that is undefined may still be set. Other errors are left to the task. */
function evaluate(template: Template | undefined, names: Names): Value {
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
