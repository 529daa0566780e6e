// The fact `env` of a local host repeats the environment of quorate itself, which may hold any token. So the journal has
// only the names of those variables, and a resume fills in the values from its own environment.

import type { Where } from '../../../core/event.ts';
import { isMap, type Value, type ValueMap } from '../../../core/value.ts';
import type { Pass } from '../state/pass.ts';

export function withoutOwnEnvironment(facts: ValueMap, { on, as }: Where, { deps, inventory }: Pass): ValueMap {
  if ((as?.connection ?? inventory.hosts.get(on)?.connection) !== 'local') return facts;
  return mapEnvironment(facts, (name, value) => (deps.machine?.env(name) === value ? null : value));
}

export function withOwnEnvironment(facts: ValueMap, { deps }: Pass): ValueMap {
  return mapEnvironment(facts, (name, value) => value ?? deps.machine?.env(name));
}

/** Replaces each variable of the fact `env`, and leaves out those that become undefined. */
function mapEnvironment(facts: ValueMap, replace: (name: string, value: Value) => Value | undefined): ValueMap {
  const { ansible_facts: gathered = null } = facts;
  if (!isMap(gathered) || gathered.env === undefined || !isMap(gathered.env)) return facts;
  const variables = Object.entries(gathered.env).flatMap(([name, value]) => {
    const replaced = replace(name, value);
    return replaced === undefined ? [] : [[name, replaced] as const];
  });
  return { ...facts, ansible_facts: { ...gathered, env: Object.fromEntries(variables) } };
}
