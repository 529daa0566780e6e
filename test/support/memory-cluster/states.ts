// The states of a small cluster that tests begin with.

import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addLearner, loseData } from '../changes-by-hand.ts';

const VOTERS = { one: 1, two: 2, three: 3, 'three, one failed': 3, 'two and a learner': 2 } as const;

export type StateName = keyof typeof VOTERS;

export async function clusterOf(state: StateName): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: VOTERS[state] });
  if (state === 'three, one failed') await loseData(cluster, 'node003');
  if (state === 'two and a learner') await addLearner(cluster, 'node003');
  return cluster;
}
