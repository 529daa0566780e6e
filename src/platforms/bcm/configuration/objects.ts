// The objects of cmsh that decide where and how etcd runs, and the properties of each that count.

import type { ConfiguredObject } from '../../../core/platform/configuration.ts';
import { type CmshReading, ifReadable } from '../client/cmsh.ts';
import { CLUSTER_FLAGS, etcdClusterPath } from '../etcd-cluster.ts';
import { etcdRolePath, etcdRoleProperties } from '../etcd-role.ts';
import { categoryPath, devicePath, type ObjectPath, overlayPath } from '../reading.ts';
import { lacksOverlay, readObject } from '../session.ts';
import { readInherited, readNames, readNodes } from '../values.ts';

export type ObjectName = Omit<ConfiguredObject, 'values'>;

const KINDS: Readonly<Record<string, { path(name: string): ObjectPath; readonly properties: readonly string[] }>> = {
  overlay: { path: overlayPath, properties: ['priority', 'allheadnodes', 'nodes', 'categories'] },
  category: { path: categoryPath, properties: ['installmode'] },
  node: { path: devicePath, properties: ['installmode', 'nextinstallmode'] },
  etcd: { path: etcdClusterPath, properties: [...CLUSTER_FLAGS.values()] },
};

export const isSameObject = (one: ObjectName, other: ObjectName): boolean =>
  one.from === other.from && one.name === other.name && one.isRole === other.isRole;

/** Returns the path of an object, or of the one that has it if it is a role. */
export const pathOfOwner = ({ from, name }: ObjectName): ObjectPath => (KINDS[from]?.path ?? devicePath)(name);

export async function readConfiguredObject(cmsh: CmshReading, object: ObjectName): Promise<ConfiguredObject> {
  const { from, name, isRole } = object;
  if (from === 'overlay' && (await lacksOverlay(cmsh, name))) return { from, name, isRole };
  const reading = isRole
    ? readObject(cmsh, etcdRolePath(object), etcdRoleProperties)
    : readObject(cmsh, pathOfOwner(object), KINDS[from]?.properties ?? []);
  // A release of BCM may lack the properties of the mode `etcd`, and a head node has no install mode.
  const found = await (isRole || from === 'overlay' ? reading : ifReadable(reading));
  const values =
    found && Object.fromEntries([...found].map(([property, lines]) => [property, valuesIn(property, lines)]));
  return { from, name, isRole, values };
}

/** Returns the values that would set a property again. There are none if it is empty or inherited. */
function valuesIn(property: string, lines: readonly string[]): readonly string[] {
  if (property === 'nodes') return (readNodes(lines) ?? []).toSorted();
  if (property === 'categories' || property.endsWith('urls')) return readNames(lines);
  const values = property.endsWith('installmode') ? [readInherited(lines).own] : lines.map(line => line.trim());
  return values.filter(value => value !== '');
}
