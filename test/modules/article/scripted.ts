// For the abilities of a module that the format of the cases has no field for, such as those that a dry run uses.
import type { Host } from '../../../src/core/host.ts';
import type { Module } from '../../../src/core/module.ts';
import type { Validate } from '../../../src/core/validate.ts';
import { compileParams } from '../../../src/sdk/custom/params.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import type { Params } from './memory-run.ts';

export type Scene = Omit<ModuleCase, 'name' | 'expect'>;

const validators = new Map<Module, Validate>();

export function withDefaults(module: Module, given: Params): Params {
  const validate = validators.get(module) ?? compileParams(module.params);
  validators.set(module, validate);
  const params = structuredClone(given);
  const [error] = validate(params);
  if (error) throw new Error(`${error.path.join('.')} ${error.message}`);
  return params;
}

/** Returns the arguments for the module's `observe`. */
export function argumentsFor(module: Module, scene: Scene): [host: Host, params: Params] {
  return [scriptedHost({ name: '', expect: {}, ...scene }).host, withDefaults(module, scene.params)];
}

/** Returns the case with this name, so that a test can check more of it. */
export function caseNamed(cases: readonly ModuleCase[], name: string): ModuleCase {
  const found = cases.find(one => one.name === name);
  if (!found) throw new Error(`there is no case "${name}"`);
  return found;
}
