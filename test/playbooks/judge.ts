// Judges the in-memory cluster by its own state, never by what quorate says of it.

import { API_SERVER_UNIT, etcdServersOn } from '../../src/memory-cluster/api-server.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Disk } from '../../src/memory-cluster/disk.ts';
import { idOf } from '../../src/memory-cluster/etcd.ts';
import { keptWrites } from '../../src/memory-cluster/writes.ts';
import type { Assets } from '../support/losses.ts';

export function assetsOf(cluster: MemoryCluster): Assets {
  const { healthyVoters } = cluster;
  return {
    keys: keptWrites(cluster),
    voters: new Map(healthyVoters.map(server => [idOf(server), server.host.name])),
    clusters: new Set(healthyVoters.map(({ data }) => data.log.clusterId)).size,
  };
}

/** Describes the final state of a run, without the parts that vary: IDs, times, and the number of snapshots. */
export function endStateOf(cluster: MemoryCluster): object {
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
  const hosts = cluster.machines.map(machine => ({
    name: machine.name,
    bootId: machine.bootId,
    units: [...machine.pids.keys()].sort(),
    enabled: [...machine.enabledUnits].sort(),
    copiesAside: copiesAside(machine.disk, `${cluster.platform.dataDirectory(machine)}.aside`),
  }));
  const { apiHost } = cluster;
  return {
    members,
    hosts,
    commits,
    overlays: objects.configurationoverlay,
    apiServer: apiHost && {
      runs: apiHost.pids.has(API_SERVER_UNIT),
      isReady: cluster.isApiServerReady,
      etcd: etcdServersOn(apiHost),
    },
  };
}

/** A kill between the `mkdir` and the move leaves an empty directory, which is no copy. */
function copiesAside(disk: Disk, aside: string): number {
  return disk.find(aside) ? disk.names(aside).filter(time => disk.names(`${aside}/${time}`).length > 0).length : 0;
}
