import type { ConnectionVars, InventorySource } from '../../core/inventory.ts';
import type { Span } from '../../core/source.ts';
import type { Entry } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { hostNames, type NamedHosts } from './host-names.ts';

/** The maximum number of host mentions in an inventory. A few lines of ranges can expand to millions. */
const MAX_HOSTS = 50_000;

/** The maximum number of child groups, because resolving membership walks all of them. */
const MAX_CHILDREN = 5_000;

/** Vars by name, as they are written; values may hold expressions. */
export type Vars = ReadonlyMap<string, Entry>;

export interface ParsedHost {
  readonly reached: ConnectionVars;
  readonly vars: Vars;
}

export interface ParsedGroup {
  /** The hosts listed directly in the group, excluding the hosts of its child groups. */
  readonly hosts: ReadonlySet<string>;
  readonly children: ReadonlySet<string>;
  readonly vars: Vars;
}

/** A format-independent inventory before variables are merged. Both maps keep their source order. */
export interface ParsedInventory {
  readonly origin: string;
  readonly sources?: readonly InventorySource[];
  readonly hosts: ReadonlyMap<string, ParsedHost>;
  readonly groups: ReadonlyMap<string, ParsedGroup>;
}

/** Merges several inventories. If more than one defines a variable, the last one wins. */
export function combineInventories(all: readonly ParsedInventory[]): ParsedInventory | undefined {
  const [first, ...others] = all;
  if (!first || others.length === 0) return first;
  const hosts = new Map<string, ParsedHost>();
  const groups = new Map<string, ParsedGroup>();
  for (const inventory of all) {
    for (const [name, { reached, vars }] of inventory.hosts) {
      const known = hosts.get(name);
      hosts.set(name, { reached: { ...known?.reached, ...reached }, vars: new Map([...(known?.vars ?? []), ...vars]) });
    }
    for (const [name, group] of inventory.groups) {
      const known = groups.get(name) ?? emptyGroup();
      groups.set(name, {
        hosts: new Set([...known.hosts, ...group.hosts]),
        children: new Set([...known.children, ...group.children]),
        vars: new Map([...known.vars, ...group.vars]),
      });
    }
  }
  return { origin: all.map(({ origin }) => origin).join(', '), sources: all, hosts, groups };
}

interface Group {
  readonly hosts: Set<string>;
  readonly children: Set<string>;
  readonly vars: Map<string, Entry>;
}

interface Host {
  reached: ConnectionVars;
  readonly vars: Map<string, Entry>;
}

/** Collects the hosts and groups found by the parser of any inventory format. */
export class InventoryBuilder implements ParsedInventory {
  readonly origin: string;
  readonly hosts = new Map<string, Host>();
  readonly groups = new Map<string, Group>([['all', emptyGroup()]]);
  readonly #found: Findings;
  #named = 0;
  #children = 0;
  /** The groups that are below another. */
  readonly #nested = new Set<string>();

  constructor(origin: string, found: Findings) {
    this.origin = origin;
    this.#found = found;
  }

  /**
   * Expands a host name or range. Once the inventory has too many hosts, it reports one error and returns no more
   * hosts.
   */
  hostNames(text: string, span: Span): NamedHosts {
    if (this.#named > MAX_HOSTS) return { names: [] };
    const named = hostNames(text, span, this.#found);
    this.#named += named.names.length;
    if (this.#named <= MAX_HOSTS) return named;
    this.#found.error('invalid-inventory', span, `the inventory names more than ${MAX_HOSTS} hosts`);
    this.hosts.clear();
    for (const { hosts } of this.groups.values()) hosts.clear();
    return { names: [] };
  }

  group(name: string): Group {
    return this.groups.getOrInsertComputed(name, emptyGroup);
  }

  /** Adds a host to a group. Later settings override earlier ones. */
  host(group: string, name: string, reached: ConnectionVars, vars: Iterable<Entry>): void {
    const host = this.hosts.get(name) ?? { reached: {}, vars: new Map() };
    host.reached = { ...host.reached, ...reached };
    for (const entry of vars) host.vars.set(entry.key, entry);
    this.hosts.set(name, host);
    this.group(group).hosts.add(name);
  }

  /** Adds a child group. Reports an error and returns false if that would create a cycle. */
  child(parent: string, child: string, span: Span): boolean {
    this.#children += 1;
    if (this.#children > MAX_CHILDREN) {
      const message = `the inventory has more than ${MAX_CHILDREN} groups below others`;
      if (this.#children === MAX_CHILDREN + 1) this.#found.error('invalid-inventory', span, message);
      return false;
    }
    if (this.#reaches(child, parent)) {
      this.#found.error('invalid-inventory', span, `the group \`${child}\` belongs to itself`);
      return false;
    }
    this.group(parent).children.add(child);
    this.group(child);
    this.#nested.add(child);
    return true;
  }

  #reaches(from: string, to: string): boolean {
    if (!this.#nested.has(to)) return from === to;
    const reached = new Set([from]);
    // The loop also visits the groups that it adds.
    for (const name of reached) for (const child of this.groups.get(name)?.children ?? []) reached.add(child);
    return reached.has(to);
  }
}

function emptyGroup(): Group {
  return { hosts: new Set(), children: new Set(), vars: new Map() };
}
