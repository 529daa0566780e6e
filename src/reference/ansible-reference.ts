// Describes Ansible's modules for the reference and the editor schemas, from the table that lint uses.

import type { Module } from '../core/module.ts';
import { parametersFineInAnsible } from '../language/analysis/modules/parameter-doubts.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import { actions } from '../modules/ansible/actions.ts';
import type { ModuleTraits, Parameter } from '../modules/ansible/bridge.ts';
import { knownModules } from '../modules/ansible/known-modules.ts';
import { ref } from './module-schema.ts';
import { forbidden } from './schema-dialects.ts';

/** Actions that control the playbook and are not modules. */
const NO_MODULE = /\.(?:meta|(?:import|include)_\w+)$/;

export interface AnsibleModule {
  /** The name as playbooks usually write it, without `ansible.builtin`. */
  readonly name: string;
  readonly traits: ModuleTraits;
}

/** Returns the known Ansible modules that quorate can run, except those that it implements natively. */
export function ansibleModules(native: readonly Module[]): readonly AnsibleModule[] {
  const own = new Set(native.map(({ name }) => name));
  return Object.values(knownModules)
    .filter(({ name, action }) => !action || Object.hasOwn(actions, name))
    .filter(({ name }) => !NO_MODULE.test(name))
    .map(traits => ({ name: traits.name.replace(/^ansible\.builtin\./, ''), traits }))
    .filter(({ name }) => !own.has(name));
}

/** Returns the schema of a parameter. Like Ansible, it accepts booleans and numbers written as strings. */
function parameterSchema({ type = 'str', choices }: Parameter): Schema {
  if (type === 'bool') return ref('boolean');
  return type === 'str' && choices ? { anyOf: [{ enum: choices }, ref('convertible')] } : {};
}

/** Keywords of a task that slip among its parameters by a wrong indentation, and that no module would choose as a name. */
const MISPLACED_KEYWORDS =
  '^(when|loop|loop_control|with_items|register|changed_when|failed_when|ignore_errors|delegate_to|run_once|become|become_user)$';

/**
 * Returns the schema for an Ansible module's arguments in a task. An editor checks them against the version that quorate
 * knows. A validator must also pass newer versions, so it checks only the known values of ansible-core's own modules.
 */
export function ansibleArgs({ name, parameters }: ModuleTraits, isForEditors: boolean): Schema {
  const documented = Object.entries(parameters).flatMap(([main, parameter]) =>
    [main, ...(parameter.aliases ?? [])].map(key => [key, parameterSchema(parameter)] as const),
  );
  const orScalar = (map: Schema): Schema => ({
    description: `Runs Ansible's module ${name}.`,
    anyOf: [{ type: 'object', ...map }, ref('scalar')],
  });
  if (!isForEditors) {
    const properties = Object.fromEntries(name.startsWith('ansible.builtin.') ? documented : []);
    const misplaced = forbidden('This is a keyword of the task; indent it like the name of the module.');
    const takesKeyword = documented.some(([key]) => new RegExp(MISPLACED_KEYWORDS).test(key));
    return orScalar({ properties, patternProperties: takesKeyword ? {} : { [MISPLACED_KEYWORDS]: misplaced } });
  }
  const newer = parametersFineInAnsible(name).map(key => [key, {}] as const);
  // `package` passes other parameters on to the package manager.
  const isOpen = documented.length === 0 || name === 'ansible.builtin.package';
  return orScalar({ properties: Object.fromEntries([...newer, ...documented]), additionalProperties: isOpen });
}
