import { Failure, Undefined } from '../../core/failure.ts';
import { VARIABLE_NAME } from '../../core/host.ts';
import type { Task } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import type { Scope, Template } from '../../core/template.ts';
import { ExactNumber, isList, isMap, OMIT, Unknown, type Value } from '../../core/value.ts';
import { textOf, withoutOmitted } from '../values.ts';

export type Variables = Readonly<Record<string, string>>;

/**
 * The environment variables for a task's commands, from its own `environment` and the inherited ones; the innermost
 * wins. Throws Failure `invalid-value` if a value is neither a string nor a number.
 */
export function environmentOf({ environment = [], module }: Task, scope: Scope): Variables | Unknown {
  const variables: Record<string, string> = {};
  const render = module.setsFacts === true ? whereDefined : (template: Template) => template.render(scope);
  for (const template of environment) {
    const value = withoutOmitted(render(template, scope));
    if (value === OMIT) continue;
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
 * The environment in which facts are gathered, without what depends on these facts: `PATH: "{{ ansible_env.PATH }}:/opt/bin"`.
 */
function whereDefined(template: Template, scope: Scope): Value {
  try {
    return template.render(scope);
  } catch (error) {
    if (!(error instanceof Undefined)) throw error;
    const { entries } = template;
    return entries ? Object.fromEntries(entries.map(([name, value]) => [name, whereDefined(value, scope)])) : OMIT;
  }
}

function variableText(name: string, value: Value, span: Span): string {
  if (!VARIABLE_NAME.test(name)) throw invalid(`“${name}” cannot be the name of a variable`, span);
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || value instanceof ExactNumber) return String(value);
  // As Python writes them.
  if (value === null) return 'None';
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  throw invalid(`the variable ${name} must be a text, not ${textOf(value)}`, span);
}

function invalid(message: string, span: Span): Failure {
  return new Failure('invalid-value', message, { span });
}

/**
 * The variables that a module's own commands get. `ETCDCTL_*` variables only apply to commands in the playbook
 * (`command`, `shell`): modules select the cluster with options, and etcdctl refuses to combine the two. Those commands have the
 * language of the session, as in Ansible; modules read what theirs print.
 */
export function moduleVariables({ module }: Task, variables: Variables): Variables {
  if (module.kind === 'act' && module.freeForm !== undefined) return { LC_ALL: '', ...variables };
  const own = Object.fromEntries(Object.entries(variables).filter(([name]) => !name.startsWith('ETCDCTL_')));
  return own.PATH === undefined ? own : { ...own, PATH: withSystemFolders(own.PATH) };
}

/** Modules need `sh`, `cat` and the like where Ansible's need only Python, so roles may set a PATH without them. */
function withSystemFolders(path: string): string {
  const folders = path.split(':');
  return [...folders, ...['/usr/bin', '/bin'].filter(folder => !folders.includes(folder))].join(':');
}
