import { Failure } from '../../core/failure.ts';
import type { HostAdditions, Inventory, InventoryHost } from '../../core/inventory.ts';
import { byLevel, type Level } from '../../core/precedence.ts';
import type { Machine, Template } from '../../core/template.ts';
import type { Json } from '../../core/value.ts';
import { anyNames } from '../analysis/expressions/checked.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { type Entry, type Node, scalarAt, startOf } from '../syntax/document.ts';
import { Findings } from '../syntax/findings.ts';
import { parseTemplate } from '../syntax/parse-values.ts';
import { toJson } from '../syntax/to-json.ts';
import { connectionVarsOf } from './connection-vars.ts';
import { byRank, type Group, groupsInOrder } from './group-order.ts';
import type { ParsedInventory, Vars } from './parsed-inventory.ts';

/** Vars from a file beside the inventory or the playbook, for one group or one host. */
export interface GivenVars {
  readonly level: Level;
  readonly of: { readonly group: string } | { readonly host: string };
  readonly vars: Vars;
}

type Layer = Pick<GivenVars, 'level' | 'vars'>;

/** Merges group and host variables by precedence, and derives each host's connection settings. */
export function mergeVars(
  written: ParsedInventory,
  given: readonly GivenVars[],
  found: Findings,
  machine?: Machine,
): Inventory {
  const groups = groupsInOrder(written, found);
  const ofGroup = Map.groupBy(given, ({ of }) => ('group' in of ? of.group : ''));
  const ofHost = Map.groupBy(given, ({ of }) => ('host' in of ? of.host : ''));
  const layersOf = new Map(
    groups.map(({ name }) => {
      const level: Level = name === 'all' ? 'inventory-all' : 'inventory-groups';
      const own = { level, vars: written.groups.get(name)?.vars ?? new Map() };
      return [name, [own, ...(ofGroup.get(name) ?? [])]];
    }),
  );
  // Cache parsed values, because many hosts share a group's vars.
  const known = new Map<Node, { readonly json: Json; readonly template?: Template }>();
  const read = (node: Node) =>
    known.getOrInsertComputed(node, () => ({ json: toJson(node), ...expressionIn(node, found) }));
  const valuesOf = (vars: Vars) => ({
    vars: Object.fromEntries([...vars].map(([key, { value }]): [string, Json] => [key, read(value).json])),
    templates: new Map(
      [...vars].flatMap(([key, { value }]) => {
        const { template } = read(value);
        return template ? [[key, template] as const] : [];
      }),
    ),
  });
  const layersOfHost = new Map<string, Layer[]>([...written.hosts.keys()].map(name => [name, []]));
  for (const { name, hosts: inside } of groups)
    for (const host of inside) layersOfHost.get(host)?.push(...(layersOf.get(name) ?? []));
  const hostOf = (name: string, ofGroups: readonly Layer[], findings: Findings, added: Vars = new Map()) => {
    const host = written.hosts.get(name);
    const layers = [
      ...ofGroups,
      { level: 'inventory-hosts' as const, vars: new Map([...(host?.vars ?? []), ...added]) },
      ...(ofHost.get(name) ?? []),
    ].toSorted((a, b) => byLevel(a.level, b.level));
    const vars = overlaid(layers, machine?.mergesMaps === true);
    vars.delete('ansible_group_priority');
    const { vars: values, templates } = valuesOf(vars);
    const reachedBy = (some: Vars) => connectionVarsOf(name, some, { values, templates }, findings, machine);
    const reached = { ...reachedBy(vars), ...host?.reached, ...reachedBy(added) };
    const merged: InventoryHost = { name, connection: 'ssh', address: name, ...reached, vars: values };
    return templates.size > 0 ? { ...merged, templates } : merged;
  };
  const hosts = [...written.hosts.keys()].map((name): [string, InventoryHost] => [
    name,
    hostOf(name, layersOfHost.get(name) ?? [], found),
  ]);
  for (const { of, vars } of given) if ('group' in of) warnOfNoGroup(of.group, vars, groups, found);
  const byName = new Map(groups.map(group => [group.name, group.hosts]));
  const ranks = new Map(groups.map(group => [group.name, group]));
  const order = new Set(['all', ...written.groups.keys(), ...byName.keys()]);
  return {
    origin: written.origin,
    sources: written.sources,
    hosts: new Map(hosts),
    groups: new Map([...order].map(name => [name, [...(byName.get(name) ?? [])]])),
    varsOfGroup: group => {
      const own = layersOf.get(group) ?? ofGroup.get(group) ?? [];
      return valuesOf(new Map(own.toSorted((a, b) => byLevel(a.level, b.level)).flatMap(layer => [...layer.vars])));
    },
    parentsOf: group => [...written.groups].filter(([, { children }]) => children.has(group)).map(([name]) => name),
    hostWithAdditions: (name, growth) => {
      const added = new Map(Object.entries(growth.vars).map(([key, json]) => [key, entryOf(key, json, known)]));
      const sorted = growth.groups.map(group => ranks.get(group) ?? rankOf(group, growth, ranks)).toSorted(byRank);
      const ofGroups = sorted.flatMap(group => layersOf.get(group.name) ?? ofGroup.get(group.name) ?? []);
      const findings = new Findings();
      const host = hostOf(name, ofGroups, findings, added);
      const [error] = findings.diagnostics.filter(({ severity }) => severity === 'error');
      if (error) throw new Failure(error.code, error.message, error.hint === undefined ? {} : { note: error.hint });
      return host;
    },
  };
}

