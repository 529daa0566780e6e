import { CONTROL_PLANE_GROUP, ETCD_GROUP, type EtcdCluster } from '../core/cluster.ts';
import type { DataPaths, Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { type Store, storeIn } from '../core/survey/cluster-cache.ts';
import { undecidedCluster } from '../etcd/client/access.ts';
import { otherHost } from '../etcd/client/client.ts';
import { hasCmsh } from './bcm/client/cmsh.ts';
import { bcmCluster, USUAL_NAME } from './bcm/cluster.ts';
import { clusterNamed } from './clusters.ts';
import type { ClusterDescription, Overrides } from './description.ts';
import { platformOf } from './registry.ts';

/** The hosts on which API servers may run, by the name of their etcd cluster, as its platform last reported them. */
const apiHosts: Store<Map<string, readonly string[]>> = () => new Map();

/** Reads how the platform runs a cluster, which is the one named in `overrides` or else the probe's. */
export async function describeCluster(probe: Probe, overrides: Overrides = {}): Promise<ClusterDescription> {
  const named = clusterNamed(probe, overrides.etcd_cluster);
  if (named.name === '') throw undecidedCluster(probe);
  const cluster = await confirmPlatform(probe, named);
  const layout = await platformOf(cluster).describe(probe, cluster, overrides);
  const { steps, traits } = platformOf(layout);
  if (!overrides.api_hosts?.length) storeIn(probe.clusterCache, apiHosts).set(named.name, layout.api_hosts);
  return { ...layout, steps, traits };
}

/** Returns the hosts on which the cluster's API servers may run. The platform is asked only if no task has asked it. */
export async function findApiHosts(probe: Probe): Promise<readonly string[]> {
  const known = storeIn(probe.clusterCache, apiHosts).get(probe.cluster.name);
  if (known) return known;
  const platform = platformOf(probe.cluster);
  const listed = probe.group(CONTROL_PLANE_GROUP);
  const members = probe.group(probe.cluster.group);
  if (!platform.traits.has_head_node) return platform.traits.local_api_servers ? members : listed;
  const [head = probe.name] = platform.controlHosts(probe);
  const description = await orNothing(() => describeCluster(otherHost(probe, head)));
  return description?.api_hosts ?? [...new Set([head, ...members, ...listed])];
}

/**
 * Changes an assumed platform to BCM if the probe's host has cmsh, because an inventory need not call the head node
 * `headnode`.
 */
export async function confirmPlatform(probe: Probe, cluster: EtcdCluster): Promise<EtcdCluster> {
  const isOnBcm = cluster.isPlatformAssumed && probe.name !== 'localhost' && (await hasCmsh(probe));
  return isOnBcm ? bcmCluster(cluster.group === ETCD_GROUP ? USUAL_NAME : cluster.name, cluster.group) : cluster;
}

/** Fetches the inventory hosts' addresses from the cluster's platform and caches them. */
export async function learnAddresses(probe: Probe, hosts?: readonly string[]): Promise<void> {
  const addresses = (await platformOf(probe.cluster).addresses?.(probe, hosts)) ?? [];
  for (const [address, host] of addresses)
    if (probe.hostAt(address) === undefined && probe.hostAt(host) === host)
      probe.clusterCache.addresses.set(address, host);
}

/**
 * Returns the directories in which the platform keeps the data of a member on `host`, or undefined if they are unknown.
 */
export async function readDataPaths(probe: Probe, host: string): Promise<DataPaths | undefined> {
  const description = await orNothing(() => describeCluster(probe));
  const dataDir = description?.data_dirs[host];
  if (!description || dataDir === undefined) return undefined;
  return { dataDir, walDir: description.wal_dirs[host] || `${dataDir}/member/wal` };
}
