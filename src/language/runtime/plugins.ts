import { isList, isMap, Unknown, type Value, type ValueMap } from '../../core/value.ts';
import { anything } from '../types/types.ts';
import type { Call } from './call.ts';
import type { LookupSpec } from './lookups/lookup.ts';
import type { FilterSpec, ParameterSpec, TestSpec } from './signature.ts';
import { truthy } from './text.ts';

/**
 * The spec fields shared by all plugins. Any filter, test or lookup that quorate lacks may be a plugin, which is
 * executed on the local machine during a run.
 */
const common = {
  summary: 'A plugin.',
  examples: [],
  parameters: [{ name: 'arguments', type: anything, takes: 'rest-named' }] satisfies readonly ParameterSpec[],
  input: anything,
  usesMachine: () => true,
};

export function pluginFilter(name: string): FilterSpec {
  return {
    ...common,
    name,
    returns: () => anything,
    apply: call => run('filter', call, [call.exactInput, ...call.rest()]),
  };
}

export function pluginTest(name: string): TestSpec {
  return { ...common, name, holds: call => truthy(run('test', call, [call.exactInput, ...call.rest()])) };
}

export function pluginLookup(name: string): LookupSpec {
  const { summary, usesMachine } = common;
  return {
    name,
    summary,
    usesMachine: usesMachine(),
    takesAnyOption: true,
    example: '',
    find(call) {
      const found = run('lookup', call, call.rest());
      return isList(found) || isMap(found) ? found : [found];
    },
  };
}

/** The commonly needed variables that are passed to plugins. Evaluating others could itself require plugins. */
const VARIABLES = [
  'inventory_hostname',
  'inventory_hostname_short',
  'inventory_dir',
  'inventory_file',
  'group_names',
  'groups',
  'playbook_dir',
  'role_path',
  'role_name',
  'ansible_check_mode',
];

function run(kind: 'filter' | 'test' | 'lookup', call: Call, positional: readonly Value[]): Value {
  const { scope, from } = call.context;
  const known = VARIABLES.flatMap((name): readonly [string, Value][] => {
    const value = scope.get(name);
    return value === undefined || value instanceof Unknown ? [] : [[name, value]];
  });
  const variables: ValueMap = Object.fromEntries(known);
  return call.machine().plugin({ kind, name: call.name, positional, named: call.named(), variables, from });
}