/** Merges the variables of layers that are ordered from lowest to highest precedence. */
function overlaid(layers: readonly Layer[], mergesMaps: boolean): Map<string, Entry> {
  const vars = new Map<string, Entry>();
  for (const [name, entry] of layers.flatMap(layer => [...layer.vars]))
    vars.set(name, mergesMaps ? mergedEntry(vars.get(name), entry) : entry);
  return vars;
}

function mergedEntry(lower: Entry | undefined, higher: Entry): Entry {
  if (lower?.value.kind !== 'map' || higher.value.kind !== 'map') return higher;
  const entries = new Map(lower.value.entries.map(entry => [entry.key, entry]));
  for (const entry of higher.value.entries) entries.set(entry.key, mergedEntry(entries.get(entry.key), entry));
  return { ...higher, value: { ...higher.value, entries: [...entries.values()] } };
}

/** Wraps a value computed during the run as a variable. Braces in it are not evaluated again. */
function entryOf(key: string, json: Json, known: Map<Node, { readonly json: Json }>): Entry {
  const span = startOf({ name: 'add_host', text: '' });
  const value = scalarAt(span, typeof json === 'object' ? null : json);
  known.set(value, { json });
  return { key, keySpan: span, value };
}

/** Computes the precedence rank of a group created during the run, one level below its parents. */
function rankOf(name: string, growth: HostAdditions, ranks: ReadonlyMap<string, Group>): Omit<Group, 'hosts'> {
  const depths = growth.parentsOf(name).map(parent => (ranks.get(parent) ?? rankOf(parent, growth, ranks)).depth);
  return { name, depth: 1 + Math.max(0, ...depths), priority: 1 };
}

/**
 * Warns about vars for an unknown group only if the name looks like a typo, since the files may serve another inventory
 * too.
 */
function warnOfNoGroup(name: string, vars: Vars, groups: readonly Group[], found: Findings): void {
  const all = groups.map(group => group.name);
  const [first] = vars.values();
  // `site1` and `site2` are siblings in different inventories, not misspellings of each other.
  const isOfSeries = all.some(one => one.replaceAll(/\d/g, '0') === name.replaceAll(/\d/g, '0'));
  const hint = isOfSeries ? undefined : nearMiss(name, all);
  if (first && hint !== undefined) {
    found.warning('invalid-inventory', first.keySpan, `these vars are for a group \`${name}\`, which there is not`, {
      hint,
    });
  }
}

function expressionIn(node: Node, found: Findings): { readonly template?: Template } {
  const template = parseTemplate(found, node);
  found.report(...template.check(anyNames).diagnostics);
  return template.literal && !hasTypedNumber(node) ? {} : { template };
}

/** True if the value contains a number whose exact form JSON would lose. */
function hasTypedNumber(node: Node): boolean {
  if (node.kind === 'scalar') return node.exact !== undefined;
  if (node.kind === 'list') return node.items.some(hasTypedNumber);
  return node.entries.some(({ isNumber, value }) => isNumber || hasTypedNumber(value));
}
