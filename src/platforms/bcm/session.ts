// Reads BCM's objects through cmsh. Throws `Unreadable` for output that cannot be parsed.

import { type CmshReading, Unreadable } from './client/cmsh.ts';
import {
  type CmshQuery,
  type Device,
  deviceQueries,
  interfacesQuery,
  type NodeInterface,
  type Provisioning,
  stateQuery,
} from './devices.ts';
import {
  type EtcdRole,
  etcdRolePath,
  etcdRoleProperties,
  overlayNamesQuery,
  type RoleSource,
  readEtcdRole,
} from './etcd-role.ts';
import { cleanLines } from './output.ts';
import { sameName } from './overlay.ts';
import {
  devicePath,
  type ObjectPath,
  parseTogether,
  parseWithRest,
  readOne,
  readTogether,
  type Values,
} from './reading.ts';
import { type RolesByDevice, readSiteRoles } from './roles/site-roles.ts';
import { readInherited, readYesNo } from './values.ts';

/** Reads the given properties of a cmsh object. Returns undefined if the object does not exist. */
export async function readObject(
  cmsh: CmshReading,
  path: ObjectPath,
  properties: readonly string[],
): Promise<Values | undefined> {
  const together = await cmsh.ask(readTogether(path, properties));
  if (together === undefined) return undefined;
  const values = parseTogether(path, properties, together);
  if (values !== undefined) return values;
  const singly = new Map<string, readonly string[]>();
  for (const property of properties) {
    const answer = await cmsh.ask(readOne(path, property));
    if (answer === undefined) return undefined;
    singly.set(property, cleanLines(answer));
  }
  return singly;
}

/** Reads the settings of the role Etcd::Host. Undefined if the source does not exist or does not have the role. */
export async function readEtcdRoleOf(cmsh: CmshReading, source: RoleSource): Promise<EtcdRole | undefined> {
  if (source.from === 'overlay' && (await lacksOverlay(cmsh, source.name))) return undefined;
  const values = await readObject(cmsh, etcdRolePath(source), etcdRoleProperties);
  const role = values && readEtcdRole(values);
  if (values && !role) {
    const shown = JSON.stringify(Object.fromEntries(values));
    throw new Unreadable(
      `cannot parse what cmsh on ${cmsh.probe.name} prints for Etcd::Host in ${source.from} ${source.name}: ${shown}`,
    );
  }
  return role;
}

export function readOverlayNames(cmsh: CmshReading): Promise<readonly string[]> {
  return askFirstSupported(cmsh, [overlayNamesQuery], 'the list of overlays');
}

/**
 * True if BCM's list of overlays shows that there is none of this name. Asking for it would end cmsh, and with it the
 * other queries of the batch. An empty list is no evidence, nor is the lack of a name that looks like the list's header.
 */
export async function lacksOverlay(cmsh: CmshReading, name: string): Promise<boolean> {
  const names = (await cmsh.tryToAsk(overlayNamesQuery)) ?? [];
  return names.length > 0 && ![...names, 'name'].some(listed => sameName(listed, name));
}

/** Reads the install modes and the status of a node. Undefined if BCM does not know the node. */
export async function readProvisioning(cmsh: CmshReading, node: string): Promise<Provisioning | undefined> {
  const question = stateQuery(node);
  const path = devicePath(node);
  const properties = ['installmode', 'nextinstallmode', 'datanode'];
  const stdout = await cmsh.ask([...readTogether(path, properties), 'status']);
  if (stdout === undefined) return undefined;
  const together = parseWithRest(path, properties, stdout);
  const values = together?.values ?? (await readObject(cmsh, path, properties));
  if (values === undefined) return undefined;
  const dataNode = readYesNo(values.get('datanode') ?? []);
  if (dataNode === undefined) {
    const shown = JSON.stringify(Object.fromEntries(values));
    throw new Unreadable(`cannot parse what cmsh on ${cmsh.probe.name} prints for ${node}: ${shown}`);
  }
  const status = question.parse(together?.rest ?? (await cmsh.ask(question.commands)) ?? '')?.status ?? '';
  const { own: installMode, inherited: inheritedInstallMode } = readInherited(values.get('installmode') ?? []);
  const nextInstallMode = readInherited(values.get('nextinstallmode') ?? []).own;
  return { status, installMode, inheritedInstallMode, nextInstallMode, dataNode };
}

/** Reads all head nodes and nodes that BCM knows. */
export function readDevices(cmsh: CmshReading): Promise<readonly Device[]> {
  return askFirstSupported(cmsh, deviceQueries, 'the list of devices');
}

/** Reads the interfaces of `nodes`. Empty if cmsh does not report them. */
export async function readInterfaces(
  cmsh: CmshReading,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, readonly NodeInterface[]>> {
  if (nodes.length === 0) return new Map();
  return (await cmsh.tryToAsk(interfacesQuery(nodes))) ?? new Map();
}

/** Reads the roles in effect on `nodes`, as far as `readSiteRoles` does. */
export async function readEffectiveRoles(cmsh: CmshReading, nodes: readonly string[]): Promise<RolesByDevice> {
  const roles = await readSiteRoles(commands => cmsh.run(commands), nodes);
  if (typeof roles !== 'string') return roles;
  throw new Unreadable(`cannot read the roles in effect from cmsh on ${cmsh.probe.name}: ${roles}`);
}

async function askFirstSupported<T>(cmsh: CmshReading, questions: readonly CmshQuery<T>[], what: string): Promise<T> {
  let why = '';
  for (const { commands, parse } of questions) {
    try {
      const found = parse((await cmsh.ask(commands)) ?? '');
      if (found !== undefined) return found;
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      why = `: ${error.message}`;
    }
  }
  throw new Unreadable(`cannot read ${what} from cmsh on ${cmsh.probe.name}${why}`);
}
