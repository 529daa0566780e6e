// Finds the secrets in variables. A value that cannot be evaluated yet is left out, and its task reports any error.

import { connectionVarNames } from '../../../core/ansible/connection-vars.ts';
import { secretArguments } from '../../../core/commands/secret-arguments.ts';
import type { Inventory } from '../../../core/inventory.ts';
import { unlessFailure } from '../../../core/limits/or-nothing.ts';
import {
  type Include,
  type Plan,
  type Play,
  type RoleScope,
  type Step,
  sectionsOf,
  stepsOf,
  type Task,
} from '../../../core/plan.ts';
import { isMap, type Json, Unknown, unknownIn } from '../../../core/value.ts';
import type { RunDeps } from '../../run-deps.ts';
import { iterationsOf } from './loop.ts';
import { VariableScope, valuesLayer, varsLayer } from './scope.ts';
import { jsonOf } from './values.ts';

/**
 * Returns the known values of a role's secret arguments. Overridden values are included, because the journal stores the
 * files that contain them.
 */
export function secretsOfRole(
  { argumentSpecs, defaults, vars, params, blockVars }: RoleScope,
  names: VariableScope,
): readonly Json[] {
  if (!argumentSpecs) return [];
  return [
    ...secretArguments(argumentSpecs, name => unlessFailure(() => names.get(name))),
    ...[defaults, vars, params, blockVars].flatMap(layer =>
      secretArguments(argumentSpecs, name => unlessFailure(() => layer.get(name)?.render(names))),
    ),
  ];
}

/**
 * The secrets of a plan that are known before the run: params declared secret, and secret arguments of roles. Those
 * that depend on tasks are added when their role is entered.
 */
export function secretsOfPlan({ plays }: Plan, inventory: Inventory): readonly Json[] {
  const playSecrets = plays.flatMap(play => [
    ...play.secretParams.map(name => play.params[name] ?? null),
    ...writtenPasswords(play),
    ...(mayHaveSecrets(play) ? play.hosts.flatMap(host => secretsOnHost(play, host, inventory)) : []),
  ]);
  const passwords = [...inventory.hosts.values()].flatMap(host => [
    host.becomePassword,
    host.etcdVars?.etcdctl_password,
  ]);
  return [...playSecrets, ...new Set(passwords.filter(password => password !== undefined))];
}

const PASSWORD_NAMES = Object.keys(connectionVarNames).filter(name => connectionVarNames[name] === 'becomePassword');

/** Returns the sudo passwords that are set in the variables of a play and its steps. */
function writtenPasswords(play: Play): readonly Json[] {
  const playVars = [play.roleDefaults, play.vars, play.fileVars, play.roleVars].flatMap(vars => vars ?? []);
  const stepVars = [...stepsOf([...play.tasks, ...play.handlers])].map(step => step.vars);
  const templates = [...playVars, ...stepVars].flatMap(vars => PASSWORD_NAMES.flatMap(name => vars.get(name) ?? []));
  const names = new VariableScope(new Map(), [
    ...playVars.flatMap(vars => varsLayer('play', vars)),
    valuesLayer('params', play.params),
  ]);
  return templates.map(template => jsonOf(unlessFailure(() => template.render(names)) ?? null));
}

function mayHaveSecrets({ tasks, handlers }: Play): boolean {
  const inSteps = (steps: readonly Step[]): boolean =>
    steps.some(step => {
      if (step.kind === 'task')
        return step.module.secretsIn !== undefined || step.roles?.some(role => role.argumentSpecs);
      if (step.kind === 'include') return step.role?.argumentSpecs !== undefined || inSteps(step.body);
      return step.kind === 'block' && inSteps(sectionsOf(step));
    });
  return inSteps([...tasks, ...handlers]);
}

function secretsOnHost(play: Play, name: string, { hosts }: Inventory): readonly Json[] {
  const { vars = {}, templates = new Map() } = hosts.get(name) ?? {};
  const names = new VariableScope(new Map([['inventory_hostname', () => name]]), [
    ...varsLayer('role-defaults', play.roleDefaults ?? new Map()),
    valuesLayer('hosts-beside-playbook', vars),
    ...varsLayer('hosts-beside-playbook', templates),
    ...varsLayer('play', play.vars),
    ...varsLayer('vars-files', play.fileVars ?? new Map()),
    ...varsLayer('role-vars', play.roleVars ?? new Map()),
    valuesLayer('params', play.params),
  ]);
  return secretsIn([...play.tasks, ...play.handlers], names);
}

function secretsIn(steps: readonly Step[], names: VariableScope): readonly Json[] {
  return steps.flatMap(step => {
    switch (step.kind) {
      case 'block': {
        const inner = names.with(...varsLayer('block', step.vars));
        return secretsIn(sectionsOf(step), inner);
      }
      case 'include':
        return knownIterations(step, names).flatMap(iteration => {
          const includeScope = iteration.with(...varsLayer(step.mode === 'import' ? 'block' : 'handed', step.vars));
          const inner = step.role ? includeScope.inRole(step.role) : includeScope;
          return [...(step.role ? secretsOfRole(step.role, inner) : []), ...secretsIn(step.body, inner)];
        });
      case 'task':
        return knownIterations(step, names).flatMap(iteration => secretsOfTask(step, iteration));
      default:
        return [];
    }
  });
}

/**
 * Returns the secrets in a task's parameters. For a handler, it includes the secrets of the roles that the handler
 * belongs to.
 */
function secretsOfTask({ module, args, vars, roles = [] }: Task, names: VariableScope): readonly Json[] {
  const scopes = roles.map((_, i) => roles.slice(0, i + 1).reduce((inner, role) => inner.inRole(role), names));
  const roleSecrets = roles.flatMap((role, i) => secretsOfRole(role, scopes[i] ?? names));
  const inner = (scopes.at(-1) ?? names).with(...varsLayer('task', vars));
  const params = module.secretsIn && unlessFailure(() => args.render(inner));
  const known = params === undefined || unknownIn(params) ? null : jsonOf(params);
  return [...roleSecrets, ...(isMap(known) ? (module.secretsIn?.(known) ?? []) : [])];
}

/** Returns the variable scope of each loop iteration, or just the outer scope if the items are not known yet. */
function knownIterations({ loop }: Include | Task, names: VariableScope): readonly VariableScope[] {
  const iterations = loop && unlessFailure(() => iterationsOf(loop, names));
  return iterations === undefined || iterations instanceof Unknown
    ? [names]
    : iterations.map(iteration => iteration.names);
}

/** Returns the variables that are visible inside a role, and masks the role's secrets from now on. */
export function enterRole(role: RoleScope, names: VariableScope, { hide }: Pick<RunDeps, 'hide'>): VariableScope {
  const inside = names.inRole(role);
  for (const secret of secretsOfRole(role, inside)) hide(secret);
  return inside;
}
