import { childOf, entriesIn, entry, type MapNode, type Node, textsIn } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { InventoryBuilder, type ParsedInventory } from './parsed-inventory.ts';

const META = '_meta';

/** True for the output of an Ansible dynamic inventory script. */
export const isAnsibleList = (root: MapNode): boolean => entry(root, META) !== undefined;

/**
 * Parses the `--list` output of a dynamic inventory script. It maps each group name to a list of hosts, or to a map
 * with `hosts`, `children` and `vars`. Host variables are in `_meta.hostvars`.
 */
export function readAnsibleList(origin: string, root: MapNode, found: Findings): ParsedInventory {
  const writing = new InventoryBuilder(origin, found);
  const hostVars = childOf(childOf(root, META), 'hostvars');
  for (const { key: name, value } of root.entries) {
    if (name === META) continue;
    const group = writing.group(name);
    for (const variable of entriesIn(childOf(value, 'vars'))) group.vars.set(variable.key, variable);
    for (const host of namesIn(value.kind === 'list' ? value : childOf(value, 'hosts'), found))
      writing.host(name, host.value, {}, entriesIn(childOf(hostVars, host.value)));
    for (const child of namesIn(childOf(value, 'children'), found)) writing.child(name, child.value, child.span);
  }
  return writing;
}

function namesIn(node: Node | undefined, found: Findings) {
  const names = node ? textsIn(node) : [];
  if (node && !names) found.error('invalid-inventory', node.span, 'hosts and children must be lists of names');
  return names ?? [];
}
