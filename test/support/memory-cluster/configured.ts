import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { LEARNERS, OVERLAY } from '../../../src/memory-cluster/platforms/bcm.ts';
import type { ConfiguredNodes } from '../stage/stage.ts';

/** Returns the nodes on which the platform is configured to run etcd. */
export function configuredNodes({ platform, bcm, nodes }: MemoryCluster): ConfiguredNodes {
  const nodesIn = (overlay: string): readonly string[] => {
    const names = bcm.state.objects.configurationoverlay.find(({ name }) => name === overlay)?.values.nodes;
    return Array.isArray(names) ? names.toSorted() : [];
  };
  if (platform.name === 'bcm') return { members: nodesIn(OVERLAY), learners: nodesIn(LEARNERS) };
  const enabled = nodes.filter(({ isReachable, enabledUnits, etcdUnit }) => isReachable && enabledUnits.has(etcdUnit));
  return { members: enabled.map(({ name }) => name), learners: [] };
}

/** Configures the node of a promoted learner like those of the other voters. Only BCM tells them apart. */
export async function finishJoining(cluster: MemoryCluster, node: string): Promise<void> {
  if (cluster.platform.name !== 'bcm') return;
  await cluster.cmsh(
    `configurationoverlay; use ${OVERLAY}; append nodes ${node}; commit; use ${LEARNERS}; removefrom nodes ${node}; commit`,
  );
}
