import { Failure, Undefined } from '../../../core/failure.ts';
import { VARIABLE_NAME } from '../../../core/host.ts';
import { withoutOmitted } from '../../../core/parameters/omit.ts';
import type { Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import type { Scope, Template } from '../../../core/template.ts';
import { ExactNumber, isList, isMap, OMIT, Unknown, type Value } from '../../../core/value.ts';
import type { Environment } from '../hosts/host.ts';
import { textOf } from '../variables/values.ts';

/**
 * The environment variables for a task's commands, from its own `environment` and the inherited ones; the innermost
 * wins. Throws Failure `invalid-value` if a value is neither a string nor a number.
 */
export function environmentOf({ environment = [], module }: Task, scope: Scope): Environment | Unknown {
  const variables: Record<string, string> = {};
  const render = module.setsFacts === true ? renderDefinedEntries : (template: Template) => template.render(scope);
  for (const template of environment) {
    const value = withoutOmitted(render(template, scope));
    if (value === OMIT || !value) continue;
    for (const map of isList(value) ? value : [value]) {
      if (map instanceof Unknown) return map;
      if (!isMap(map)) throw invalid(`environment must be a map of variables, not ${textOf(map)}`, template.span);
      for (const [name, variable] of Object.entries(map)) {
        if (variable instanceof Unknown) return variable;
        variables[name] = variableText(name, variable, template.span);
      }
    }
  }
  return variables;
}

/**
 * Renders the environment for gathering facts, omitting entries that need those facts, such as `PATH: "{{
 * ansible_env.PATH }}:/opt/bin"`.
 */
function renderDefinedEntries(template: Template, scope: Scope): Value {
  try {
    return template.render(scope);
  } catch (error) {
    if (!(error instanceof Undefined)) throw error;
    const { entries } = template;
    return entries
      ? Object.fromEntries(entries.map(([name, value]) => [name, renderDefinedEntries(value, scope)]))
      : OMIT;
  }
}

function variableText(name: string, value: Value, span: Span): string {
  if (!VARIABLE_NAME.test(name)) throw invalid(`“${name}” cannot be the name of a variable`, span);
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || value instanceof ExactNumber) return String(value);
  // Format null and booleans as Python does.
  if (value === null) return 'None';
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  throw invalid(`the variable ${name} must be a string, not ${textOf(value)}`, span);
}

function invalid(message: string, span: Span): Failure {
  return new Failure('invalid-value', message, { span });
}

/**
 * Returns the environment for a module's commands. Only `command` and `shell` get `ETCDCTL_*`, because modules select
 * the cluster with options and etcdctl rejects both together. They also keep the session's locale, as in Ansible,
 * unlike modules that parse their output.
 */
export function moduleVariables({ module }: Task, variables: Environment): Environment {
  if (module.kind === 'act' && module.freeForm !== undefined) return { LC_ALL: '', ...variables };
  const filtered = Object.fromEntries(Object.entries(variables).filter(([name]) => !name.startsWith('ETCDCTL_')));
  return filtered.PATH === undefined ? filtered : { ...filtered, PATH: withSystemFolders(filtered.PATH) };
}

/**
 * Adds the system folders to PATH. Our modules need `sh` and `cat`, but roles may omit them because Ansible's need only
 * Python.
 */
function withSystemFolders(path: string): string {
  const folders = path.split(':');
  return [...folders, ...['/usr/bin', '/bin'].filter(folder => !folders.includes(folder))].join(':');
}
