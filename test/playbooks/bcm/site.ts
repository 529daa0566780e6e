// Helpers that change an in-memory BCM cluster and inspect its runs.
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

/** Adds nodes that exist only in cmsh. quorate asks a site with more than 16 devices in other ways. */
export async function addIdleNodes(cluster: MemoryCluster, count: number): Promise<void> {
  await cluster.bcm.update(({ objects }) => {
    for (let n = 1; n <= count; n += 1) {
      const values = { type: 'PhysicalNode', ip: `10.141.1.${n}`, category: 'default', status: 'DOWN' };
      objects.device.push({ name: `gpu${n}`, values, roles: [] });
    }
    return true;
  });
}

/** The warnings of a run, and the notes of its plan. */
export const warningsOf = ({ events }: Pick<MemoryRun, 'events'>): string =>
  events
    .flatMap(event => (event.type === 'warning' ? event.message : (event.notes?.map(({ text }) => text) ?? [])))
    .join('\n');

/** Returns the names of the risks for which a run was refused. */
export const refusalsIn = ({ events }: MemoryRun): readonly string[] =>
  [...JSON.stringify(events).matchAll(/"allowName":"([a-z-]+)"/g)].map(([, name = '']) => name);
