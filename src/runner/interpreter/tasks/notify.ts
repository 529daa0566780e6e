import type { Handler, Task } from '../../../core/plan.ts';
import type { Scope } from '../../../core/template.ts';
import { isList, isMap, OMIT, Unknown } from '../../../core/value.ts';
import type { ExecutionResult } from '../result.ts';
import type { StepContext } from '../state/host-context.ts';
import { stepName } from '../variables/step-name.ts';
import { textOf } from '../variables/values.ts';

/**
 * Returns the handlers that a task notifies with this result. In check mode this includes handlers that it might
 * notify, because they belong to the planned changes. Throws Failure `unknown-handler` if a name computed at run time
 * matches no handler.
 */
export function notifiedBy(
  { notify, notifyLate = [], loop }: Task,
  result: ExecutionResult,
  { play }: StepContext,
  names: Scope,
): readonly Handler[] {
  if (notify.length + notifyLate.length === 0 || !notifies(result)) return [];
  const { itemNames } = result;
  // As in Ansible, if one item of a loop makes a change, all items that ran notify their handlers.
  const scopes = itemNames ?? [names];
  const late = notifyLate.flatMap(({ names: template, idsOf }) => {
    const needsItem = loop !== undefined && template.uses().some(({ name }) => name === loop.variable);
    // In check mode, the list of a loop can be unknown.
    if (needsItem && names.get(loop.variable) === undefined && !itemNames) return [];
    return scopes.flatMap(scope => {
      const named = template.render(scope);
      if (named instanceof Unknown) return [];
      return (isList(named) ? named : [named])
        .filter(name => name !== OMIT)
        .flatMap(name => idsOf(textOf(name), names));
    });
  });
  const ids = new Set([...notify, ...late]);
  return play.handlers.filter(handler => ids.has(handler.id));
}

/** A failure notifies nothing, even if it is ignored or rescued. As in Ansible, one failed item silences its whole loop. */
function notifies({ register, fault, status }: ExecutionResult): boolean {
  if (fault || status === 'ignored') return false;
  return register instanceof Unknown || (isMap(register) && isTrueOrUnknown(register.changed));
}

/** Renders a handler's name with a host's variables. */
export function handlerName(handler: Handler, names: Scope): string {
  return stepName(handler, handler.kind === 'task' ? handler.module.name : handler.file, names);
}

function isTrueOrUnknown(value: unknown): boolean {
  return value === true || value instanceof Unknown;
}
