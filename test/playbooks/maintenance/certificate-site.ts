// An in-memory site for the tests of certificates and authorities.
import { AUTHORITY as FILES } from '../../../src/lab/systemd/installation.ts';
import { API_SERVER_UNIT } from '../../../src/memory-cluster/api-server.ts';
import {
  AUTHORITY,
  certificateOfHost,
  DAY_MS,
  MEMBER_KEY,
  newPrivateKey,
} from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { certificatesIn } from '../../../src/platforms/pki/authority.ts';

export const CLIENT = '/etc/kubernetes/pki/etcd-client.crt';

/** Three members, and an API server whose certificate expires in ten days. */
export async function site(): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', apiServer: true });
  const host = cluster.machine('control1');
  const unit = `/etc/systemd/system/${API_SERVER_UNIT}`;
  const flags = `--etcd-cafile=${FILES.cert} --etcd-certfile=${CLIENT} --etcd-keyfile=${CLIENT}.key --etcd-servers`;
  host.disk.writeText(unit, host.disk.text(unit)?.replace('--etcd-servers', flags) ?? '');
  host.disk.writeText(FILES.cert, AUTHORITY);
  host.disk.writeText(CLIENT, certificateOfHost(host, cluster.clock.now() + 10 * DAY_MS));
  host.disk.writeText(`${CLIENT}.key`, MEMBER_KEY, 0o600);
  host.reloadUnits();
  host.stop(API_SERVER_UNIT);
  host.start(API_SERVER_UNIT);
  return cluster;
}

export const read = (cluster: MemoryCluster, host: string, path: string) =>
  certificatesIn(cluster.machine(host).disk.text(path) ?? '');

export const MEMBERS = ['node001', 'node002', 'node003'];

/** Returns the path that a flag of a member's etcd names, such as `cert-file`. */
export const pathOf = (cluster: MemoryCluster, node: string, flag: string): string =>
  cluster.machine(node).etcdFlags.get(flag) ?? '';

/** Returns the contents of each member's certificates, keys and authorities. */
export const filesOf = (cluster: MemoryCluster, nodes = MEMBERS) =>
  nodes.map(node =>
    ['cert-file', 'key-file', 'peer-cert-file', 'peer-key-file', 'trusted-ca-file'].map(flag =>
      cluster.machine(node).disk.text(pathOf(cluster, node, flag)),
    ),
  );

/** Calls `act` once, as soon as the task with this name has made its change, and returns what it returns. */
export function afterTask(name: string, act: () => ReturnType<AtMoment>): AtMoment {
  let isDone = false;
  return moment => {
    if (isDone || !('event' in moment) || moment.event.type !== 'ended') return undefined;
    if (moment.event.where.name !== name || moment.event.status !== 'changed') return undefined;
    isDone = true;
    return act();
  };
}

/** Makes a member's key useless to its etcd, as a lost permission would. */
export function spoilKey(cluster: MemoryCluster, node: string): undefined {
  cluster.machine(node).disk.writeText(pathOf(cluster, node, 'key-file'), newPrivateKey(), 0o600, 'etcd');
}
