import type { Task } from '../../../core/plan.ts';
import { mergedTemplate, type Scope, type Template } from '../../../core/template.ts';
import { isMap, Unknown, type Value } from '../../../core/value.ts';
import type { Pass } from '../state/pass.ts';

interface Including {
  readonly task: Task;
  readonly names: Scope;
  readonly pass: Pass;
}

/** Sets the variables of a file for a host. */
export function includeVars({ task, names, pass }: Including, host: string, file: string): void {
  const hostVars = pass.variables.includedVarsOf(host);
  for (const [name, template] of task.included?.from(file, names) ?? []) {
    const earlier = pass.deps.machine?.mergesMaps ? hostVars.get(name) : undefined;
    hostVars.set(name, earlier ? mergedTemplate(earlier, template) : template);
  }
}

/** Sets the variables again for a task that an earlier process completed. In a simulation, the file may be unknown. */
export function restoreIncludedVars(execution: Including, host: string, result: Value): void {
  const { task, pass } = execution;
  if (!task.included) return;
  const files = isMap(result) ? result.ansible_included_var_files : result;
  if (Array.isArray(files)) for (const file of files) includeVars(execution, host, String(file));
  else if (files instanceof Unknown) forgetIncludedVars(task, host, files, pass);
}

/** Check mode: marks all variables that the task may set as unknown, because the task or its file is unknown. */
export function forgetIncludedVars({ included, span }: Task, host: string, unknown: Unknown, pass: Pass): void {
  const template: Template = { span, literal: false, uses: () => [], render: () => unknown };
  const hostVars = pass.variables.includedVarsOf(host);
  for (const name of included?.names ?? []) hostVars.set(name, template);
}
