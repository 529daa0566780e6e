import { connectionVarNames, readConnectionVar } from '../../core/ansible/connection-vars.ts';
import { Failure } from '../../core/failure.ts';
import type { ConnectionVars } from '../../core/inventory.ts';
import type { Machine, Scope, Template } from '../../core/template.ts';
import { type Json, Unknown, type Value } from '../../core/value.ts';
import type { Findings } from '../syntax/findings.ts';
import type { Vars } from './parsed-inventory.ts';

interface HostVars {
  readonly values: Readonly<Record<string, Json>>;
  readonly templates: ReadonlyMap<string, Template>;
}

/** Derives a host's connection settings from its Ansible variables. Their expressions can use the host's own vars. */
export function connectionVarsOf(
  host: string,
  vars: Vars,
  hostVars: HostVars,
  found: Findings,
  machine?: Machine,
): ConnectionVars {
  let reached: ConnectionVars = {};
  for (const name of Object.keys(connectionVarNames)) {
    const entry = vars.get(name);
    if (!entry) continue;
    const wrong = (message: string, hint: string) =>
      found.error('invalid-inventory', entry.value.span, message, { hint, doubt: 'unsupported' });
    const value = renderHostVar(name, host, hostVars, machine, wrong);
    // Skip values that are unknown during linting, such as the result of a lookup.
    if (value === undefined || value instanceof Unknown) continue;
    const read = readConnectionVar(name, value);
    if ('wanted' in read) {
      wrong(`\`${name}\` must be ${read.wanted}`, read.hint);
      continue;
    }
    reached = { ...reached, ...read };
    if (read.unsupportedConnection === undefined || !found.isFirst(`connection ${value}`)) continue;
    const message = `${host} cannot be reached: quorate has no connection \`${value}\``;
    found.warning('invalid-inventory', entry.value.span, message, {
      hint: 'this holds for every host with that connection; quorate has only `ssh` and `local`',
    });
  }
  return reached;
}

/** Renders a host variable using only the inventory. */
export function renderHostVar(
  name: string,
  host: string,
  { values, templates }: HostVars,
  machine: Machine | undefined,
  wrong: (message: string, hint: string) => void,
): Value | undefined {
  const rendering = new Set<string>();
  const scope: Scope = {
    machine,
    get: wanted => {
      if (wanted === 'inventory_hostname') return host;
      const template = templates.get(wanted);
      if (!template) return Object.hasOwn(values, wanted) ? values[wanted] : undefined;
      if (rendering.has(wanted)) return undefined;
      rendering.add(wanted);
      try {
        return template.render(scope);
      } finally {
        rendering.delete(wanted);
      }
    },
  };
  try {
    return scope.get(name);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    // A play or `-e` may still define the missing name, and each task evaluates the variable again. The address is the
    // exception, because the guards need it too.
    if (error.code === 'undefined-name' && connectionVarNames[name] !== 'address') return undefined;
    wrong(
      `\`${name}\` of ${host}: ${error.message}`,
      'how a host is reached is worked out from the vars of the inventory',
    );
    return undefined;
  }
}
