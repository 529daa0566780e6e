// Supports plays that target the current etcd members or handle the leader last. The members are known only at run
// time.

import { ETCD_GROUP, MEMBERS_GROUP } from '../../core/cluster.ts';
import type { Inventory } from '../../core/inventory.ts';
import { sourceText } from '../../core/source.ts';
import type { CheckedPlay } from '../analysis/checked-play.ts';

const hasOwnGroup = ({ groups, hosts }: Inventory): boolean => groups.has(MEMBERS_GROUP) || hosts.has(MEMBERS_GROUP);

export function needsMembers({ hosts, order }: CheckedPlay, inventory: Inventory): boolean {
  const namesGroup = sourceText(hosts.span).split(/\W+/).includes(MEMBERS_GROUP) && !hasOwnGroup(inventory);
  return namesGroup || (order !== undefined && sourceText(order.span).includes('leader_last'));
}

/** Adds the group of current etcd members to the inventory. Until the members are known, it contains all etcd hosts. */
export function withMembers(inventory: Inventory, members: readonly string[] | undefined): Inventory {
  if (hasOwnGroup(inventory)) return inventory;
  // `members` has the leader last, but the group's order must not change with each election.
  const known = members && inOrderOf(members, [...inventory.hosts.keys()]);
  const hosts = known ?? inventory.groups.get(ETCD_GROUP) ?? [];
  return { ...inventory, groups: new Map([...inventory.groups, [MEMBERS_GROUP, hosts]]) };
}

/** Sorts hosts in the order of `members`. Hosts that are not members come first. */
export const inOrderOf = (hosts: readonly string[], members: readonly string[] = []): readonly string[] =>
  hosts.toSorted((a, b) => members.indexOf(a) - members.indexOf(b));
