import type { ClusterMemory } from '../core/survey/cluster-memory.ts';
import { type Memory, memoryText, parseMemory } from '../diagnosis/evidence/memory.ts';
import type { MemoryCluster } from './cluster.ts';

export const readMemory = (cluster: MemoryCluster): Memory => parseMemory(cluster.storedRecord);

/** Gives access to the cluster record that runs share with `status`. */
export function clusterMemoryOf(cluster: MemoryCluster): ClusterMemory {
  return {
    read: async () => readMemory(cluster),
    async update(fields) {
      cluster.storedRecord = memoryText({ ...readMemory(cluster), ...fields });
    },
  };
}
