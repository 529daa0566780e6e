import type { PlatformName } from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import { undecidedCluster } from '../etcd/client/access.ts';
import { bcm } from './bcm/platform.ts';
import { clusterNamed } from './clusters.ts';
import type { ClusterDescription, Overrides } from './description.ts';
import type { Platform } from './platform.ts';

const platforms: Readonly<Record<PlatformName, Platform>> = { bcm };

/** Reads how its platform runs the probe's cluster, or the one that `overrides` names. */
export async function describeCluster(probe: Probe, overrides: Overrides = {}): Promise<ClusterDescription> {
  const cluster = clusterNamed(probe, overrides.etcd_cluster);
  if (cluster.name === '') throw undecidedCluster(probe);
  return await platforms[cluster.platform].describe(probe, cluster, overrides);
}
