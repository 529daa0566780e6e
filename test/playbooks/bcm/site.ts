// What the tests of BCM's behaviour do to an in-memory cluster, and read from its runs.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { MemoryRun } from '../../support/memory-cluster/runs.ts';

export async function reboot(cluster: MemoryCluster, ...nodes: readonly string[]): Promise<void> {
  await cluster.cmsh(`device; reboot -n ${nodes.join(',')}`);
  await cluster.pass(90);
}

/** Adds a pattern to the exclude lists of the nodes' category, as an administrator would. */
export function exclude(cluster: MemoryCluster, pattern: string): Promise<void> {
  const appends = ['excludelistsyncinstall', 'excludelistupdate'].map(list => `append ${list} "- ${pattern}"`);
  return cluster.cmsh(`category; use default; ${appends.join('; ')}; commit`);
}

export const warningsOf = ({ events }: Pick<MemoryRun, 'events'>): string =>
  events.flatMap(event => (event.type === 'warning' ? [event.message] : [])).join('\n');

/** Returns the names of the risks for which a run was refused. */
export const refusalsIn = ({ events }: MemoryRun): readonly string[] =>
  [...JSON.stringify(events).matchAll(/"allowName":"([a-z-]+)"/g)].map(([, name = '']) => name);
