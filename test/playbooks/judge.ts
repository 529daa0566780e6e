// Judges the in-memory cluster by its own state, never by what quorate says of it.
import type { Assets } from '../support/losses.ts';
import { API_SERVER_UNIT, etcdServersOn } from '../support/memory-cluster/api-server.ts';
import type { MemoryCluster } from '../support/memory-cluster/cluster.ts';
import { idOf } from '../support/memory-cluster/etcd.ts';

/** A kill between the `mkdir` and the move leaves an empty directory here, which is no copy. */
const ASIDE = '/var/lib/etcd.aside';

export function assetsOf({ acknowledged, healthyVoters, machines }: MemoryCluster): Assets {
  const stored = machines.flatMap(({ data }) => data?.database ?? []);
  const isHeld = (key: string): boolean =>
    healthyVoters.length > 0
      ? healthyVoters.every(({ data }) => data.database.keys.has(key))
      : stored.some(({ keys }) => keys.has(key));
  return {
    keys: acknowledged.filter(isHeld),
    voters: new Map(healthyVoters.map(server => [idOf(server), server.host.name])),
    clusters: new Set(healthyVoters.map(({ data }) => data.log.clusterId)).size,
  };
}

/** All that a run is meant to leave behind, without what differs from run to run: IDs, times, and the number of snapshots. */
export function endStateOf(cluster: MemoryCluster): object {
  const [head] = cluster.machines;
  const { commits, objects } = cluster.bcm.state;
  const members = cluster.healthyVoters.map(({ host, settings, data: { log, database } }) => ({
    host: host.name,
    settings: { version: settings.version, quotaBytes: settings.quotaBytes },
    members: log.members.map(({ name, peerUrls, isLearner }) => `${name} ${peerUrls} ${isLearner}`).sort(),
    removals: log.removedIds.length,
    ownKeys: [...database.keys.keys()].filter(key => key.startsWith('quorate/')),
    isCompacted: database.compactedAt > 0,
    megabytes: Math.round(database.fileBytes / 2 ** 20),
  }));
  const hosts = cluster.machines.map(({ name, pids, bootId, disk }) => ({
    name,
    bootId,
    units: [...pids.keys()].sort(),
    copiesAside: disk.find(ASIDE)
      ? disk.names(ASIDE).filter(time => disk.names(`${ASIDE}/${time}`).length > 0).length
      : 0,
  }));
  return {
    members,
    hosts,
    commits,
    overlays: objects.configurationoverlay,
    apiServer: { runs: head.pids.has(API_SERVER_UNIT), isReady: cluster.isApiServerReady, etcd: etcdServersOn(head) },
  };
}
