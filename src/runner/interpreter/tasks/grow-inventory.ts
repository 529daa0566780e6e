import { formOf, isForm, mapWithForm } from '../../../core/ansible/forms.ts';
import type { RunEffect } from '../../../core/modules/run-effect.ts';
import { isMap, type Value, type ValueMap } from '../../../core/value.ts';
import type { Pass } from '../state/pass.ts';
import type { RunInventory } from '../variables/run-inventory.ts';

type InventoryAddition =
  | Extract<RunEffect, { kind: 'join-group' }>
  | (Omit<Extract<RunEffect, { kind: 'add-host' }>, 'vars'> & { readonly vars: ValueMap });

interface AdditionResult {
  readonly changed: boolean;
  /** The result in the format of Ansible's `add_host` and `group_by`. */
  readonly result: ValueMap;
}

/** Adds a host or a group to the inventory of the run. */
export function growInventory(
  effect: InventoryAddition,
  host: string,
  { inventory, connections }: Pass,
): AdditionResult {
  const name = effect.kind === 'join-group' ? host : effect.name;
  const outcome = effect.kind === 'join-group' ? joinGroup(effect, host, inventory) : addHost(effect, inventory);
  const added = outcome.changed ? inventory.hosts.get(name) : undefined;
  if (added) connections.addHost(added);
  return outcome;
}

function joinGroup(
  { group, parents }: Extract<InventoryAddition, { kind: 'join-group' }>,
  host: string,
  inventory: RunInventory,
) {
  const joined = [
    inventory.joinGroup(host, group),
    ...parents.filter(parent => parent !== 'all').map(parent => inventory.addChildGroup(parent, group)),
  ];
  return { changed: joined.includes(true), result: { add_group: group, parent_groups: parents } };
}

function addHost(
  { name, groups, vars }: Extract<InventoryAddition, { kind: 'add-host' }>,
  inventory: RunInventory,
): AdditionResult {
  const changes = [inventory.addHost(name, vars), ...groups.map(group => inventory.joinGroup(name, group))];
  // The journal keeps a result as JSON, from which a resume adds the host again.
  const form = formOf(vars);
  const added = { host_name: name, groups, host_vars: vars, ...(form ? { host_vars_form: form } : {}) };
  return { changed: changes.includes(true), result: { add_host: added } };
}

/** On resume, replays an `add_host` or `group_by` from its recorded result. */
export function restoreInventoryAddition(host: string, result: Value, pass: Pass): void {
  if (!isMap(result)) return;
  const { add_host: added, add_group: group, parent_groups: parents } = result;
  if (typeof group === 'string') {
    growInventory({ kind: 'join-group', group, parents: textsIn(parents) }, host, pass);
  }
  if (added === undefined || !isMap(added)) return;
  const { host_vars: json = {}, host_vars_form: form } = added;
  const vars = isMap(json) ? mapWithForm(json, isForm(form) ? form : null) : {};
  growInventory({ kind: 'add-host', name: String(added.host_name), groups: textsIn(added.groups), vars }, host, pass);
}

const textsIn = (value: Value | undefined): readonly string[] => (Array.isArray(value) ? value.map(String) : []);

/** Rereads the inventory, and reapplies the hosts and groups that tasks have added. Throws Failure. */
export async function refreshInventory({ deps, inventory, connections }: Pass): Promise<void> {
  const current = await deps.readInventory?.();
  if (!current) return;
  inventory.replace(current);
  for (const host of inventory.hosts.values()) connections.addHost(host);
}
