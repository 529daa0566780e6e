// The objects of cmsh that decide where and how etcd runs, and the properties of each that count. Of etcd's role
// and of the mode `etcd`, all do.

import type { ConfiguredObject } from '../../../core/platform/configuration.ts';
import { type CmshReading, ifReadable } from '../client/cmsh.ts';
import { CLUSTER_FLAGS, etcdClusterPath } from '../etcd-cluster.ts';
import { etcdRolePath, etcdRoleProperties } from '../etcd-role.ts';
import { cleanLines, isRule } from '../output.ts';
import { CLEARED_DEVICES } from '../provisioning.ts';
import { categoryPath, devicePath, type ObjectPath, overlayPath } from '../reading.ts';
import { lacksOverlay, readObject } from '../session.ts';
import { readInherited, readNames, readNodes } from '../values.ts';

export type ObjectName = Omit<ConfiguredObject, 'values'>;

const KINDS: Readonly<Record<string, { path(name: string): ObjectPath; readonly properties: readonly string[] }>> = {
  overlay: { path: overlayPath, properties: ['priority', 'allheadnodes', 'nodes', 'categories'] },
  category: { path: categoryPath, properties: ['installmode'] },
  node: { path: devicePath, properties: ['installmode', 'nextinstallmode', 'datanode', CLEARED_DEVICES] },
  etcd: { path: etcdClusterPath, properties: [...CLUSTER_FLAGS.values()] },
};

export const isSameObject = (one: ObjectName, other: ObjectName): boolean =>
  one.from === other.from && one.name === other.name && one.isRole === other.isRole;

/** Returns the path of an object, or of the one that has it if it is a role. */
export const pathOfOwner = ({ from, name }: ObjectName): ObjectPath => (KINDS[from]?.path ?? devicePath)(name);

export async function readConfiguredObject(cmsh: CmshReading, object: ObjectName): Promise<ConfiguredObject> {
  const { from, name, isRole } = object;
  if (from === 'overlay' && (await lacksOverlay(cmsh, name))) return { from, name, isRole };
  const path = isRole ? etcdRolePath(object) : pathOfOwner(object);
  // A release of BCM may lack the properties of the mode `etcd`, and a head node has no install mode.
  const ifOptional = <T>(read: Promise<T>) => (isRole || from === 'overlay' ? read : ifReadable(read));
  const [shown, found] = await Promise.all([
    isRole || from === 'etcd' ? ifOptional(cmsh.ask([...path.enter, 'show'])) : undefined,
    ifOptional(readObject(cmsh, path, isRole ? etcdRoleProperties : (KINDS[from]?.properties ?? []))),
  ]);
  const all = [...new Map([...shownProperties(shown ?? ''), ...(found ?? [])])];
  const values = Object.fromEntries(all.map(([property, lines]) => [property, valuesIn(property, lines)]));
  return { from, name, isRole, values: all.length > 0 ? values : undefined };
}

/** The rows of `show` that cannot be set, or that mean nothing to etcd. */
const IDLE_PROPERTY = /^(parameter|name|type|revision|notes)$/;
const SUBMODE = /^<.*(submode|internally used)>$/;

/** Parses the table of `show`. The name of a property is its label in lower case, without the blanks. */
function shownProperties(text: string): readonly (readonly [string, string[]])[] {
  const lines = cleanLines(text);
  const width = lines.find(isRule)?.indexOf(' ');
  const rows: [string, string[]][] = [];
  for (const line of lines.filter(one => !isRule(one))) {
    const end = width ?? line.search(/ {2}|$/);
    const [label, value] = [line.slice(0, end).replaceAll(' ', '').toLowerCase(), line.slice(end).trim()];
    if (label === '') rows.at(-1)?.[1].push(value);
    else rows.push([label, [value]]);
  }
  return rows.filter(([property, [value = '']]) => !IDLE_PROPERTY.test(property) && !SUBMODE.test(value));
}

/** Returns the values that would set a property again. There are none if it is empty or inherited. */
function valuesIn(property: string, lines: readonly string[]): readonly string[] {
  if (property === 'nodes') return (readNodes(lines) ?? []).toSorted();
  if (property === 'categories' || property.endsWith('urls')) return readNames(lines);
  const values = property.endsWith('installmode') ? [readInherited(lines).own] : lines.map(line => line.trim());
  return values.filter(value => value !== '');
}
