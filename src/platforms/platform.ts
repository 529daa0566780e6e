import type { EtcdCluster } from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import type { ClusterDescription, Overrides } from './description.ts';

/**
 * What starts and stops the members of a cluster. Code asks it here; the steps by which procedures change it are in
 * `playbooks/platforms/NAME`.
 */
export interface Platform {
  /** Reads how it runs the cluster. Throws Failure if it does not run it, or cannot tell. */
  describe(probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<ClusterDescription>;
  /** The hosts by all addresses that it knows for them. Empty if it cannot be asked. */
  addresses?(probe: Probe): Promise<ReadonlyMap<string, string>>;
}
