import type { Outcome } from '../../core/diagnostic.ts';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import type { Machine } from '../../core/template.ts';
import { withLocalhost } from '../../language/inventory/localhost.ts';
import { mergeVars } from '../../language/inventory/merge-vars.ts';
import type { ParsedGroup, ParsedHost } from '../../language/inventory/parsed-inventory.ts';
import { varsBeside } from '../../language/inventory/vars-beside.ts';
import type { VarsFolders } from '../../language/syntax/files.ts';
import { Findings } from '../../language/syntax/findings.ts';
import { type MemoryCluster, NODES } from '../../memory-cluster/cluster.ts';
import type { TestCase } from '../cases.ts';

/** The place of the playbook, beside which `group_vars` and `host_vars` are read. */
export interface Project {
  readonly folder: string;
  readonly folders: VarsFolders;
  readonly machine: Machine;
}

/**
 * Returns the platform's inventory with only the nodes of the test, with its groups, and with the project's variables.
 */
export function inventoryOf(cluster: MemoryCluster, { test, nodes }: TestCase, project: Project): Outcome<Inventory> {
  const base = cluster.platform.inventory(cluster);
  const isUsed = (name: string): boolean => nodes.includes(name) || !NODES.includes(name);
  const hosts = [...base.hosts.values()].filter(({ name, isImplicit }) => isUsed(name) && !isImplicit);
  const groups = [...base.groups, ...Object.entries(test.given?.groups ?? {})].map(
    ([name, members]): [string, ParsedGroup] => [
      name,
      { hosts: new Set(members.filter(isUsed)), children: new Set(), vars: new Map() },
    ],
  );
  const written = hosts.map(({ name, address, connection }): [string, ParsedHost] => [
    name,
    { reached: { address, connection }, vars: new Map() },
  ]);
  const found = new Findings();
  const merged = mergeVars(
    { origin: 'the test', hosts: new Map(written), groups: new Map(groups) },
    varsBeside(project.folder, 'playbook', project.folders, found),
    found,
    project.machine,
  );
  // Merge only the project's plain variables, so that they cannot change how a simulated host is reached.
  const withVars = hosts.map((host): [string, InventoryHost] => {
    const { vars, templates = new Map() } = merged.hosts.get(host.name) ?? host;
    return [host.name, { ...host, vars: { ...vars, ...host.vars }, templates }];
  });
  const inventory = { ...base, ...merged, hosts: new Map(withVars) };
  return { value: base.hosts.has('localhost') ? withLocalhost(inventory) : inventory, diagnostics: found.diagnostics };
}
