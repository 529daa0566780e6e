import { unlessFailure } from '../../../core/limits/or-nothing.ts';
import type { Task } from '../../../core/plan.ts';
import { sourceText } from '../../../core/source.ts';
import { computedTemplate, mergedTemplate, type Scope } from '../../../core/template.ts';
import { isMap, Unknown, type Value, type ValueMap } from '../../../core/value.ts';
import type { Pass } from '../state/pass.ts';

interface IncludeVarsContext {
  readonly task: Task;
  readonly names: Scope;
  readonly pass: Pass;
}

/** Sets the variables of a file for a host. */
export function includeVars({ task, names, pass }: IncludeVarsContext, host: string, file: string): void {
  const hostVars = pass.variables.includedVarsOf(host);
  for (const [name, template] of task.included?.from(file, names) ?? []) {
    const earlier = pass.deps.machine?.mergesMaps ? hostVars.get(name) : undefined;
    hostVars.set(name, earlier ? mergedTemplate(earlier, template) : template);
  }
}

/**
 * Builds the result of `include_vars`, which contains the variables only if it is registered. A variable that cannot be
 * evaluated yet appears as its source text.
 */
export function includedVarsResult({ task, names }: IncludeVarsContext, file: string): ValueMap {
  const files = { ansible_included_var_files: [file] };
  if (task.register === undefined) return files;
  const variables = [...(task.included?.from(file, names) ?? [])].map(
    ([name, template]) => unlessFailure(() => [name, template.render(names)]) ?? [name, sourceText(template.span)],
  );
  return { ...files, ansible_facts: Object.fromEntries(variables) };
}

/** Sets the variables again for a task that an earlier process completed. In a simulation, the file may be unknown. */
export function restoreIncludedVars(execution: IncludeVarsContext, host: string, result: Value): void {
  const { task, pass } = execution;
  if (!task.included) return;
  const files = isMap(result) ? result.ansible_included_var_files : result;
  if (Array.isArray(files)) for (const file of files) includeVars(execution, host, String(file));
  else if (files instanceof Unknown) forgetIncludedVars(task, host, files, pass);
}

/** Check mode: marks all variables that the task may set as unknown, because the task or its file is unknown. */
export function forgetIncludedVars({ included, span }: Task, host: string, unknown: Unknown, pass: Pass): void {
  const template = computedTemplate(span, () => unknown);
  const hostVars = pass.variables.includedVarsOf(host);
  for (const name of included?.names ?? []) hostVars.set(name, template);
}
