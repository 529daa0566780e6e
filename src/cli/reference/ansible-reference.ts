// Describes Ansible's modules for the reference and the editor schemas, from the table that lint uses.

import type { Module } from '../../core/module.ts';
import { parametersFineInAnsible } from '../../language/analysis/modules/parameter-doubts.ts';
import type { Schema } from '../../language/schemas/schema-walk.ts';
import { actions } from '../../modules/ansible/actions.ts';
import type { ModuleTraits, Parameter } from '../../modules/ansible/bridge.ts';
import { knownModules } from '../../modules/ansible/known-modules.ts';
import { ref } from './module-schema.ts';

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
function parameterSchema({ type = 'str', choices }: Parameter, checksChoices: boolean): Schema {
  if (type === 'bool') return ref('boolean');
  if (type !== 'str' || !choices) return {};
  return checksChoices ? { anyOf: [{ enum: choices }, ref('convertible')] } : ref('scalar');
}

/**
 * Returns the schema for an Ansible module's arguments in a task. The choices of a collection's module depend on the
 * version that a project installs, so only an editor gets them.
 */
export function ansibleArgs({ name, parameters }: ModuleTraits, isForEditors: boolean): Schema {
  const checksChoices = isForEditors || name.startsWith('ansible.builtin.');
  const documented = Object.entries(parameters).flatMap(([main, parameter]) =>
    [main, ...(parameter.aliases ?? [])].map(key => [key, parameterSchema(parameter, checksChoices)] as const),
  );
  const newer = parametersFineInAnsible(name).map(key => [key, {}] as const);
  const open = { type: 'object', properties: Object.fromEntries([...newer, ...documented]) };
  // `package` passes other parameters on to the package manager.
  const isClosed = documented.length > 0 && name !== 'ansible.builtin.package';
  return {
    description: `Runs Ansible's module ${name}.`,
    anyOf: [isClosed ? { ...open, additionalProperties: false } : open, ref('scalar')],
  };
}
