// The object in cmsh's mode `etcd`, which has the settings that all members of a cluster share.
import { type CmshReading, ifReadable } from './client/cmsh.ts';
import type { ObjectPath } from './reading.ts';
import { command } from './script.ts';
import { readObject } from './session.ts';
import { readInteger } from './values.ts';

/** The flags of etcd that BCM keeps in this object, with their properties. */
export const CLUSTER_FLAGS: ReadonlyMap<string, string> = new Map([
  ['heartbeat-interval', 'heartbeatinterval'],
  ['election-timeout', 'electiontimeout'],
]);

export interface EtcdClusterObject {
  /** The path of the members' certificate, unless their role overrides it. Empty if BCM does not name one. */
  readonly certificate: string;
  /** The values of those `CLUSTER_FLAGS` that BCM reports. */
  readonly flags: Readonly<Record<string, number>>;
}

export function etcdClusterPath(name: string): ObjectPath {
  return { enter: ['etcd', command(['use', name])], name, nameProperty: 'name' };
}

/** Reads the object. A release of BCM may lack some of its properties, so what cannot be read is left out. */
export async function readEtcdClusterObject(cmsh: CmshReading, name: string): Promise<EtcdClusterObject> {
  const read = (properties: readonly string[]) => ifReadable(readObject(cmsh, etcdClusterPath(name), properties));
  const values = (await read(['membercertificate', ...CLUSTER_FLAGS.values()])) ?? (await read(['membercertificate']));
  const certificate = values?.get('membercertificate')?.[0]?.trim() ?? '';
  const flags: Record<string, number> = {};
  for (const [flag, property] of CLUSTER_FLAGS) {
    const value = readInteger(values?.get(property) ?? []);
    if (value !== undefined) flags[flag] = value;
  }
  return { certificate: certificate.startsWith('/') ? certificate : '', flags };
}
