import { posix } from 'node:path';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import { unlessFailure } from '../../core/limits/or-nothing.ts';
import type { ReadFile } from '../syntax/files.ts';
import type { ParsedInventory } from './parsed-inventory.ts';

/** The host names that refer to the local machine, as in Ansible. */
const NAMES = ['localhost', '127.0.0.1', '::1'] as const;

/**
 * Returns the variables of the implicit localhost, tolerating connection variables that are valid only for other hosts.
 */
function varsOf(
  name: string,
  { hostWithAdditions, varsOfGroup }: Inventory,
): Pick<InventoryHost, 'vars' | 'templates'> {
  if (!hostWithAdditions) return { vars: {} };
  const host = unlessFailure(() => hostWithAdditions(name, { vars: {}, groups: ['all'], parentsOf: () => [] }));
  return host ?? varsOfGroup?.('all') ?? { vars: {} };
}

function hereAs(name: string, inventory: Inventory): InventoryHost {
  const { vars, templates } = varsOf(name, inventory);
  return {
    name,
    connection: 'local',
    address: '127.0.0.1',
    vars: { ansible_connection: 'local', ...vars },
    templates,
    isImplicit: true,
  };
}

/** An inventory without hosts of its own, for playbooks that only run on this machine. */
export const emptyInventory: ParsedInventory = { origin: 'localhost', hosts: new Map(), groups: new Map() };

/**
 * Adds the implicit `localhost`, which can be used without being in the inventory, as in Ansible. It is not a member of
 * `all`, but gets that group's variables and its own `host_vars`.
 */
export function withLocalhost(inventory: Inventory): Inventory {
  const missing = NAMES.filter(name => !inventory.hosts.has(name)).map(
    name => [name, hereAs(name, inventory)] as const,
  );
  return { ...inventory, hosts: new Map([...inventory.hosts, ...missing]) };
}

/**
 * True if all plays of a playbook, including imported ones, run on the local machine or on hosts that the playbook adds
 * itself.
 */
export function runsOnlyHere(path: string, readFile: ReadFile): boolean {
  const playbook = withImports(path, readFile, new Set());
  // Accept tabs and no-break spaces too, so that they cause a syntax error and no follow-up errors.
  const hosts = [...playbook.matchAll(/^(?:[- \u00a0][ \u00a0]|-?\t)hosts:[ \t\u00a0]*["']?([^\s"']*)/gm)].map(
    ([, name]) => name,
  );
  const isHere = (name: string | undefined) => NAMES.some(one => one === name);
  return hosts.length > 0 && (hosts.every(isHere) || (hosts.some(isHere) && /\b(?:add_host|group_by):/.test(playbook)));
}

/** Returns the text of a playbook, concatenated with the text of the playbooks that it imports. */
function withImports(path: string, readFile: ReadFile, seen: Set<string>): string {
  if (seen.has(path)) return '';
  seen.add(path);
  const text = readFile(path) ?? '';
  const imported = [...text.matchAll(/^- (?:\w+\.\w+\.)?import_playbook:[ \t]*["']?([^\s"']+)/gm)];
  const others = imported.map(([, name = '']) => withImports(posix.join(posix.dirname(path), name), readFile, seen));
  return [text, ...others].join('\n');
}
