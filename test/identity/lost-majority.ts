// The ways in which node002 and node003 come to serve without the data of the stopped member on node001.
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, foundingLog, withKey } from '../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { writeData } from '../../src/memory-cluster/settings.ts';
import { startEtcd } from '../support/cluster-events.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

export const OTHERS = ['node002', 'node003'];

export function put(cluster: MemoryCluster, ...keys: readonly string[]): void {
  for (const key of keys) cluster.etcd.write(leadingServer(cluster), database => withKey(database, key, 'x'));
}

export function compact(cluster: MemoryCluster): void {
  cluster.etcd.update(leadingServer(cluster), database => compacted(database, database.revision));
}

export async function stopFirst(cluster: MemoryCluster): Promise<void> {
  await cluster.platform.stop(cluster, cluster.machine('node001'));
  await cluster.pass(10);
}

export async function foundAgain(cluster: MemoryCluster): Promise<void> {
  await stopFirst(cluster);
  for (const node of OTHERS) emptyDisk(cluster, node);
  startEtcd(cluster, ...OTHERS);
  takeAway(cluster, ...OTHERS);
  bringBack(cluster, ...OTHERS);
  await cluster.pass(120);
}

/** Takes a snapshot, and returns the function that restores it on a node. */
export function snapshotOf(cluster: MemoryCluster, bump = 0) {
  const saved = leadingServer(cluster).data.database;
  const settings = new Map(cluster.healthyVoters.map(server => [server.host.name, server.settings]));
  const initialCluster = new Map(settings.values().map(({ name, peerUrls }) => [name, peerUrls]));
  return (node: string) => {
    const { disk, dataPaths } = cluster.machine(node);
    const founded = foundingLog(settings.get(node).name, initialCluster, settings.get(node).token);
    // After a restore, etcd 3.5 lists a member without its name until it has started.
    const log = { ...founded, members: founded.members.map(member => ({ ...member, name: '' })), isRestored: true };
    const database = { ...saved, revision: saved.revision + bump, members: log.members };
    emptyDisk(cluster, node);
    writeData(disk, dataPaths, { log, database }, disk.get(dataPaths.directory).owner);
  };
}

/** Restores a snapshot on `nodes` with their own settings, and starts all members but node001. */
export async function restoreByHand(cluster: MemoryCluster, { nodes = OTHERS, bump = 0, isChecked = false } = {}) {
  const restore = snapshotOf(cluster, bump);
  put(cluster, 'mistake', 'lease');
  await cluster.pass(10);
  if (isChecked) await statusOn(cluster);
  await stopFirst(cluster);
  for (const node of nodes) restore(node);
  startEtcd(cluster, ...OTHERS);
  await cluster.pass(60);
}

/** Puts earlier copies of their data directories back on the other members, as a rollback of their machines does. */
export async function rollBack(cluster: MemoryCluster): Promise<void> {
  const copies = OTHERS.map(node => ({ machine: cluster.machine(node), data: cluster.machine(node).server.data }));
  put(cluster, 'newer', 'newest');
  await cluster.pass(10);
  await stopFirst(cluster);
  for (const { machine } of copies) machine.stop();
  for (const { machine, data } of copies) machine.save(data);
  startEtcd(cluster, ...OTHERS);
  await cluster.pass(60);
}
