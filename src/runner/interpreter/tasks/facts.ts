import { isLoginVariable } from '../../../core/ansible/connection-vars.ts';
import type { Where } from '../../../core/event.ts';
import type { Module } from '../../../core/module.ts';
import type { Task } from '../../../core/plan.ts';
import { isMap, LostValue, type Value, type ValueMap } from '../../../core/value.ts';
import type { AttemptContext } from './attempt-context.ts';
import type { Execution } from './execution.ts';

/** The host whose facts a task sets: the task's host, or with `delegate_facts` the one it is delegated to. */
export function factsHost({ delegateFacts }: Task, { host, on }: Where): string {
  return delegateFacts ? on : host;
}

/** Check mode: records the facts that the task would set, so that later uses are unknown instead of undefined. */
export function assumeFacts({ task, where, pass }: Execution, args: Value, instead?: Value): void {
  if (task.module.kind !== 'control' || !task.module.namesFacts || !isMap(args)) return;
  for (const [name, value] of Object.entries(args)) {
    const hostVars = pass.variables.hostVarsOf(factsHost(task, where));
    // If the task may be skipped, a lost value may remain.
    if (!instead || !(hostVars.get(name) instanceof LostValue)) hostVars.set(name, instead ?? value);
    pass.recorder?.factSet(where, name, instead ?? value);
  }
}

/** Adds Ansible's prefixed names to the result of `setup`, such as `ansible_hostname` for `hostname`. */
export function withAnsibleNames(result: ValueMap): ValueMap {
  const { ansible_facts: facts = {} } = result;
  if (!isMap(facts)) return result;
  const named = Object.entries(facts).map(
    ([name, value]) => [`ansible_${name.replace(/^ansible_/, '')}`, value] as const,
  );
  return { ...result, ansible_facts: { ...facts, ...Object.fromEntries(named) } };
}

/**
 * Matches the variables that control how, where and as whom tasks run. As in Ansible, facts returned by a host cannot
 * set them.
 */
const RESTRICTED = new RegExp(
  [
    '^(?:_ansible_.*|inventory_hostname|discovered_interpreter_\\w+|ansible_(?:facts|connection|host|port|user|password|executable',
    'pipelining|timeout|private_key_file|module_compression|delegated_vars|shell_\\w+|become.*|\\w+_interpreter',
    '(?:ssh|local|paramiko|winrm|psrp)_(?!host_key_)\\w+))$',
  ].join('|'),
);

const isRestricted = (name: string): boolean => RESTRICTED.test(name) || isLoginVariable(name);

/**
 * Merges the facts in a module's result into the host's facts. Returns the variables that were set, or undefined if the
 * result has no facts.
 */
export function addFacts(
  module: Module,
  { ansible_facts: returned }: ValueMap,
  { pass, task, where }: AttemptContext,
): ValueMap | undefined {
  if (!module.setsFacts || returned === undefined || !isMap(returned)) return undefined;
  const gathered = Object.fromEntries(Object.entries(returned).filter(([name]) => !isRestricted(name)));
  const host = factsHost(task, where);
  const known = pass.variables.hostVarsOf(host).get('ansible_facts');
  const named = Object.entries(gathered).map(([name, value]) => [name.replace(/^ansible_/, ''), value]);
  // In Ansible, `ansible_local` keeps its prefix inside `ansible_facts`.
  const local = named.flatMap(([name, value]) => (name === 'local' ? [['ansible_local', value]] : []));
  const earlier = known !== undefined && isMap(known) ? known : {};
  const all: ValueMap = { ...earlier, ...Object.fromEntries([...named, ...local]) };
  const variables = { ansible_facts: all, ...(module.setsFacts === 'as-named' ? gathered : {}) };
  for (const [name, value] of Object.entries(variables)) pass.variables.setFact(host, name, value);
  const kept = Object.fromEntries(Object.entries(all).filter(([, value]) => !(value instanceof LostValue)));
  return { ...variables, ansible_facts: kept };
}
