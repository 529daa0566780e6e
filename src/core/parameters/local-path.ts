import { posix } from 'node:path';
import type { Module } from '../module.ts';
import type { Json } from '../value.ts';
import { parametersOf } from './convert.ts';

type Params = Readonly<Record<string, Json>>;

/**
 * Resolves the relative paths in `x-quorate-beside-playbook` parameters against the playbook's folder. `~/x` is left
 * unchanged.
 */
export function withPathsBeside(folder: string, module: Pick<Module, 'params'>, params: Params): Params {
  const parameters = parametersOf(module);
  const entries = Object.entries(params).map(([name, value]): [string, Json] => {
    const isRelative = typeof value === 'string' && !/^[/~$]/.test(value);
    return [name, isRelative && parameters[name]?.['x-quorate-beside-playbook'] ? posix.join(folder, value) : value];
  });
  return Object.fromEntries(entries);
}
