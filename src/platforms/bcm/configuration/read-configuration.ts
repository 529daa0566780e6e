// Reads from BCM which nodes have etcd's role, with which options, and what the next boots of these and of the
// protected nodes would do.

import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import type {
  Configuration,
  ConfiguredObject,
  NodeWithRole,
  RoleOrigin,
} from '../../../core/platform/configuration.ts';
import { readHostsToProtect } from '../../../etcd/client/survey/evidence.ts';
import { formatNodeList } from '../../../host/node-list.ts';
import { CmshReading, Unreadable } from '../client/cmsh.ts';
import { type Device, deviceQueries, winningRole } from '../devices.ts';
import { CLUSTER_FLAGS } from '../etcd-cluster.ts';
import { problemIn } from '../output.ts';
import { CLEARED_DEVICES, harmOfClearing, harmOfMode, headOf } from '../provisioning.ts';
import { readDevices, readEffectiveRoles } from '../session.ts';
import { isSameObject, type ObjectName, readConfiguredObject } from './objects.ts';

interface RoleHolder {
  readonly device: Device;
  readonly source: RoleOrigin;
}

/**
 * It also reads the objects of an `earlier` reading, so that they can be compared. Returns undefined if the site has no
 * cmsh, and throws Failure if cmsh cannot be read.
 */
export async function readConfiguration(probe: Probe, earlier?: Configuration): Promise<Configuration | undefined> {
  const cmsh = new CmshReading(headOf(probe), 'cmsh', 'configuration');
  // This is also the first query of the reading, so it costs no process.
  const first = await cmsh.run(deviceQueries[0]?.commands ?? []);
  if (problemIn(first)?.kind === 'no-cmsh') return undefined;
  try {
    return await read(cmsh, earlier?.objects ?? []);
  } catch (error) {
    if (error instanceof Unreadable) throw new Failure('unknown-state', error.message);
    throw error;
  }
}

async function read(cmsh: CmshReading, earlier: readonly ObjectName[]): Promise<Configuration> {
  const devices = await readDevices(cmsh);
  const roles = await readEffectiveRoles(
    cmsh,
    devices.map(({ name }) => name),
  );
  const holders = devices.flatMap((device): RoleHolder[] => {
    const role = winningRole(roles.get(device.name) ?? [], 'Etcd::Host');
    return role ? [{ device, source: { from: role.from, name: role.source } }] : [];
  });
  const ofClusters = cmsh.probe.clusters.map(({ name }) => ({ from: 'etcd', name }));
  const ofProtected = (await readHostsToProtect(cmsh.probe)).map(name => ({ from: 'node', name }));
  const wanted = [...holders.flatMap(objectsOf), ...ofClusters, ...ofProtected, ...earlier];
  const distinct = wanted.filter((object, at) => wanted.findIndex(other => isSameObject(object, other)) === at);
  const objects = await Promise.all(distinct.map(object => readConfiguredObject(cmsh, object)));
  const byCategory = Map.groupBy(devices, ({ category }) => category);
  return {
    nodes: holders.map(holder => nodeWithRole(holder, objects)),
    categories: Object.fromEntries(
      [...byCategory].map(([name, all]) => [name, formatNodeList(all.map(one => one.name))]),
    ),
    objects,
  };
}

function objectsOf({ device, source }: RoleHolder): readonly ObjectName[] {
  const ofRole = [...(source.from === 'overlay' ? [source] : []), { ...source, isRole: true } as const];
  if (device.kind === 'head') return ofRole;
  return [...ofRole, { from: 'node', name: device.name }, { from: 'category', name: device.category }];
}

function nodeWithRole({ device, source }: RoleHolder, objects: readonly ConfiguredObject[]): NodeWithRole {
  const valuesOf = (object: ObjectName) => objects.find(other => isSameObject(object, other))?.values ?? {};
  const { options = [], etcdcluster, spool, advertisepeerurls, ...others } = valuesOf({ ...source, isRole: true });
  const [cluster = ''] = etcdcluster ?? [];
  const shared = valuesOf({ from: 'etcd', name: cluster });
  const sharedFlags = [...CLUSTER_FLAGS].flatMap(([flag, property]) =>
    (shared[property] ?? []).map(value => `--${flag}=${value}`),
  );
  const isFlag = (property: string): boolean => [...CLUSTER_FLAGS.values()].includes(property);
  const ofCluster = Object.entries(shared).flatMap(([name, values]) =>
    isFlag(name) ? [] : [[`etcd ${name}`, values]],
  );
  const {
    nextinstallmode = [],
    installmode = [],
    [CLEARED_DEVICES]: cleared = [],
  } = valuesOf({ from: 'node', name: device.name });
  const { installmode: inherited = [] } = valuesOf({ from: 'category', name: device.category });
  const [mode = 'AUTO'] = [...nextinstallmode, ...installmode, ...inherited].map(name => name.toUpperCase());
  const harm = harmOfMode({ mode, isDataNode: false, reset: '' });
  return {
    node: device.name,
    source,
    cluster,
    options: [...sharedFlags, ...options],
    identity: JSON.stringify([spool, advertisepeerurls]),
    settings: JSON.stringify({ ...others, ...Object.fromEntries(ofCluster) }),
    harmOfBoot: cleared.length > 0 ? harmOfClearing(cleared) : harm && `the install mode ${mode}, which ${harm}`,
  };
}
