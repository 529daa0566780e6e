import { Failure, ValueLost } from '../../../core/failure.ts';
import { inheritedSettings, type Step, sectionsOf, taskOnlySettings } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { OTHER_FIELDS, Unknown, type Value } from '../../../core/value.ts';
import { type VariableScope, varsLayer } from '../../interpreter/variables/scope.ts';
import { throwIfLost, withRegister } from '../../interpreter/variables/values.ts';

const LATER = new Unknown('a later task');

/** Throws `ValueLost` if one of the steps may use a lost value. */
export function lookAhead(steps: readonly Step[], outer: VariableScope): void {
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
