import { Failure } from '../../../core/failure.ts';
import type { Task } from '../../../core/plan.ts';
import type { Scope } from '../../../core/template.ts';
import { Unknown } from '../../../core/value.ts';
import { executionHost, loginOf } from '../hosts/login.ts';
import { scopeOfDelegate } from '../state/host-context.ts';
import { textOf } from '../variables/values.ts';
import type { Execution } from './execution.ts';

export type Target = ReturnType<typeof executionHost>;

/**
 * Resolves the machine and login for a task aimed at `name`, which is its own host or its `delegate_to`. Throws
 * Failure.
 */
export function targetOn(execution: Execution, name: string): Target | Unknown {
  const { task, names, where, pass } = execution;
  const host = pass.inventory.hosts.get(name);
  // A control module needs no connection, and may be about to set the variables for one.
  if (!host || task.module.kind === 'control') return { on: name };
  const hostScope = name === where.host ? names : names.onHost(scopeOfDelegate(execution, name));
  const taskLogin = loginOf(task, names, host, hostScope.withoutLogin());
  if (taskLogin instanceof Unknown) return taskLogin;
  const target = executionHost(host, taskLogin.login, pass.inventory);
  if (taskLogin.becomePassword !== undefined) {
    pass.deps.hide(taskLogin.becomePassword);
    pass.connections.becomePasswords.set(target.on, taskLogin.becomePassword);
  }
  return target;
}

/** Returns the host of `delegate_to`, or undefined if that is omitted or empty. Throws Failure `invalid-value`. */
export function delegateOf({ delegateTo }: Task, names: Scope): string | Unknown | undefined {
  if (!delegateTo) return undefined;
  const value = delegateTo.render(names);
  if (value === null || value === '') return undefined;
  if (typeof value === 'string' || value instanceof Unknown) return value;
  throw new Failure('invalid-value', `delegate_to needs the name of a host, not ${textOf(value)}`, {
    span: delegateTo.span,
  });
}
