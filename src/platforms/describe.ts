import type { PlatformName } from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import { undecidedCluster } from '../etcd/client/access.ts';
import { bcm } from './bcm/platform.ts';
import { clusterNamed } from './clusters.ts';
import type { ClusterDescription, Overrides } from './description.ts';
import type { Platform } from './platform.ts';
import { systemd } from './systemd/platform.ts';

/** A host of `local` has a unit too. A member of `external` has none, and is known by its process or by the list of members. */
const platforms: Readonly<Record<PlatformName, Platform>> = { bcm, systemd, local: systemd, external: systemd };

/** Reads how its platform runs the probe's cluster, or the one that `overrides` names. */
export async function describeCluster(probe: Probe, overrides: Overrides = {}): Promise<ClusterDescription> {
  const cluster = clusterNamed(probe, overrides.etcd_cluster);
  if (cluster.name === '') throw undecidedCluster(probe);
  return await platforms[cluster.platform].describe(probe, cluster, overrides);
}
