// Writes the call of cmsh that gives BCM an earlier configuration again.

import { shellCommand } from '../../../core/manual-steps.ts';
import type { Configuration, ConfiguredObject, NodeWithRole } from '../../../core/platform/configuration.ts';
import { parseNodeList } from '../../../host/node-list.ts';
import { isName, isValue } from '../script.ts';
import { isSameObject, pathOfOwner } from './objects.ts';

const UNASSIGN = ['roles', 'unassign etcd::host'];

/** Returns undefined if cmsh cannot restore all of it, as for a device that was removed. */
export function commandToPutBack(before: Configuration, after: Configuration): string | undefined {
  const [was, is] = [categoriesOfNodes(before), categoriesOfNodes(after)];
  if (before.nodes.some(({ node }) => !is.has(node))) return undefined;
  if (!before.objects.every(object => canRestore(object, after))) return undefined;
  const concerned = [...new Set([...before.nodes, ...after.nodes].map(({ node }) => node))];
  const recategorized = concerned.filter(node => was.has(node) && was.get(node) !== is.get(node));
  const withNewSource = after.nodes.filter(
    ({ node, source }) =>
      !recategorized.includes(node) &&
      !before.objects.some(object => isSameObject(object, { ...source, isRole: true })),
  );
  const scripts = [
    ...before.objects.map(object => restore(object, after)),
    ...recategorized.map(node => ['device', `use ${node}`, `set category ${quoted(was.get(node) ?? '')}`]),
    ...withNewSource.map(node => withdraw(node, is.get(node.node) ?? '', after)),
  ];
  const lines = new Set(scripts.filter(script => script.length > 0).map(script => [...script, 'commit'].join('; ')));
  return lines.size > 0 ? shellCommand(['cmsh', '-c', [...lines].join('; ')]) : undefined;
}

function categoriesOfNodes({ categories }: Configuration): ReadonlyMap<string, string> {
  const entries = Object.entries(categories);
  return new Map(
    entries.flatMap(([category, list]) => parseNodeList(list).nodes.map(node => [node, category] as const)),
  );
}

const quoted = (value: string): string => (isName(value) || /^-?\d+$/.test(value) ? value : `"${value}"`);

const valuesNow = (object: ConfiguredObject, after: Configuration): ConfiguredObject['values'] =>
  after.objects.find(other => isSameObject(object, other))?.values;

/** Returns the properties of an object that have changed, with their earlier values. */
function changedProperties(object: ConfiguredObject, after: Configuration): readonly [string, readonly string[]][] {
  const now = valuesNow(object, after);
  return Object.entries(object.values ?? {}).filter(
    ([name, values]) => values.join('\n') !== (now?.[name] ?? []).join('\n'),
  );
}

function canRestore(object: ConfiguredObject, after: Configuration): boolean {
  const changed = changedProperties(object, after);
  // `show` abbreviates a long text as `<2KiB>`, and joins the values of a list with commas.
  const isExact = (value: string): boolean => isValue(value) && !/^<.*>$|^[^-].*,/.test(value);
  if (!changed.every(([, values]) => values.every(isExact))) return false;
  if (changed.length === 0 || valuesNow(object, after)) return true;
  // A new role listens on other ports, so it can be assigned again only if all of it was read.
  return object.isRole ? object.values?.listenpeerurls !== undefined : object.from !== 'etcd';
}

/** Returns the commands that give an object its earlier values, and create it if it is gone. */
function restore(object: ConfiguredObject, after: Configuration): readonly string[] {
  const now = valuesNow(object, after);
  const sets = changedProperties(object, after).map(([property, values]) =>
    values.length === 0 ? `clear ${property}` : `set ${property} ${values.map(quoted).join(' ')}`,
  );
  if (sets.length === 0) return [];
  const { enter } = pathOfOwner(object);
  if (object.isRole) return [...enter, 'roles', `${now ? 'use' : 'assign'} etcd::host`, ...sets];
  if (now) return [...enter, ...sets];
  return object.from === 'overlay' ? ['configurationoverlay', `add ${object.name}`, ...sets] : [];
}

/** Returns the commands that keep an object, which gave no node the role before, from giving it to this one. */
function withdraw({ node, source }: NodeWithRole, category: string, after: Configuration): readonly string[] {
  const { enter } = pathOfOwner(source);
  if (source.from !== 'overlay') return [...enter, ...UNASSIGN];
  const { nodes = [], categories = [] } = after.objects.find(object => isSameObject(object, source))?.values ?? {};
  if (nodes.includes(node)) return [...enter, `removefrom nodes ${node}`];
  return [
    ...enter,
    categories.includes(category) ? `removefrom categories ${quoted(category)}` : 'set allheadnodes no',
  ];
}
