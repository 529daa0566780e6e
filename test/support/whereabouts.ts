// Finds out which disks and members hold etcd's data. These functions read the model directly, never quorate's report
// of it.
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Database } from '../../src/memory-cluster/database.ts';
import { isVoter } from '../../src/memory-cluster/etcd.ts';

/** A database on a disk. */
export interface Copy {
  /** The host that holds the copy. For shared storage, it is the machine on which quorate runs. */
  readonly host: string;
  readonly path: string;
  /**
   * `member`: the next start of etcd on that host would use it. `hidden`: it is on a file system that is not mounted,
   * or beneath a mount. `aside`: any other copy of a data directory.
   */
  readonly kind: 'member' | 'hidden' | 'aside' | 'snapshot';
  readonly database: Database;
}

/** Lists all databases and snapshots, including those on hosts that are off. */
export function copiesIn({ machines }: MemoryCluster): readonly Copy[] {
  const copies = new Map<object, Copy>();
  for (const { name: host, disk, dataPaths } of machines) {
    for (const { path, entry, isHidden } of disk.allFiles()) {
      if (!('database' in entry)) continue;
      const copy: Copy = { host, path, kind: 'aside', database: entry.database };
      if (entry.kind === 'snapshot') copies.set(entry, copies.get(entry) ?? { ...copy, kind: 'snapshot' });
      else if (isHidden) copies.set(entry, copies.get(entry) ?? { ...copy, kind: 'hidden' });
      else if (path === `${dataPaths.snap}/db`) copies.set(entry, { ...copy, kind: 'member' });
      else copies.set(entry, copies.get(entry) ?? copy);
    }
  }
  return [...copies.values()];
}

export function copiesOfKey(cluster: MemoryCluster, key: string): readonly Copy[] {
  return copiesIn(cluster).filter(({ database }) => database.keys.has(key));
}

/** The acknowledged keys that no disk has any more, in a database or in a snapshot. */
export function destroyedWrites(cluster: MemoryCluster): readonly string[] {
  const copies = copiesIn(cluster);
  return cluster.acknowledged.filter(key => !copies.some(({ database }) => database.keys.has(key)));
}

/** Voters that have the same leader. */
export interface ServingCluster {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  /** The acknowledged keys that one of these voters does not have. */
  readonly missing: readonly string[];
}

/** Lists every cluster that has a quorum, including stray and cut-off ones, ordered by their first node. */
export function servingClusters({ nodes, acknowledged }: MemoryCluster): readonly ServingCluster[] {
  const voters = nodes.flatMap(({ server }) => (server?.leader && isVoter(server) ? [server] : []));
  return [...Map.groupBy(voters, ({ leader }) => leader)].map(([leader, servers]) => ({
    clusterId: leader?.server.data.log.clusterId ?? '',
    nodes: servers.map(({ host }) => host.name),
    missing: acknowledged.filter(key => servers.some(({ data }) => !data.database.keys.has(key))),
  }));
}
