import { nearMiss } from '../hints/did-you-mean.ts';
import {
  childOf,
  describe,
  type Entry,
  entriesIn,
  entry,
  type MapNode,
  type Node,
  scalarAt,
} from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { portEntry } from './host-names.ts';
import { InventoryBuilder, type ParsedInventory } from './parsed-inventory.ts';

/** The host properties of quorate's own inventory format. */
const ours = ['address', 'user', 'port', 'connection', 'identity_file', 'vars'];
const parts = ['hosts', 'children', 'vars'];

/**
 * Detects Ansible's YAML format, in which the keys under a host are its vars: a key starts with `ansible_`, or no host
 * key resembles one of quorate's properties.
 */
export function isAnsible(root: MapNode): boolean {
  if (isPlugin(root)) return true;
  const keys = [...keysIn(root)];
  if (keys.some(({ key }) => key.startsWith('ansible_'))) return true;
  const ofHosts = keys.filter(({ ofHost }) => ofHost).map(({ key }) => key);
  return ofHosts.length > 0 && !ofHosts.some(key => ours.includes(key) || nearMiss(key, ours) !== undefined);
}

function isPlugin(root: MapNode): boolean {
  return entry(root, 'plugin')?.value.kind === 'scalar';
}

function* keysIn(groups: Node | undefined): Generator<{ readonly key: string; readonly ofHost: boolean }> {
  for (const { value: group } of entriesIn(groups)) {
    for (const host of entriesIn(childOf(group, 'hosts'))) {
      for (const { key } of entriesIn(host.value)) yield { key, ofHost: true };
    }
    for (const { key } of entriesIn(childOf(group, 'vars'))) yield { key, ofHost: false };
    yield* keysIn(childOf(group, 'children'));
  }
}

/**
 * Parses an inventory in Ansible's YAML format. It maps each group name to `hosts` (host names with their vars),
 * `children` and `vars`.
 */
export function readAnsibleYaml(origin: string, root: MapNode, found: Findings): ParsedInventory {
  const writing = new InventoryBuilder(origin, found);
  const plugin = entry(root, 'plugin');
  if (plugin && isPlugin(root)) {
    found.error('invalid-inventory', plugin.keySpan, "an inventory of one of Ansible's plugins is not read", {
      hint: 'export the hosts to a static inventory: ansible-inventory -i FILE --list --export --yaml > hosts.yml',
    });
    return writing;
  }
  readGroups(writing, root, [], found);
  return writing;
}

function readGroups(writing: InventoryBuilder, groups: MapNode, parents: readonly string[], found: Findings): void {
  for (const { key: name, keySpan, value } of groups.entries) {
    const parent = parents.at(-1);
    if (parent === undefined) writing.group(name);
    else if (!writing.child(parent, name, keySpan)) continue;
    if (value.kind === 'scalar' && value.value === null) continue;
    if (value.kind === 'map') readGroup(writing, name, value, [...parents, name], found);
    else wrong(found, value, `the group \`${name}\``, 'a map of hosts, children and vars');
  }
}

function readGroup(
  writing: InventoryBuilder,
  name: string,
  map: MapNode,
  path: readonly string[],
  found: Findings,
): void {
  for (const { key, keySpan } of map.entries) {
    if (parts.includes(key)) continue;
    const hint = nearMiss(key, parts) ?? 'a group has hosts, children and vars';
    found.error('invalid-inventory', keySpan, `the group \`${name}\` has no part \`${key}\``, { hint });
  }
  const group = writing.group(name);
  for (const variable of entriesOf(map, 'vars', found)) group.vars.set(variable.key, variable);
  for (const { key, keySpan, value } of entriesOf(map, 'hosts', found)) {
    const { names, port } = writing.hostNames(key, keySpan);
    const isNothing = value.kind === 'scalar' && value.value === null;
    if (value.kind !== 'map' && !isNothing) wrong(found, value, `\`${key}\``, 'a map of vars');
    const vars = entriesIn(value);
    warnOfOurs(vars, found);
    for (const host of names) writing.host(name, host, {}, [...portEntry(port, keySpan), ...vars]);
  }
  readGroups(writing, { ...map, entries: entriesOf(map, 'children', found) }, path, found);
}

/** Reads a section of a group, which may be empty, a map or, as in Ansible, a single name. */
function entriesOf(map: MapNode, part: string, found: Findings): readonly Entry[] {
  const value = entry(map, part)?.value;
  if (!value || (value.kind === 'scalar' && value.value === null)) return [];
  if (value.kind === 'map') return value.entries;
  if (value.kind === 'scalar' && typeof value.value === 'string' && part !== 'vars')
    return [{ key: value.value, keySpan: value.span, value: scalarAt(value.span, null) }];
  wrong(found, value, `\`${part}\``, 'a map');
  return [];
}

/** Warns about quorate's host properties in an Ansible-format inventory, where they have no effect. */
function warnOfOurs(vars: readonly Entry[], found: Findings): void {
  const said: readonly (readonly [string, string])[] = [
    ['address', 'ansible_host'],
    ['connection', 'ansible_connection'],
    ['identity_file', 'ansible_ssh_private_key_file'],
  ];
  for (const [own, theirs] of said) {
    const at = vars.find(({ key }) => key === own);
    if (!at || vars.some(({ key }) => key === theirs)) continue;
    found.warning('invalid-inventory', at.keySpan, `\`${own}\` is a var here: the file is read as Ansible's`, {
      hint: `write ${theirs}, or none of the names that begin with ansible_`,
    });
  }
}

function wrong(found: Findings, node: Node, what: string, wanted: string): void {
  found.error('invalid-inventory', node.span, `${what} must be ${wanted}, not ${describe(node)}`);
}
