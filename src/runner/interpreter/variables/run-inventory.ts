import type { Inventory, InventoryHost } from '../../../core/inventory.ts';
import type { ValueMap } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { jsonOf } from './values.ts';

/** The inventory of one pass: tasks such as `add_host` and `group_by` add hosts and groups to it. */
export class RunInventory implements Inventory {
  readonly origin: string;
  readonly hosts: Map<string, InventoryHost>;
  readonly groups: Map<string, readonly string[]>;
  readonly clusters?: NonNullable<Inventory['clusters']>;
  #base: Inventory;
  /** Hosts that tasks have added. */
  readonly #added = new Set<string>();
  /** The variables that tasks have added, by host. */
  readonly #vars = new Map<string, ValueMap>();
  /** Maps each group to the parent groups that tasks have added it to. */
  readonly #parents = new Map<string, ReadonlySet<string>>();
  /** Maps each host to the groups that tasks have added it to. */
  readonly #joined = new Map<string, ReadonlySet<string>>();

  constructor(given: Inventory) {
    this.#base = given;
    this.origin = given.origin;
    if (given.clusters) this.clusters = given.clusters;
    this.hosts = new Map(given.hosts);
    this.groups = new Map(given.groups);
  }

  /** Replaces the base inventory and reapplies the additions made by tasks. */
  replace(given: Inventory): void {
    this.#base = given;
    this.hosts.clear();
    this.groups.clear();
    for (const [name, host] of given.hosts) this.hosts.set(name, host);
    for (const [name, hosts] of given.groups) this.groups.set(name, hosts);
    for (const name of this.#added) this.#join(name, 'all');
    for (const [name, groups] of this.#joined) {
      if (!this.#added.has(name) && !given.hosts.has(name)) continue;
      for (const group of groups) this.#join(name, group);
    }
    for (const name of new Set([...this.#vars.keys(), ...this.#joined.keys()]))
      if (this.#added.has(name) || given.hosts.has(name)) this.#recomputeHost(name);
  }

  /** Adds a host, or adds variables to an existing one. Returns true if that changes anything. */
  addHost(name: string, vars: ValueMap): boolean {
    const isNew = !this.hosts.has(name);
    const known = this.hosts.get(name)?.vars ?? {};
    const differs = Object.entries(vars).some(([key, value]) => JSON.stringify(known[key]) !== JSON.stringify(value));
    if (!isNew && !differs) return false;
    this.#vars.set(name, { ...this.#vars.get(name), ...vars });
    if (isNew) this.#added.add(name);
    if (isNew) this.#join(name, 'all');
    this.#recomputeHost(name);
    return true;
  }

  /** Returns a host's literal variables. Values added by tasks keep type details that JSON would lose. */
  valuesOf(host: InventoryHost): ValueMap {
    return { ...withoutUndefined({ ansible_host: implicitAddress(host) }), ...host.vars, ...this.#vars.get(host.name) };
  }

  /** Adds a host to a group and its ancestors. Returns true if the host is new to the group. */
  joinGroup(name: string, group: string): boolean {
    const hasJoined = this.#join(name, group);
    if (hasJoined) this.#joined.set(name, new Set([...(this.#joined.get(name) ?? []), group]));
    if (hasJoined) this.#recomputeHost(name);
    return hasJoined;
  }

  /** Makes a group a child of `parent`. Returns true if it was not one already. */
  addChildGroup(parent: string, group: string): boolean {
    if (this.#parentsOf(group).includes(parent) || parent === group) return false;
    this.#parents.set(group, new Set([...(this.#parents.get(group) ?? []), parent]));
    for (const host of this.groups.get(group) ?? []) {
      this.#join(host, parent);
      this.#recomputeHost(host);
    }
    return true;
  }

  #parentsOf(group: string): readonly string[] {
    return [...(this.#base.parentsOf?.(group) ?? []), ...(this.#parents.get(group) ?? [])];
  }

  #join(name: string, group: string): boolean {
    const members = this.groups.get(group) ?? [];
    if (members.includes(name)) return false;
    this.groups.set(group, [...members, name]);
    if (group !== 'all') this.#leaveUngrouped(name);
    for (const parent of this.#parentsOf(group)) this.#join(name, parent);
    return true;
  }

  #leaveUngrouped(name: string): void {
    const ungrouped = this.groups.get('ungrouped');
    if (ungrouped?.includes(name))
      this.groups.set(
        'ungrouped',
        ungrouped.filter(host => host !== name),
      );
  }

  /** Recomputes a host's variables and connection settings from its groups. */
  #recomputeHost(name: string): void {
    const groups = [...this.groups].filter(([, hosts]) => hosts.includes(name)).map(([group]) => group);
    const vars = Object.fromEntries(
      Object.entries(this.#vars.get(name) ?? {}).map(([key, value]) => [key, jsonOf(value)]),
    );
    const host = this.#base.hostWithAdditions?.(name, { vars, groups, parentsOf: group => this.#parentsOf(group) });
    this.hosts.set(name, host ?? { ...(this.hosts.get(name) ?? { name, connection: 'ssh', address: name }), vars });
  }
}

/** Returns a host's address if no variable gives it, as in the inventory of BCM. Playbooks get it as `ansible_host`. */
export function implicitAddress({ name, address, vars, templates, isImplicit }: InventoryHost): string | undefined {
  const isNamed = ['ansible_host', 'ansible_ssh_host'].some(key => Object.hasOwn(vars, key) || templates?.has(key));
  return isNamed || isImplicit || address === name ? undefined : address;
}
