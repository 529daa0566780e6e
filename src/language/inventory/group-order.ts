import type { Findings } from '../syntax/findings.ts';
import type { ParsedInventory } from './parsed-inventory.ts';

/** The maximum number of groups in a chain, each below the next. */
const MAX_DEPTH = 100;

/** A group with its own and its descendants' hosts, and the data that decides the precedence of its variables. */
export interface Group {
  readonly name: string;
  /** The group's hosts in Ansible's order: its own first, then its children's, level by level. */
  readonly hosts: ReadonlySet<string>;
  /** How deeply the group is nested in other groups. */
  readonly depth: number;
  /** The value of the group's `ansible_group_priority`. */
  readonly priority: number;
}

/**
 * Returns the groups in Ansible's order: parents before children, then by ascending `ansible_group_priority`, then by
 * name. `all` contains every host, and `ungrouped` the hosts that are in no other group. There are none if they are
 * nested too deeply.
 */
export function groupsInOrder(written: ParsedInventory, found: Findings): readonly Group[] {
  const { groups, hosts } = written;
  const depths = depthsOf(written);
  const [tooDeep] = [...depths].find(([, depth]) => depth > MAX_DEPTH) ?? [];
  if (tooDeep !== undefined) {
    const message = `the group \`${tooDeep}\` is nested more than ${MAX_DEPTH} groups deep, or belongs to itself`;
    found.report({ code: 'invalid-inventory', severity: 'error', message, hint: 'check the lists of children' });
    return [];
  }
  const grouped = new Set([...groups].flatMap(([name, group]) => (isApart(name) ? [] : [...group.hosts])));
  const ungrouped = [...hosts.keys()].filter(host => !grouped.has(host));
  const all: Group[] = [...groups.keys()]
    .filter(name => !isApart(name))
    .map(name => ({
      name,
      hosts: hostsBelow([name], written),
      depth: depths.get(name) ?? 1,
      priority: priorityOf(written, name),
    }));
  if (ungrouped.length > 0 || groups.has('ungrouped'))
    all.push({ name: 'ungrouped', hosts: new Set(ungrouped), depth: 1, priority: 1 });
  const { hosts: direct = [], children = [] } = groups.get('all') ?? {};
  const outermost = [...depths].flatMap(([name, depth]) => (depth === 1 ? name : []));
  const inner = hostsBelow(
    [...children, ...outermost.toSorted(byPlace(written))].filter(name => !isApart(name)),
    written,
  );
  return [
    { name: 'all', hosts: new Set([...direct, ...ungrouped, ...inner]), depth: 0, priority: 1 },
    ...all.toSorted(byRank),
  ];
}

/** Comparator for groups. The result is negative if the variables of `b` take precedence. */
export function byRank(a: Omit<Group, 'hosts'>, b: Omit<Group, 'hosts'>): number {
  return a.depth - b.depth || a.priority - b.priority || (a.name < b.name ? -1 : 1);
}

function isApart(name: string): boolean {
  return name === 'all' || name === 'ungrouped';
}

function byPlace({ groups }: ParsedInventory): (a: string, b: string) => number {
  const places = new Map([...groups.keys()].map((name, place) => [name, place]));
  return (a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0);
}

function hostsBelow(names: readonly string[], { groups }: ParsedInventory): ReadonlySet<string> {
  const hosts = new Set<string>();
  // The loop also visits the groups that it adds.
  const reached = new Set(names);
  for (const name of reached) {
    const group = groups.get(name);
    for (const host of group?.hosts ?? []) hosts.add(host);
    for (const child of group?.children ?? []) reached.add(child);
  }
  return hosts;
}

/** Computes each group's nesting depth, up to one more than the limit. Every group is at least inside `all`. */
function depthsOf({ groups }: ParsedInventory): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  let level = [...groups.keys()].filter(name => !isApart(name));
  for (let depth = 1; level.length > 0 && depth <= MAX_DEPTH + 1; depth += 1) {
    for (const name of level) depths.set(name, depth);
    const children = new Set(level.flatMap(name => [...(groups.get(name)?.children ?? [])]));
    level = [...children].filter(name => !isApart(name));
  }
  return depths;
}

function priorityOf({ groups }: ParsedInventory, name: string): number {
  const value = groups.get(name)?.vars.get('ansible_group_priority')?.value;
  const priority = value?.kind === 'scalar' ? Number(value.value ?? 1) : 1;
  return Number.isFinite(priority) ? priority : 1;
}
