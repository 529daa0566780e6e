import type { Handler, Include, Task } from '../../../core/plan.ts';
import type { Scope } from '../../../core/template.ts';
import { isList, isMap, Unknown } from '../../../core/value.ts';
import type { Faults } from '../fault.ts';
import {
  type HostContext,
  hostContexts,
  type RunStep,
  type RunSteps,
  type StepContext,
} from '../state/host-context.ts';
import type { ExecutionResult } from '../tasks/result.ts';
import type { RoleInclude } from '../variables/role-includes.ts';
import { stepName } from '../variables/step-name.ts';
import { textOf } from '../variables/values.ts';
import { countFailures } from './count-failures.ts';

/**
 * Returns the handlers that a task notifies with this result. In check mode this includes handlers that it might
 * notify, because they belong to the planned changes. Throws Failure `unknown-handler` if a name computed at run time
 * matches no handler.
 */
export function notifiedBy(
  { notify, notifyLate = [], loop }: Task,
  { register, itemNames }: ExecutionResult,
  { play }: StepContext,
  names: Scope,
): readonly Handler[] {
  if (notify.length + notifyLate.length === 0) return [];
  const changed = register instanceof Unknown || (isMap(register) && isTrueOrUnknown(register.changed));
  if (!changed) return [];
  // As in Ansible, if one item of a loop makes a change, all items that ran notify their handlers.
  const scopes = itemNames ?? [names];
  const late = notifyLate.flatMap(({ names: template, idsOf }) => {
    const needsItem = loop !== undefined && template.uses().some(({ name }) => name === loop.variable);
    // In check mode, the list of a loop can be unknown.
    if (needsItem && names.get(loop.variable) === undefined && !itemNames) return [];
    return scopes.flatMap(scope => {
      const named = template.render(scope);
      if (named instanceof Unknown) return [];
      return (isList(named) ? named : [named]).flatMap(name => idsOf(textOf(name), names));
    });
  });
  const ids = new Set([...notify, ...late]);
  return play.handlers.filter(handler => ids.has(handler.id));
}

/** Renders a handler's name with a host's variables. */
export function handlerName(handler: Handler, names: Scope): string {
  return stepName(handler, handler.kind === 'task' ? handler.module.name : handler.file, names);
}

function isTrueOrUnknown(value: unknown): boolean {
  return value === true || value instanceof Unknown;
}

/** Wraps the function that runs the steps of an include, so that the handlers of an included role get its variables. */
export function notingRole(include: Include, { runState, within }: StepContext, enter: RunSteps): RunSteps {
  return (steps, contexts, inside) => {
    for (const { host, names } of contexts) runState.notifiedHandlers.includes.enter(include, within, host, names);
    return enter(steps, contexts, inside);
  };
}

/** Adds the variables of a handler's roles to a host's, beginning with those of the include that has brought it. */
function inRolesOf(
  { roles = [] }: Handler,
  context: HostContext,
  include: RoleInclude | undefined,
  { runState }: StepContext,
): HostContext {
  const inner = roles.slice(roles.findLastIndex(({ name }) => name === include?.role) + 1);
  const names = inner.reduce((outer, role) => runState.enterRole(role, outer), include?.names ?? context.names);
  return { ...context, names };
}

/**
 * Runs the notified handlers on these hosts, in the order in which the play lists them. They see the variables of the
 * play and of their roles, not those in scope at the flush. Interrupted handlers remain notified, for a resume.
 */
export async function runHandlers(hosts: readonly string[], stepContext: StepContext, run: RunStep): Promise<Faults> {
  const { play, runState } = stepContext;
  const faults: Faults = new Map();
  for (const handler of play.handlers) {
    const pending = hosts.filter(host => !faults.has(host) && runState.notifiedHandlers.has(handler, host));
    if (pending.length === 0) continue;
    const done = new Set(pending.filter(host => runState.notifiedHandlers.isRecalled(handler, host)));
    const handlerStepContext = { ...stepContext, within: [], conditions: [], ...(play.forceHandlers ? { done } : {}) };
    const runs = new Map(pending.map(host => [host, runState.notifiedHandlers.runsOf(handler, host)]));
    // A handler that is notified again, even by itself, runs at the next flush.
    for (const host of pending) runState.notifiedHandlers.done(handler, host);
    for (let round = 0; ; round += 1) {
      const due = pending.filter(host => !faults.has(host) && round < (runs.get(host)?.length ?? 0));
      if (due.length === 0) break;
      const handlerHosts = hostContexts(stepContext, due).map(context =>
        inRolesOf(handler, context, runs.get(context.host)?.[round], stepContext),
      );
      for (const [host, fault] of await run(handler, handlerHosts, handlerStepContext)) faults.set(host, fault);
      countFailures(faults, handler, stepContext);
      // A failed handler stays notified for a resume, unless its failure is rescued.
      for (const { host, names } of handlerHosts) {
        if (!faults.has(host) || stepContext.rescued) continue;
        runState.notifiedHandlers.notify(handler, host, handlerName(handler, names), !done.has(host));
      }
    }
  }
  return faults;
}
