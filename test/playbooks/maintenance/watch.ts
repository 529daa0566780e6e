// Observations of a run on the in-memory cluster, for the tests of the routine changes.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import type { MemoryRun } from '../../support/memory-cluster/runs.ts';

export interface Watched {
  readonly at: AtMoment;
  /** The nodes that have led, in order. */
  readonly leaders: string[];
  /** The nodes on which etcd was started, in order. */
  readonly starts: string[];
  fewestVoters: number;
}

export function watch(cluster: MemoryCluster): Watched {
  const servers = new Map(cluster.nodes.map(({ name, server }) => [name, server]));
  const watched: Watched = {
    leaders: [],
    starts: [],
    fewestVoters: cluster.healthyVoters.length,
    at: () => {
      const leader = cluster.healthyVoters[0]?.leader?.server.host.name;
      if (leader !== undefined && leader !== watched.leaders.at(-1)) watched.leaders.push(leader);
      watched.fewestVoters = Math.min(watched.fewestVoters, cluster.healthyVoters.length);
      for (const { name, server } of cluster.nodes) {
        if (!server || server === servers.get(name)) continue;
        servers.set(name, server);
        watched.starts.push(name);
      }
      return undefined;
    },
  };
  return watched;
}

/** Returns the error of a run with its hint; empty after a success. */
export const said = ({ error }: MemoryRun): string => [error?.message, error?.hint].filter(Boolean).join(' | ');

/** Returns what a run has taken back, and what it has left in effect. */
export const undoOf = ({ events }: MemoryRun) => events.findLast(event => event.type === 'run-ended')?.undo;
